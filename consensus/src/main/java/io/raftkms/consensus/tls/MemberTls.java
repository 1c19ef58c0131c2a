package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.HostConnection;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SupportedCipherSuiteFilter;

/**
 * Creates the TLS contexts for a member's ports and channels from its checked TLS material. They always use mutual
 * authentication, TLS 1.3 and the JDK's engine (the native one is no faster here, and would unpack a library into the
 * temporary directory). The key and the trusted CAs are supplied through key and trust managers, so that they can be
 * replaced while the ports are open.
 */
public final class MemberTls implements MemberCertificates {
    private static final String PROTOCOL = "TLSv1.3";

    /** Only the C2 compiler uses the processor's AES instructions. Without them, ChaCha20 is five times as fast. */
    private static final List<String> CIPHERS =
            List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384");

    /** The JDK issues no session tickets if they would be valid for longer than the seven days that TLS 1.3 allows. */
    private static final long NO_TICKETS_SECONDS = Duration.ofDays(8).toSeconds();

    private final MemberSettings settings;
    private final String host;
    private final Clock clock;
    private final BiConsumer<MessageCode, String> refused;
    private final ReplaceableKey keys;
    private final ReplaceableKey peerPortKeys;
    private final ClusterTrust members;
    private final MemberTrust trust;
    private volatile TlsMaterial material;
    private volatile Runnable renewed = () -> {};

    private MemberTls(
            MemberSettings settings,
            String host,
            Clock clock,
            BiConsumer<MessageCode, String> refused,
            TlsMaterial material) {
        this.settings = settings;
        this.host = host;
        this.clock = clock;
        this.refused = refused;
        this.material = material;
        this.keys = new ReplaceableKey(material);
        this.peerPortKeys = new ReplaceableKey(material.showingAuthorities());
        this.trust = storedTrust(settings, () -> this.material, clock);
        this.members = trusting(_ -> true);
    }

    private static MemberTrust storedTrust(MemberSettings settings, Supplier<TlsMaterial> material, Clock clock) {
        MemberTrust trust = new MemberTrust(settings.clusterId(), material, clock);
        trust.keepIn(new DataDirectory(settings.dataDirectory()).trust());
        return trust;
    }

    /**
     * Reads the files that the settings name.
     *
     * @param host this member's advertised host, which its certificate must name
     * @param clock checks the dates of certificates at every handshake
     * @param refused is notified of rejected certificates of other members
     * @throws MemberFaultException with one of the {@code TLS_} faults
     */
    public static MemberTls load(
            MemberSettings settings, String host, Clock clock, BiConsumer<MessageCode, String> refused)
            throws MemberFaultException {
        TlsMaterial material = TlsMaterial.read(settings, settings.tls(), host, clock.instant());
        MemberTls tls = new MemberTls(settings, host, clock, refused, material);
        tls.trust.requireNotReplaced(settings.self(), material, settings.tls().certificate());
        return tls;
    }

    /**
     * Runs the startup checks on a different set of files.
     *
     * @throws MemberFaultException with one of the {@code TLS_} faults
     */
    public static void requireUsable(MemberSettings settings, MemberSettings.Tls files, String host, Clock clock)
            throws MemberFaultException {
        TlsMaterial material = TlsMaterial.read(settings, files, host, clock.instant());
        storedTrust(settings, () -> material, clock).requireNotReplaced(settings.self(), material, files.certificate());
    }

    public MemberTrust trust() {
        return trust;
    }

    @Override
    public Set<MemberId> removed() {
        return trust.removed();
    }

    @Override
    public CertificateFacts own() {
        return CertificateFacts.of(material.chain().getFirst());
    }

    @Override
    public CertificateFacts issuer() {
        return CertificateFacts.of(material.issuer().orElseThrow());
    }

    @Override
    public List<CertificateFacts> authorities() {
        return material.authorities().stream().map(CertificateFacts::of).toList();
    }

    @Override
    public List<String> revoked() {
        return material.revoked().hexSerialNumbers();
    }

    @Override
    public Optional<Runnable> prepareReload() throws MemberFaultException {
        TlsMaterial next = TlsMaterial.read(settings, settings.tls(), host, clock.instant());
        trust.requireNotReplaced(settings.self(), next, settings.tls().certificate());
        return next.sameAs(material) ? Optional.empty() : Optional.of(() -> use(next));
    }

    private void use(TlsMaterial next) {
        boolean sameCertificate;
        synchronized (this) {
            sameCertificate = next.chain().equals(material.chain());
            material = next;
            keys.replace(next);
            peerPortKeys.replace(next.showingAuthorities());
        }
        if (!sameCertificate) {
            renewed.run();
        }
    }

