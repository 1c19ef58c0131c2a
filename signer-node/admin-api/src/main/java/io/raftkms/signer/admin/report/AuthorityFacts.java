package io.raftkms.signer.admin.report;

import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The CAs that a running member or relay uses, by the fingerprints of their certificates.
 *
 * @param issuer the CA of its own certificate; null for a relay with a self-signed certificate
 * @param trusted the CAs whose certificates it accepts
 */
public record AuthorityFacts(String issuer, List<String> trusted) {
    private static final int MOST_TRUSTED = 32;
    private static final int FINGERPRINT_LENGTH = 95;

    /** Bounds both fields, because relays report them, and a relay is not trusted. */
    public AuthorityFacts {
        issuer = issuer == null ? null : bounded(issuer);
        trusted = trusted == null
                ? List.of()
                : trusted.stream()
                        .filter(Objects::nonNull)
                        .limit(MOST_TRUSTED)
                        .map(AuthorityFacts::bounded)
                        .toList();
    }

    public static AuthorityFacts of(Optional<CertificateFacts> issuer, List<CertificateFacts> trusted) {
        return new AuthorityFacts(
                issuer.map(CertificateFacts::fingerprint).orElse(null),
                trusted.stream().map(CertificateFacts::fingerprint).toList());
    }

    private static String bounded(String fingerprint) {
        String plain = fingerprint.replaceAll("[^0-9A-F:]", "");
        return plain.substring(0, Math.min(plain.length(), FINGERPRINT_LENGTH));
    }
}
