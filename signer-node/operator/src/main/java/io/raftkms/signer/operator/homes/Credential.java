package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.home.authority.AuthorityFile;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** A certificate together with its private key. */
public record Credential(X509Certificate certificate, PrivateKey key) {
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));

    public String certificatePem() {
        return AuthorityFile.pem(List.of(certificate));
    }

    /** The key as PKCS#8 PEM; the caller must wipe it. */
    public byte[] keyPem() {
        byte[] encoded = key.getEncoded();
        try {
            return pem(encoded);
        } finally {
            Arrays.fill(encoded, (byte) 0);
        }
    }

    /** Whether the key belongs to the certificate. */
    public boolean fits() {
        byte[] probe = "raftkms probe".getBytes(StandardCharsets.US_ASCII);
        try {
            Signature signing = Signature.getInstance("SHA256withECDSA");
            signing.initSign(key);
            signing.update(probe);
            byte[] signature = signing.sign();
            Signature verifying = Signature.getInstance("SHA256withECDSA");
            verifying.initVerify(certificate.getPublicKey());
            verifying.update(probe);
            return verifying.verify(signature);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** SHA-256 of the certificate, as {@code openssl x509 -fingerprint -sha256} prints it. */
    public String fingerprint() {
        return CertificateFacts.of(certificate).fingerprint();
    }

    private static byte[] pem(byte[] der) {
        byte[] head = "-----BEGIN PRIVATE KEY-----\n".getBytes(StandardCharsets.US_ASCII);
        byte[] body = LINES.encode(der);
        byte[] tail = "\n-----END PRIVATE KEY-----\n".getBytes(StandardCharsets.US_ASCII);
        byte[] pem = Arrays.copyOf(head, head.length + body.length + tail.length);
        System.arraycopy(body, 0, pem, head.length, body.length);
        System.arraycopy(tail, 0, pem, head.length + body.length, tail.length);
        Arrays.fill(body, (byte) 0);
        return pem;
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return "Credential[" + certificate.getSubjectX500Principal() + "]";
    }
}
