package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.storage.TrustFile.Notice;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A certificate that a member has started to use, and which therefore replaces the member's certificates with an
 * earlier start date (notBefore).
 *
 * <p>The notice proves itself, so anybody may pass it on. The CA's signature proves the id and the date: a thief of an
 * old key cannot make the old certificate newer. The signature with the certificate's own key proves that the member
 * has installed it: a certificate that was only issued replaces nothing.
 *
 * @param chain begins with the member's certificate
 */
record UsedCertificate(List<X509Certificate> chain, Notice notice) {
    /** Sets these signatures apart from everything else that a member signs with the same key. */
    private static final String PURPOSE = "raftkms certificate in use\n";

    /** Signs the notice for the certificate of this material. */
    static UsedCertificate of(TlsMaterial own) {
        try {
            ByteArrayOutputStream chain = new ByteArrayOutputStream();
            for (X509Certificate certificate : own.chain()) {
                chain.writeBytes(certificate.getEncoded());
            }
            Signature signing = signature(own.key());
            signing.initSign(own.key());
            addStatement(signing, own.chain().getFirst());
            Base64.Encoder base64 = Base64.getEncoder();
            return new UsedCertificate(
                    own.chain(),
                    new Notice(base64.encodeToString(chain.toByteArray()), base64.encodeToString(signing.sign())));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with the TLS key", e);
        }
    }

    /** Reads a notice without verifying it. Empty if it contains no certificate. */
    static Optional<UsedCertificate> read(Notice notice) {
        try {
            List<X509Certificate> chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(
                            new ByteArrayInputStream(Base64.getDecoder().decode(notice.chain())))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
            return chain.isEmpty() ? Optional.empty() : Optional.of(new UsedCertificate(chain, notice));
        } catch (GeneralSecurityException | RuntimeException _) {
            // The JDK's parser also throws unchecked exceptions for some malformed certificates.
            return Optional.empty();
        }
    }

    X509Certificate certificate() {
        return chain.getFirst();
    }

    Instant from() {
        return certificate().getNotBefore().toInstant();
    }

    /** @param other a certificate of the same member */
    boolean replaces(X509Certificate other) {
        return other.getNotBefore().before(certificate().getNotBefore());
    }

    /**
     * Whether the notice proves that this member has used the certificate. An expired certificate still counts, so that
     * its predecessor does not become usable again. A certificate from the future does not count, because a wrong clock
     * must not outrank the next correct renewal.
     */
    boolean isProven(MemberId member, String clusterId, List<X509Certificate> authorities, Instant now) {
        CertificateSubject subject = CertificateSubject.of(certificate());
        if (!subject.isOfCluster(clusterId) || !subject.member().equals(Optional.of(member)) || from().isAfter(now)) {
            return false;
        }
        try {
            PKIXParameters parameters = new PKIXParameters(authorities.stream()
                    .map(authority -> new TrustAnchor(authority, null))
                    .collect(Collectors.toSet()));
            parameters.setRevocationEnabled(false);
            Date until = certificate().getNotAfter();
            parameters.setDate(until.toInstant().isBefore(now) ? until : Date.from(now));
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(chain), parameters);
            Signature verifying = signature(certificate().getPublicKey());
            verifying.initVerify(certificate().getPublicKey());
            addStatement(verifying, certificate());
            return verifying.verify(Base64.getDecoder().decode(notice.signature()));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return false;
        }
    }

    private static Signature signature(Key key) throws GeneralSecurityException {
        return Signature.getInstance(TlsMaterial.CertificateChecks.signatureAlgorithm(key));
    }

    private static void addStatement(Signature signature, X509Certificate certificate) throws GeneralSecurityException {
        signature.update(PURPOSE.getBytes(StandardCharsets.US_ASCII));
        signature.update(certificate.getEncoded());
    }
}
