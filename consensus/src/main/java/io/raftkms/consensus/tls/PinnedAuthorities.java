package io.raftkms.consensus.tls;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import javax.net.ssl.X509TrustManager;

/**
 * A cluster's CA certificates, which a new relay fetches from a member's peer port. The relay trusts only the
 * fingerprints that the operator provided, not the connection.
 *
 * @param clusterId the cluster id from a member certificate that one of these CAs issued
 */
public record PinnedAuthorities(String clusterId, List<X509Certificate> certificates) {
    /**
     * Starts a handshake and aborts it as soon as the member has presented its certificates.
     *
     * @param fingerprints in the form of {@link CertificateFacts#fingerprint}
     * @throws IOException if nothing at this address presents certificates
     * @throws CertificateException if a pinned CA is not among the presented certificates, or the first certificate is
     *     not a member certificate issued by a pinned CA
     */
    public static PinnedAuthorities fetch(SocketAddressText member, Set<String> fingerprints, Duration limit)
            throws IOException, CertificateException {
        Collector collector = new Collector();
        try {
            MemberTls.handshake(null, collector, member, limit);
        } catch (IOException e) {
            if (collector.shown.isEmpty()) {
                throw e;
            }
        }
        return among(collector.shown, fingerprints);
    }

    private static PinnedAuthorities among(List<X509Certificate> shown, Set<String> fingerprints)
            throws CertificateException {
        List<X509Certificate> pinned = shown.stream()
                .skip(1)
                .distinct()
                .filter(one -> fingerprints.contains(CertificateFacts.of(one).fingerprint()))
                .toList();
        if (pinned.size() < fingerprints.size()) {
            throw new CertificateException(
                    shown.size() == 1
                            ? "it presents no CA certificate. Check that this port is the member's peer port"
                            : "its CA has a different fingerprint");
        }
        int issuer = shown.indexOf(pinned.getFirst());
        CertificateSubject subject = CertificateSubject.of(shown.getFirst());
        if (!IntStream.range(0, issuer).allMatch(i -> TlsMaterial.isSignedBy(shown.get(i), shown.get(i + 1)))
                || subject.member().isEmpty()
                || subject.organizations().isEmpty()) {
            throw new CertificateException("its certificate is not a member certificate issued by this CA");
        }
        return new PinnedAuthorities(subject.organizations().getFirst(), pinned);
    }

    /** Records the presented certificates and rejects every handshake. */
    private static final class Collector implements X509TrustManager {
        private List<X509Certificate> shown = List.of();

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            shown = List.of(chain);
            throw new CertificateException("handshake aborted after reading the certificates");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("this trust manager does not check clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
