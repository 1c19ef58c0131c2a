package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.MemberTls.ClusterTrust;
import io.raftkms.consensus.tls.MemberTls.ReplaceableKey;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * The TLS material of a relay. The certificate identifies the relay and its cluster. The relay trusts every member of
 * that cluster whose certificate names the address that was dialed, unless {@link MemberTrust} refuses it.
 */
public final class RelayTls {
    private final String cluster;
    private final Clock clock;
    private final ReplaceableKey keys;
    private final MemberTrust trust;
    private final ClusterTrust members;
    private final SslContext context;
    private final Set<Runnable> connections = ConcurrentHashMap.newKeySet();
    private volatile TlsMaterial material;

    private RelayTls(TlsMaterial first, Clock clock, BiConsumer<MessageCode, String> refused) throws SSLException {
        this.material = first;
        this.clock = clock;
        this.cluster =
                CertificateSubject.of(first.chain().getFirst()).organizations().getFirst();
        this.keys = new ReplaceableKey(first);
        this.trust = new MemberTrust(cluster, () -> material, clock);
        this.members = trusting(() -> material, refused);
        this.context = MemberTls.forChannel(keys, members);
    }

    private ClusterTrust trusting(Supplier<TlsMaterial> source, BiConsumer<MessageCode, String> refused) {
        return new ClusterTrust(source, cluster, clock, MemberTls.ofMember(_ -> true), trust, refused);
    }

    /**
     * Reads and checks the files.
     *
     * @param refused is notified of rejected certificates of members
     * @throws MemberFaultException with one of the {@code TLS_} faults
     */
    public static RelayTls load(MemberSettings.Tls files, Clock clock, BiConsumer<MessageCode, String> refused)
            throws MemberFaultException {
        TlsMaterial material = TlsMaterial.readOfRelay(files, clock.instant());
        try {
            return new RelayTls(material, clock, refused);
        } catch (SSLException e) {
            throw new MemberFaultException(
                    MessageCode.TLS_INVALID, "This Java runtime cannot use the TLS certificates or key.", e);
        }
    }

    public RelayIdentity identity() {
        return RelayIdentity.of(material.chain().getFirst()).orElseThrow();
    }

    public MemberTrust trust() {
        return trust;
    }

    public List<CertificateFacts> authorities() {
        return material.authorities().stream().map(CertificateFacts::of).toList();
    }

    /** The CA of the relay's own certificate; empty if the certificate is self-signed. */
    public Optional<CertificateFacts> issuer() {
        return material.issuer().map(CertificateFacts::of);
    }

    /** Whether the other material is for the same cluster, name, key and chains, so that {@link #use} accepts it. */
    public boolean isSameRelay(RelayTls other) {
        RelayIdentity own = identity();
        RelayIdentity next = other.identity();
        return cluster.equals(other.cluster)
                && own.name().equals(next.name())
                && own.fingerprint().equals(next.fingerprint())
                && own.selfSigned() == next.selfSigned()
                && Set.copyOf(own.chains()).equals(Set.copyOf(next.chains()));
    }

    /**
     * Makes every new handshake use the other material. If the certificate has changed or a CA is gone, the open
     * connections are replaced too, without interrupting calls.
     *
     * @throws IllegalArgumentException unless {@link #isSameRelay}
     */
    public synchronized void use(RelayTls other) {
        if (!isSameRelay(other)) {
            throw new IllegalArgumentException("the TLS material belongs to a different relay");
        }
        TlsMaterial before = material;
        material = other.material;
        keys.replace(material);
        if (!before.chain().equals(material.chain()) || !material.authorities().containsAll(before.authorities())) {
            connections.forEach(Runnable::run);
        }
    }

    /**
     * @param reconnect replaces one open connection for {@link #use}; must not block
     * @return the action that ends the registration
     */
    public Runnable onRenewal(Runnable reconnect) {
        connections.add(reconnect);
        return () -> connections.remove(reconnect);
    }

    /** Whether handshakes would have the same result with the other material. */
    public boolean sameAs(RelayTls other) {
        return material.sameAs(other.material);
    }

    /**
     * Performs a handshake with a member's peer port, and closes the connection. Blocks.
     *
     * @throws IOException if the member cannot be reached, or one of the two rejects the other's certificate
     */
    public void handshakeWith(SocketAddressText member, Duration limit) throws IOException {
        MemberTls.handshake(keys, members, member, limit);
    }

    /** Like {@link #handshakeWith}, as if the relay did not trust these CAs. */
    public void handshakeWithout(List<CertificateFacts> ignored, SocketAddressText member, Duration limit)
            throws IOException {
        TlsMaterial now = material;
        try {
            TlsMaterial fewer = now.trusting(now.authorities().stream()
                    .filter(authority -> !ignored.contains(CertificateFacts.of(authority)))
                    .toList());
            MemberTls.handshake(keys, trusting(() -> fewer, (_, _) -> {}), member, limit);
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java runtime cannot use the CA certificates", e);
        }
    }

    /** Diagnoses connections from this relay. */
    public ConnectionProbe probe() {
        return new ConnectionProbe(keys, () -> material, cluster, clock, trust);
    }

    /** The context for channels to members. */
    public SslContext forChannels() {
        return context;
    }
}
