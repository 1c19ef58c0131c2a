package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The content of the files in {@code tls/}, read and checked as one consistent set.
 *
 * @param authorities the certificates in ca.pem that have not expired; several while a cluster replaces its CA
 * @param chain the certificate chain, beginning with this member's certificate
 * @param trust performs the ordinary checks with these authorities
 */
record TlsMaterial(
        List<X509Certificate> authorities,
        List<X509Certificate> chain,
        PrivateKey key,
        X509ExtendedTrustManager trust,
        RevokedCertificates revoked) {
    /** Java refuses a handshake with more than ten certificates. */
    private static final int LONGEST_CHAIN = 6;

    /**
     * @param files the files to read instead of those in the settings
     * @param host this member's advertised host, which its certificate must name
     * @throws MemberFaultException with one of the {@code TLS_} faults
     */
    static TlsMaterial read(MemberSettings settings, MemberSettings.Tls files, String host, Instant now)
            throws MemberFaultException {
        return read(files, now, (checks, authorities, chain) -> {
            checks.requireIssuedBy(authorities, chain, now);
            checks.requireSubject(settings.self(), settings.clusterId(), host);
        });
    }

    /** Like {@link #read}, for a relay, whose certificate may be self-signed. */
    static TlsMaterial readOfRelay(MemberSettings.Tls files, Instant now) throws MemberFaultException {
        return read(files, now, (checks, authorities, chain) -> {
            if (!RelayIdentity.isSelfSigned(chain.getFirst())) {
                checks.requireIssuedBy(authorities, chain, now);
            }
            checks.requireRelay();
        });
    }

    /** Checks the issuer and the subject of a certificate. */
    private interface SubjectCheck {
        void run(CertificateChecks checks, List<X509Certificate> authorities, List<X509Certificate> chain)
                throws MemberFaultException;
    }

    private static TlsMaterial read(MemberSettings.Tls files, Instant now, SubjectCheck subject)
            throws MemberFaultException {
        List<X509Certificate> authorities = authorities(files, now);
        List<X509Certificate> chain = PemFiles.certificates(files.certificate());
        PrivateKey key = PemFiles.privateKey(files.key());
        RevokedCertificates revoked = RevokedCertificates.readNextTo(files.ca());
        CertificateChecks checks = new CertificateChecks(files.certificate(), chain.getFirst());
        checks.requireValidAt(now);
        checks.requireMatching(key, files.key());
        subject.run(checks, authorities, chain);
        checks.requireNotRevoked(revoked);
        try {
            return new TlsMaterial(authorities, chain, key, trustManager(authorities), revoked);
        } catch (GeneralSecurityException | IOException e) {
            throw new MemberFaultException(
                    MessageCode.TLS_INVALID, "This Java runtime cannot use " + files.certificate() + ".", e);
        }
    }

    /** The valid authorities. An expired CA is ignored if there is a valid one; if none is valid, this fails. */
    private static List<X509Certificate> authorities(MemberSettings.Tls files, Instant now)
            throws MemberFaultException {
        List<X509Certificate> all = PemFiles.certificates(files.ca());
        List<X509Certificate> valid = new ArrayList<>();
        MemberFaultException first = null;
        for (X509Certificate authority : all) {
            try {
                new CertificateChecks(files.ca(), authority).requireValidAt(now);
                valid.add(authority);
            } catch (MemberFaultException outOfDate) {
                first = first == null ? outOfDate : first;
            }
        }
        if (valid.isEmpty()) {
            throw first;
        }
        return List.copyOf(valid);
    }

    private static X509ExtendedTrustManager trustManager(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry("ca-" + i, authorities.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /**
     * Returns the same material with the CA certificates appended to the chain, so that a new relay can fetch them. The
     * issuer comes first, because the other end validates the chain up to the first certificate that it trusts.
     */
    TlsMaterial showingAuthorities() {
        X509Certificate last = chain.getLast();
        Stream<X509Certificate> shown = authorities.stream()
                .filter(authority -> !chain.contains(authority))
                .sorted(Comparator.comparing(authority -> !isSignedBy(last, authority)))
                .limit(Math.max(0, LONGEST_CHAIN - chain.size()));
        return new TlsMaterial(authorities, Stream.concat(chain.stream(), shown).toList(), key, trust, revoked);
    }

    /** The trusted CA that the own certificate comes from; empty for a relay's self-signed certificate. */
    Optional<X509Certificate> issuer() {
        return authorities.stream()
                .filter(authority -> chain.stream().anyMatch(link -> isSignedBy(link, authority)))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** Returns the same material with other CAs. */
    TlsMaterial trusting(List<X509Certificate> others) throws GeneralSecurityException, IOException {
        return new TlsMaterial(others, chain, key, trustManager(others), revoked);
    }

    static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** True if handshakes would have the same result with the other material. */
    boolean sameAs(TlsMaterial other) {
        return authorities.equals(other.authorities)
                && chain.equals(other.chain)
                && revoked.equals(other.revoked)
                && java.security.MessageDigest.isEqual(key.getEncoded(), other.key.getEncoded());
    }

    /** Does not contain the key. */
    @Override
    public String toString() {
        return "TlsMaterial[" + chain.getFirst().getSubjectX500Principal() + "]";
    }

    /**
     * Checks a member's own certificate at startup. Otherwise a problem would appear only later, as a failed handshake
     * on another member.
     */
    static final class CertificateChecks {
        private static final int SAN_DNS = 2;
        private static final int SAN_IP = 7;
        private static final byte[] PROBE = {'r', 'a', 'f', 't', 'k', 'm', 's', ' ', 'p', 'r', 'o', 'b', 'e'};

        private final Path file;
        private final X509Certificate certificate;

        CertificateChecks(Path file, X509Certificate certificate) {
            this.file = file;
            this.certificate = certificate;
        }

        void requireValidAt(Instant now) throws MemberFaultException {
            Instant from = certificate.getNotBefore().toInstant();
            Instant until = certificate.getNotAfter().toInstant();
            if (now.isAfter(until)) {
                throw fault(
                        MessageCode.TLS_EXPIRED, "expired at " + until + "; issue a new certificate with the CA's key");
            }
            if (now.isBefore(from)) {
                throw fault(
                        MessageCode.TLS_NOT_YET_VALID,
                        "is not valid until " + from + ", and this host's clock says " + now);
            }
        }

        void requireIssuedBy(List<X509Certificate> authorities, List<X509Certificate> chain, Instant now)
                throws MemberFaultException {
            Set<TrustAnchor> anchors = new HashSet<>();
            authorities.forEach(authority -> anchors.add(new TrustAnchor(authority, null)));
            try {
                PKIXParameters parameters = new PKIXParameters(anchors);
                parameters.setRevocationEnabled(false);
                parameters.setDate(Date.from(now));
                CertPathValidator.getInstance("PKIX")
                        .validate(CertificateFactory.getInstance("X.509").generateCertPath(chain), parameters);
            } catch (GeneralSecurityException e) {
                throw new MemberFaultException(
                        MessageCode.TLS_INVALID,
                        file + " was not issued by the CA of this cluster: " + e.getMessage() + ".",
                        e);
            }
        }

        void requireMatching(PrivateKey key, Path keyFile) throws MemberFaultException {
            String algorithm = signatureAlgorithm(key);
            try {
                Signature signing = Signature.getInstance(algorithm);
                signing.initSign(key);
                signing.update(PROBE);
                byte[] signature = signing.sign();
                Signature verifying = Signature.getInstance(algorithm);
                verifying.initVerify(certificate.getPublicKey());
                verifying.update(PROBE);
                if (verifying.verify(signature)) {
                    return;
                }
            } catch (GeneralSecurityException e) {
                throw mismatch(keyFile, e);
            }
            throw mismatch(keyFile, null);
        }

        void requireSubject(MemberId self, String clusterId, String host) throws MemberFaultException {
            CertificateSubject subject = CertificateSubject.of(certificate);
            if (!subject.commonName().equals(Optional.of(self.toString()))) {
                throw fault(
                        MessageCode.TLS_MISMATCH,
                        "names " + subject.commonName().orElse("nobody") + " in its common name, but this member is "
                                + self);
            }
            if (!subject.isOfCluster(clusterId)) {
                throw fault(
                        MessageCode.TLS_MISMATCH,
                        "belongs to " + subject.organizations() + ", but this member belongs to cluster " + clusterId
                                + ". Make sure that raftkms.toml, tls/ and data/ belong to the same cluster");
            }
            if (!namesHost(host)) {
                throw fault(
                        MessageCode.TLS_MISMATCH,
                        "does not list the advertised host " + host
                                + " among its subject alternative names. If the member has moved to that host, "
                                + "renew its certificate, starting with `" + Remedy.named("cluster cert request")
                                + "`. Then set "
                                + "the new address in raftkms.toml on every member");
            }
        }

        void requireRelay() throws MemberFaultException {
            CertificateSubject subject = CertificateSubject.of(certificate);
            if (RelayIdentity.of(certificate).isEmpty()
                    || subject.organizations().size() != 1) {
                throw fault(
                        MessageCode.TLS_MISMATCH,
                        "belongs to " + subject.commonName().orElse("an unnamed owner")
                                + ", not to a relay. To create a relay certificate, run `" + Remedy.named("relay init")
                                + "`");
            }
        }

        void requireNotRevoked(RevokedCertificates revoked) throws MemberFaultException {
            if (revoked.contains(certificate.getSerialNumber())) {
                throw fault(
                        MessageCode.TLS_REVOKED,
                        "is revoked: its serial number "
                                + certificate.getSerialNumber().toString(16) + " is listed in "
                                + RevokedCertificates.FILE);
            }
        }

        private boolean namesHost(String host) throws MemberFaultException {
            try {
                Collection<List<?>> names = certificate.getSubjectAlternativeNames();
                if (names == null) {
                    return false;
                }
                for (List<?> name : names) {
                    int type = (Integer) name.getFirst();
                    String value = String.valueOf(name.get(1));
                    if (type == SAN_DNS && value.toLowerCase(Locale.ROOT).equals(host.toLowerCase(Locale.ROOT))) {
                        return true;
                    }
                    if (type == SAN_IP && looksLikeAddress(host) && sameAddress(value, host)) {
                        return true;
                    }
                }
                return false;
            } catch (CertificateParsingException e) {
                throw new MemberFaultException(
                        MessageCode.TLS_INVALID, file + " contains unreadable subject alternative names.", e);
            }
        }

        /** True only for literal IP addresses, so that no name lookup is triggered. */
        private static boolean looksLikeAddress(String host) {
            return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
        }

        private static boolean sameAddress(String one, String other) {
            try {
                return InetAddress.getByName(one).equals(InetAddress.getByName(other));
            } catch (UnknownHostException _) {
                return false;
            }
        }

        static String signatureAlgorithm(Key key) {
            return switch (key.getAlgorithm()) {
                case "EC" -> "SHA256withECDSA";
                case "RSA" -> "SHA256withRSA";
                default -> "Ed25519";
            };
        }

        private MemberFaultException mismatch(Path keyFile, Exception cause) {
            return new MemberFaultException(
                    MessageCode.TLS_INVALID, keyFile + " is not the key of the certificate in " + file + ".", cause);
        }

        private MemberFaultException fault(MessageCode fault, String what) {
            return new MemberFaultException(fault, "The certificate in " + file + " " + what + ".");
        }
    }
}