    /**
     * Registers a listener that runs whenever this member starts using a new certificate. The listener must not block.
     */
    public void onRenewal(Runnable listener) {
        renewed = listener;
    }

    /**
     * True if the certificate is revoked or replaced. Checked for every call, so that it also applies to open connections.
     * The first refusal of each certificate is reported in the same way as a refused handshake.
     */
    public boolean isRevoked(X509Certificate certificate) {
        return members.isRevoked(certificate);
    }

    /** Performs a full handshake, never a resumed one, and closes the connection afterward. */
    @Override
    public CertificateFacts handshakeWith(MemberSettings.Member member, Duration limit) throws IOException {
        return handshake(
                keys, trusting(member.id()::equals), new SocketAddressText(member.host(), member.peerPort()), limit);
    }

    /**
     * Finds out which member of this cluster listens on a peer port. It does not have to be in the membership yet.
     *
     * @throws IOException if the port cannot be reached, or one of the two rejects the other's certificate
     */
    public MemberId identify(SocketAddressText peerPort, Duration limit) throws IOException {
        List<MemberId> shown = new ArrayList<>();
        handshake(keys, trusting(shown::add), peerPort, limit);
        return shown.getFirst();
    }

    /** @param keys null to present no certificate */
    static CertificateFacts handshake(KeyManager keys, TrustManager trust, SocketAddressText peer, Duration limit)
            throws IOException {
        try (Socket connection = HostConnection.open(peer.host(), peer.port(), limit);
                SSLSocket socket = client(keys, trust, connection, peer, limit)) {
            socket.startHandshake();
            // In TLS 1.3 this side completes the handshake before the other end has checked its certificate. The first
            // read shows the result: it fails if the other end refused, otherwise it returns the first HTTP/2 frame.
            if (socket.getInputStream().read() < 0) {
                throw new IOException("the connection was closed after the handshake");
            }
            return CertificateFacts.of((X509Certificate) socket.getSession().getPeerCertificates()[0]);
        }
    }

    /** Prepares TLS on a connection, as a channel would use it. */
    static SSLSocket client(
            KeyManager keys, TrustManager trust, Socket connection, SocketAddressText peer, Duration limit)
            throws IOException {
        SSLContext context;
        try {
            context = SSLContext.getInstance(PROTOCOL);
            context.init(keys == null ? new KeyManager[0] : new KeyManager[] {keys}, new TrustManager[] {trust}, null);
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java runtime does not support " + PROTOCOL, e);
        }
        SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(connection, peer.host(), peer.port(), true);
        socket.setSoTimeout(Math.toIntExact(limit.toMillis()));
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {PROTOCOL});
        parameters.setApplicationProtocols(new String[] {"h2"});
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    /** Diagnoses connections from this member. */
    public ConnectionProbe probe() {
        return new ConnectionProbe(keys, () -> material, settings.clusterId(), clock, trust);
    }

    /**
     * The configuration for the channels of Ratis. It accepts any member of the cluster, because Ratis uses one
     * configuration for all channels. The Raft port must use {@link #forPort}.
     */
    public GrpcTlsConfig forRatis() {
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(keys)
                .setTrustManager(members)
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .setProtocols(PROTOCOL)
                .build();
    }

    /**
     * The context for our own ports. It accepts any member of the cluster. Sessions cannot be resumed: a resumed
     * session would keep the certificate of the first handshake, even if the caller has renewed it, and would not check
     * it.
     */
    public SslContext forPort() throws SSLException {
        return forPort(keys, members);
    }

    /**
     * Like {@link #forPort}, but also accepts the cluster's relays and presents the CA certificates.
     *
     * @param admitted whether the key of a relay's self-signed certificate is admitted under its name
     */
    public SslContext forPeerPort(Predicate<RelayIdentity> admitted) throws SSLException {
        Predicate<X509Certificate> accepted = ofMember(_ -> true)
                .or(certificate -> RelayIdentity.of(certificate).isPresent());
        ClusterTrust issued = accepting(accepted);
        return forPort(peerPortKeys, new PeerPortTrust(issued, admitted));
    }

