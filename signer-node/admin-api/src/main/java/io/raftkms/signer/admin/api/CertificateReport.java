package io.raftkms.signer.admin.api;

import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * What {@code cluster cert show} prints.
 *
 * @param own the certificate that this member presents in new handshakes
 * @param authorities the CAs whose certificates it accepts
 * @param revoked serial numbers of the certificates that it refuses
 */
public record CertificateReport(
        String self, Certificate own, List<Certificate> authorities, List<Peer> peers, List<String> revoked) {
    /**
     * @param serial in hexadecimal, as revoked.txt takes it
     * @param from RFC 3339
     * @param daysLeft whole days; negative once it has expired
     */
    public record Certificate(
            String subject, String serial, String fingerprint, String from, String until, long daysLeft) {
        public static Certificate of(CertificateFacts facts, Instant now) {
            return new Certificate(
                    facts.subject(),
                    facts.serial(),
                    facts.fingerprint(),
                    facts.from().toString(),
                    facts.until().toString(),
                    Math.floorDiv(
                            Duration.between(now, facts.until()).toSeconds(),
                            Duration.ofDays(1).toSeconds()));
        }
    }

    /**
     * Result of a handshake with another member, made for this report.
     *
     * @param certificate null if there was no handshake
     * @param error why the handshake failed, null if it succeeded
     */
    public record Peer(String name, Certificate certificate, String error) {}
}
