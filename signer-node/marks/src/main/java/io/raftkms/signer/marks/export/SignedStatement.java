package io.raftkms.signer.marks.export;

import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.files.NotTextException;
import io.raftkms.protocol.files.SavedText;
import io.raftkms.signer.io.Json;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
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
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;

/**
 * A statement of a member as two lines: the statement, and a {@link Seal} with a signature over the bytes of the first
 * line, without its newline, by the member's TLS key. Anyone who has the cluster's CA certificate can verify it, with
 * any program that verifies signatures. The consensus key does not sign it, because it signs only consensus messages.
 */
public final class SignedStatement {
    /**
     * The second line.
     *
     * @param algorithm Java's name of the signature algorithm, as SHA256withECDSA
     * @param certificate the member's certificate, DER; as all bytes in JSON, it is written in base64
     */
    public record Seal(String algorithm, byte[] certificate, byte[] signature) {}

    /** A certificate and a signature have a few kilobytes. */
    private static final int MAX_SEAL_BYTES = 64 * 1024;

    private final byte[] statement;
    private final X509Certificate signer;

    private SignedStatement(byte[] statement, X509Certificate signer) {
        this.statement = statement;
        this.signer = signer;
    }

    /**
     * @param statement one line
     * @param key private key of the certificate: elliptic curve, RSA or Ed25519
     * @return the content of the file
     */
    public static byte[] sign(byte[] statement, X509Certificate certificate, PrivateKey key, SecureRandom random)
            throws GeneralSecurityException {
        String algorithm = algorithm(certificate.getPublicKey());
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key, random);
        signature.update(statement);
        Seal seal = new Seal(algorithm, certificate.getEncoded(), signature.sign());
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes(statement);
        file.write('\n');
        file.writeBytes(Json.STRICT.writeValueAsBytes(seal));
        file.write('\n');
        return file.toByteArray();
    }

    /**
     * Checks that the certificate in the second line has signed the first. {@link #requireBy} checks whose it is.
     *
     * @param kind what the bytes should be, for messages: "a bundle"
     * @throws IllegalArgumentException saying what is wrong with them
     */
    public static SignedStatement open(byte[] lines, String kind) {
        int end = indexOf(lines, '\n');
        if (end < 0) {
            throw new IllegalArgumentException("it is not " + kind + ": expected two lines");
        }
        byte[] statement = Arrays.copyOf(lines, end);
        return new SignedStatement(statement, signerOf(statement, Arrays.copyOfRange(lines, end + 1, lines.length)));
    }

    /**
     * Like {@link #open}, for a JSON statement that a person has saved. Statements are signed without white space between
     * their tokens, so removing that space restores the signed bytes, however an editor has laid them out. Only the
     * restored bytes are verified and returned.
     */
    static SignedStatement openSaved(byte[] saved, String kind) {
        byte[] text;
        try {
            text = SavedText.text(saved).getBytes(StandardCharsets.UTF_8);
        } catch (NotTextException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        int length = 0;
        int statementEnd = 0;
        int depth = 0;
        boolean inString = false;
        boolean escaped = false;
        for (byte next : text) {
            // JSON has no line break inside a string, so a mail program has put it there. Outside strings, only
            // special spaces are not ASCII.
            if (next == '\n' || next == '\r' || (!inString && (next <= ' ' || next == '>'))) {
                continue;
            }
            text[length++] = next;
            if (inString) {
                inString = escaped || next != '"';
                escaped = !escaped && next == '\\';
            } else if (next == '"') {
                inString = true;
            } else if (next == '{') {
                depth++;
            } else if (next == '}' && --depth == 0 && statementEnd == 0) {
                statementEnd = length;
            }
        }
        if (statementEnd == 0 || statementEnd == length || length - statementEnd > MAX_SEAL_BYTES || text[0] != '{') {
            throw new IllegalArgumentException("it is not " + kind + ": expected two lines of JSON, and nothing else");
        }
        byte[] statement = Arrays.copyOf(text, statementEnd);
        return new SignedStatement(statement, signerOf(statement, Arrays.copyOfRange(text, statementEnd, length)));
    }

    public byte[] statement() {
        return statement.clone();
    }

    public X509Certificate signer() {
        return signer;
    }

    private static X509Certificate signerOf(byte[] statement, byte[] line) {
        try {
            Seal seal = Json.STRICT.readValue(line, Seal.class);
            X509Certificate certificate = PemFiles.certificatesIn(seal.certificate).stream()
                    .findFirst()
                    .orElseThrow(() -> new GeneralSecurityException("the certificate is missing"));
            // The algorithm's name in the file is only for people: the algorithm is determined by the key.
            Signature signature = Signature.getInstance(algorithm(certificate.getPublicKey()));
            signature.initVerify(certificate);
            signature.update(statement);
            if (!signature.verify(seal.signature)) {
                throw new IllegalArgumentException("its signature does not match its content: it was changed");
            }
            return certificate;
        } catch (JacksonException _) {
            throw new IllegalArgumentException("its second line holds no signature: it is not the expected JSON");
        } catch (GeneralSecurityException | NullPointerException e) {
            throw new IllegalArgumentException("its second line holds no signature: " + e.getMessage(), e);
        }
    }

    /**
     * Checks that one of the CAs has issued the certificate to this member. Certificates expire, so it only has to be valid
     * at the time that the statement names.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    public void requireBy(String clusterId, String memberId, String madeAt, List<X509Certificate> authorities) {
        CertificateSubject subject = CertificateSubject.of(signer);
        boolean names = subject.isOfCluster(clusterId)
                && subject.member()
                        .filter(member -> member.toString().equals(memberId))
                        .isPresent();
        if (!names) {
            throw new IllegalArgumentException("it was signed by " + signer.getSubjectX500Principal()
                    + ", but claims to be from " + memberId + " of cluster " + clusterId);
        }
        try {
            PKIXParameters parameters = new PKIXParameters(
                    authorities.stream().map(ca -> new TrustAnchor(ca, null)).collect(Collectors.toSet()));
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(Instant.parse(madeAt)));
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
            default -> throw new GeneralSecurityException(key.getAlgorithm() + " keys are not supported for signing");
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