    private static SslContext forPort(ReplaceableKey keys, X509ExtendedTrustManager callers) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forServer(keys)
                .trustManager(callers)
                .clientAuth(ClientAuth.REQUIRE)
                .sessionTimeout(NO_TICKETS_SECONDS);
        return GrpcSslContexts.configure(builder, SslProvider.JDK)
                .protocols(PROTOCOL)
                .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .build();
    }

    /** The context for a channel to one member. It accepts only this member. */
    public SslContext forChannelTo(MemberId member) throws SSLException {
        return forChannel(keys, trusting(member::equals));
    }

    /** Like {@link #forChannelTo(MemberId)}, but accepts only the certificate with this fingerprint. */
    public SslContext forChannelTo(MemberId member, String fingerprint) throws SSLException {
        Predicate<X509Certificate> accepted = ofMember(member::equals)
                .and(certificate ->
                        CertificateFacts.of(certificate).fingerprint().equals(fingerprint));
        return forChannel(keys, accepting(accepted));
    }

    static SslContext forChannel(ReplaceableKey keys, ClusterTrust trust) throws SSLException {
        SslContextBuilder builder =
                SslContextBuilder.forClient().keyManager(keys).trustManager(trust);
        return GrpcSslContexts.configure(builder, SslProvider.JDK)
                .protocols(PROTOCOL)
                .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .build();
    }

    private ClusterTrust trusting(Predicate<MemberId> accepted) {
        return accepting(ofMember(accepted));
    }

    private ClusterTrust accepting(Predicate<X509Certificate> accepted) {
        return new ClusterTrust(() -> material, settings.clusterId(), clock, accepted, trust, refused);
    }

    static Predicate<X509Certificate> ofMember(Predicate<MemberId> accepted) {
        return certificate ->
                CertificateSubject.of(certificate).member().filter(accepted).isPresent();
    }

    /**
     * Trusts a certificate if it passes the ordinary checks (chain, dates, host name) and names an accepted member or
     * relay of this cluster. A certificate that the same CA issued for a different cluster is therefore rejected during
     * the handshake.
     */
    static final class ClusterTrust extends X509ExtendedTrustManager {
        private final Supplier<TlsMaterial> material;
        private final String clusterId;
        private final Clock clock;
        private final Predicate<X509Certificate> accepted;
        private final MemberTrust known;
        private final BiConsumer<MessageCode, String> refused;
        /** The revoked certificates whose calls have been reported. */
        private final Set<BigInteger> reported = ConcurrentHashMap.newKeySet();

        private volatile List<X509Certificate> lastChain = List.of();

        /** One of the JDK's check methods. */
        private interface Check {
            void run(X509ExtendedTrustManager ordinary) throws CertificateException;
        }

        /**
         * @param material supplies the newest TLS material
         * @param clock checks the dates of certificates, in addition to the JDK's clock
         * @param known the removed members and the replaced certificates
         * @param refused is told why a certificate is not trusted, because neither the other end nor gRPC reports the
         *     reason
         */
        ClusterTrust(
                Supplier<TlsMaterial> material,
                String clusterId,
                Clock clock,
                Predicate<X509Certificate> accepted,
                MemberTrust known,
                BiConsumer<MessageCode, String> refused) {
            this.material = material;
            this.clusterId = clusterId;
            this.clock = clock;
            this.accepted = accepted;
            this.known = known;
            this.refused = refused;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check(chain, ordinary -> ordinary.checkClientTrusted(chain, authType, engine));
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkServer(chain, ordinary -> ordinary.checkServerTrusted(chain, authType, engine));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain, ordinary -> ordinary.checkClientTrusted(chain, authType, socket));
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkServer(chain, ordinary -> ordinary.checkServerTrusted(chain, authType, socket));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain, ordinary -> ordinary.checkClientTrusted(chain, authType));
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            checkServer(chain, ordinary -> ordinary.checkServerTrusted(chain, authType));
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return material.get().trust().getAcceptedIssuers();
        }

        /** The certificates that a server has presented last, whether they were trusted or not. */
        List<X509Certificate> lastChain() {
            return lastChain;
        }

        /** A removed member may connect as a client, because the refusal of its calls tells it to exit. */
        private void checkServer(X509Certificate[] chain, Check rules) throws CertificateException {
            lastChain = List.of(chain);
            check(chain, ordinary -> {
                rules.run(ordinary);
                if (known.isOfRemovedMember(chain[0])) {
                    throw new CertificateRevoked("the member was removed from the cluster");
                }
            });
        }

        private void check(X509Certificate[] chain, Check rules) throws CertificateException {
            try {
                TlsMaterial now = material.get();
                chain[0].checkValidity(Date.from(clock.instant()));
                rules.run(now.trust());
                checkMember(chain[0]);
                if (now.revoked().contains(chain[0].getSerialNumber())) {
                    throw CertificateRevoked.listed(chain[0].getSerialNumber());
                }
                if (known.isReplaced(chain[0])) {
                    throw new CertificateRevoked("the member has replaced it with a newer certificate");
                }
            } catch (CertificateException e) {
                report(chain[0], e);
                throw e;
            }
        }

        /**
         * True if the certificate of an open connection is revoked. Reported only once for each certificate, because a
         * member repeats its calls.
         */
        boolean isRevoked(X509Certificate certificate) {
            BigInteger serial = certificate.getSerialNumber();
            boolean listed = material.get().revoked().contains(serial);
            if (!listed && !known.isOverdue(certificate)) {
                return false;
            }
            if (reported.add(serial)) {
                report(
                        certificate,
                        listed
                                ? CertificateRevoked.listed(serial)
                                : new CertificateRevoked(
                                        "the member has a newer certificate, or the CA is no longer trusted"));
            }
            return true;
        }

        private void report(X509Certificate certificate, CertificateException why) {
            CertificateSubject subject = CertificateSubject.of(certificate);
            refused.accept(
                    faultOf(why),
                    "The certificate of " + subject.commonName().orElse("an unnamed owner") + " of cluster "
                            + subject.organizations()
                            + " was refused by this member of cluster " + clusterId + ": " + why.getMessage()
                            + (isOfOtherAddress(certificate, why)
                                    ? ". If that member has moved, also set its new address in this "
                                            + "member's raftkms.toml"
                                    : ""));
        }

        /** True if the certificate belongs to an expected member and only the host name is wrong. */
        private boolean isOfOtherAddress(X509Certificate certificate, CertificateException why) {
            try {
                checkMember(certificate);
            } catch (CertificateException _) {
                return false;
            }
            String reason = String.valueOf(why.getMessage());
            return faultOf(why) == MessageCode.IDENTITY_MISMATCH
                    && (reason.contains("subject alternative") || reason.contains("No name matching"));
        }

        static MessageCode faultOf(Exception failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof CertificateRevoked) {
                    return MessageCode.TLS_REVOKED;
                }
                if (cause instanceof CertificateExpiredException) {
                    return MessageCode.TLS_EXPIRED;
                }
                if (cause instanceof CertificateNotYetValidException) {
                    return MessageCode.TLS_NOT_YET_VALID;
                }
            }
            return MessageCode.IDENTITY_MISMATCH;
        }

        private static final class CertificateRevoked extends CertificateException {
            private static final long serialVersionUID = 1;

            CertificateRevoked(String why) {
                super(why);
            }

            static CertificateRevoked listed(BigInteger serial) {
                return new CertificateRevoked(
                        "serial number " + serial.toString(16) + " is listed in " + RevokedCertificates.FILE);
            }
        }

        private void checkMember(X509Certificate certificate) throws CertificateException {
            CertificateSubject subject = CertificateSubject.of(certificate);
            if (!subject.isOfCluster(clusterId) || !accepted.test(certificate)) {
                throw new CertificateException("certificate of "
                        + subject.commonName().orElse("an unnamed owner") + " of cluster " + subject.organizations()
                        + " does not belong to an expected member of cluster " + clusterId);
            }
        }
    }

    /**
     * The certificate and key of a member, which can be replaced while handshakes are running. The JDK requests
     * certificate and key separately, by an alias. Each version has its own alias, so that a handshake during the
     * replacement gets both from the same version.
     */
    static final class ReplaceableKey extends X509ExtendedKeyManager {
        private record Named(String alias, TlsMaterial material) {}

        private record Sets(Named current, Named previous) {}

        private long exchanged;
        private volatile Sets sets;

        ReplaceableKey(TlsMaterial material) {
            Named only = new Named("member-0", material);
            this.sets = new Sets(only, only);
        }

        synchronized void replace(TlsMaterial material) {
            exchanged++;
            sets = new Sets(new Named("member-" + exchanged, material), sets.current());
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return aliases(keyType);
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return aliases(keyType);
        }

        /**
         * Sends the certificate even if the other end does not accept our CA, so that its refusal can name this member.
         */
        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return alias(keyTypes);
        }

        @Override
        public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return alias(keyTypes);
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return alias(keyType);
        }

        @Override
        public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return alias(keyType);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            TlsMaterial material = named(alias);
            return material == null ? null : material.chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            TlsMaterial material = named(alias);
            return material == null ? null : material.key();
        }

        private String[] aliases(String keyType) {
            String alias = alias(keyType);
            return alias == null ? null : new String[] {alias};
        }

        private String alias(String... keyTypes) {
            Named current = sets.current();
            String algorithm = current.material().key().getAlgorithm();
            List<String> asked = Arrays.asList(keyTypes);
            return asked.contains(algorithm) ? current.alias() : null;
        }

        private TlsMaterial named(String alias) {
            Sets now = sets;
            if (now.current().alias().equals(alias)) {
                return now.current().material();
            }
            return now.previous().alias().equals(alias) ? now.previous().material() : null;
        }
    }
}
