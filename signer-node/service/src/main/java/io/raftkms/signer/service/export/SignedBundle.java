package io.raftkms.signer.service.export;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.signer.io.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Set;

/**
 * A bundle as a file of two lines: the {@link Bundle}, and a {@link Seal} with a signature over the bytes of the first
 * line, without its newline, by the member's TLS key. Anyone who has the cluster's CA certificate can verify it, with
 * any program that verifies signatures. The consensus key does not sign the bundle, because it signs only consensus
 * messages.
 */
public final class SignedBundle {
    /** Enough for 1024 keys with 32 reservations of at most 512 bytes each, in base64. */
    public static final int MAX_BYTES = 32 * 1024 * 1024;

    /**
     * The second line.
     *
     * @param algorithm Java's name of the signature algorithm, as SHA256withECDSA
     * @param certificate the member's certificate, DER; as all bytes in JSON, it is written in base64
     */
    public record Seal(String algorithm, byte[] certificate, byte[] signature) {}

    private SignedBundle() {}

    /**
     * @param key private key of the certificate: elliptic curve, RSA or Ed25519
     * @return the content of the file
     */
    public static byte[] sign(Bundle bundle, X509Certificate certificate, PrivateKey key, SecureRandom random)
            throws GeneralSecurityException {
        byte[] statement = bundle.encoded();
        String algorithm = algorithm(certificate.getPublicKey());
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key, random);
        signature.update(statement);
        Seal seal = new Seal(algorithm, certificate.getEncoded(), signature.sign());
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes(statement);
        file.write('\n');
        try {
            file.writeBytes(Json.STRICT.writeValueAsBytes(seal));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a signature has no JSON", e);
        }
        file.write('\n');
        return file.toByteArray();
    }

    /**
     * Reads a file that a member of a cluster signed.
     *
     * @param ca CA certificate of the cluster
     * @throws IllegalArgumentException saying what is wrong with it
     */
    public static Bundle verify(byte[] file, X509Certificate ca) {
        int end = indexOf(file, '\n');
        if (file.length > MAX_BYTES || end < 0) {
            throw new IllegalArgumentException("it is not a bundle, which has two lines");
        }
        byte[] statement = Arrays.copyOf(file, end);
        X509Certificate signer = signerOf(statement, Arrays.copyOfRange(file, end + 1, file.length));
        Bundle bundle = Bundle.decode(statement);
        requireMember(signer, ca, bundle);
        return bundle;
    }

    private static X509Certificate signerOf(byte[] statement, byte[] line) {
        try {
            Seal seal = Json.STRICT.readValue(line, Seal.class);
            X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(seal.certificate));
            // The algorithm's name in the file is only for people: the algorithm is determined by the key.
            Signature signature = Signature.getInstance(algorithm(certificate.getPublicKey()));
            signature.initVerify(certificate);
            signature.update(statement);
            if (!signature.verify(seal.signature)) {
                throw new IllegalArgumentException("its signature is not of these bytes: it was changed");
            }
            return certificate;
        } catch (IOException | GeneralSecurityException | NullPointerException e) {
            throw new IllegalArgumentException("its second line holds no signature: " + e.getMessage(), e);
        }
    }

    /** Certificates expire, so the certificate only has to be valid at the time that the statement names. */
    private static void requireMember(X509Certificate signer, X509Certificate ca, Bundle bundle) {
        CertificateSubject subject = CertificateSubject.of(signer);
        boolean names = subject.isOfCluster(bundle.clusterId())
                && subject.member()
                        .filter(member -> member.toString().equals(bundle.member()))
                        .isPresent();
        if (!names) {
            throw new IllegalArgumentException("it was signed by " + signer.getSubjectX500Principal() + ", but says "
                    + bundle.member() + " of cluster " + bundle.clusterId());
        }
        try {
            PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(ca, null)));
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(Instant.parse(bundle.madeAt())));
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(signer)), parameters);
        } catch (GeneralSecurityException | java.time.DateTimeException e) {
            throw new IllegalArgumentException(
                    "its certificate is not from this CA, or was not valid: " + e.getMessage(), e);
        }
    }

    private static String algorithm(PublicKey key) throws GeneralSecurityException {
        return switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            case "Ed25519", "EdDSA" -> "Ed25519";
            default -> throw new GeneralSecurityException("no signatures by " + key.getAlgorithm() + " keys");
        };
    }

    private static int indexOf(byte[] bytes, char wanted) {
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == wanted) {
                return i;
            }
        }
        return -1;
    }
}
