package io.raftkms.signer.home.authority;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The file {@code tls/ca.pem} of a member or relay. A running process sees a change only when it reloads. */
public record AuthorityFile(Path file) {
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    public List<X509Certificate> read() throws MemberFaultException {
        return PemFiles.certificates(file);
    }

    /** The CA in this file that has signed a certificate of the chain. */
    public Optional<X509Certificate> issuerOf(List<X509Certificate> chain) throws MemberFaultException {
        return read().stream()
                .filter(authority -> chain.stream().anyMatch(link -> isSignedBy(link, authority)))
                .findFirst();
    }

    /** The content with one more CA. That CA comes first, as in the file that {@code cluster cert new-ca} writes. */
    public List<X509Certificate> with(X509Certificate authority) throws MemberFaultException {
        List<X509Certificate> present = read();
        return present.contains(authority)
                ? present
                : Stream.concat(Stream.of(authority), present.stream()).toList();
    }

    /** Removes every CA that the successor {@linkplain AuthorityChange#replaces replaces}, if it is in the file itself. */
    public void keepSuccessor(CertificateFacts successor) throws MemberFaultException, IOException {
        List<X509Certificate> present = read();
        List<X509Certificate> kept = present.stream()
                .filter(authority -> !AuthorityChange.replaces(successor, CertificateFacts.of(authority)))
                .toList();
        if (!kept.equals(present) && kept.stream().map(CertificateFacts::of).anyMatch(successor::equals)) {
            write(kept);
        }
    }

    /** Replaces the file atomically. */
    public void write(List<X509Certificate> authorities) throws IOException {
        DurableFiles.replace(file, pem(authorities).getBytes(StandardCharsets.US_ASCII));
    }

    public static String pem(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        try {
            for (X509Certificate certificate : certificates) {
                text.append("-----BEGIN CERTIFICATE-----\n")
                        .append(LINES.encodeToString(certificate.getEncoded()))
                        .append("\n-----END CERTIFICATE-----\n");
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encode a certificate", e);
        }
        return text.toString();
    }

    public static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}
