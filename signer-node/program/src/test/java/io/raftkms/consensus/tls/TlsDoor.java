package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.storage.TrustFile;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.TlsMaterial.CertificateChecks;
import io.raftkms.signer.fuzz.Refusal;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Gives tests access to the readers of certificates, keys and the list of revoked certificates, for any content. */
public final class TlsDoor {
    private static final MemberId SELF = new MemberId("a", "0a0a0a0a0a0a0a0a");

    private TlsDoor() {}

    /** Reads the list next to this file. */
    public static void revoked(Path ca) throws Exception {
        Refusal.orResult(
                MemberFaultException.class,
                () -> RevokedCertificates.readNextTo(ca).hexSerialNumbers());
    }

    /** The serial numbers in the list next to this file. */
    public static List<String> serials(Path ca) throws MemberFaultException {
        return RevokedCertificates.readNextTo(ca).hexSerialNumbers();
    }

    public static void key(Path file) throws Exception {
        Refusal.orResult(MemberFaultException.class, () -> PemFiles.privateKey(file));
    }

    /** Makes every check that a member makes of its own certificate or of another member's. */
    public static void certificates(Path file) throws Exception {
        Refusal.orResult(MemberFaultException.class, () -> {
            List<X509Certificate> chain = PemFiles.certificates(file);
            for (X509Certificate one : chain) {
                CertificateSubject.of(one).member();
                CertificateFacts.of(one);
                CertificateChecks checks = new CertificateChecks(file, one);
                Refusal.orResult(MemberFaultException.class, () -> named(checks));
                Refusal.orResult(MemberFaultException.class, () -> issued(checks, chain));
            }
            return chain;
        });
    }

    /** Verifies each notice, with its own certificates as the CAs. */
    public static long provenNotices(TrustFile file) {
        Instant now = Instant.ofEpochSecond(1_800_000_000);
        return file.certificates().entrySet().stream()
                .filter(entry -> UsedCertificate.read(entry.getValue())
                        .filter(used -> used.isProven(entry.getKey(), file.clusterId(), used.chain(), now))
                        .isPresent())
                .count();
    }

    private static Object named(CertificateChecks checks) throws MemberFaultException {
        checks.requireSubject(SELF, "c", "127.0.0.1");
        return checks;
    }

    private static Object issued(CertificateChecks checks, List<X509Certificate> chain) throws MemberFaultException {
        checks.requireIssuedBy(chain, chain, Instant.ofEpochSecond(1_800_000_000));
        return checks;
    }
}
