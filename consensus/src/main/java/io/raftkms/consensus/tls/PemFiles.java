package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.PemBlocks;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.ASN1InputStream;

/** Reads certificates and private keys from PEM files. */
public final class PemFiles {
    private static final PemBlocks KEYS = new PemBlocks("key", "PRIVATE KEY");
    private static final PemBlocks CERTIFICATES =
            new PemBlocks("certificate", "CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE", "PKCS7", "CMS");
    private static final byte ASN1_SEQUENCE = 0x30;
    /** The maximum file size. A chain of a few certificates needs only a few kilobytes. */
    private static final int MAX_BYTES = 256 * 1024;

    private static final List<String> KEY_ALGORITHMS = List.of("EC", "Ed25519", "RSA");

    private PemFiles() {}

    public static List<X509Certificate> certificates(Path file) throws MemberFaultException {
        return certificates(file, read(file));
    }

    /** Like {@link #certificates(Path)}, for a file that has already been read. */
    public static List<X509Certificate> certificates(Path file, byte[] pem) throws MemberFaultException {
        try {
            List<X509Certificate> chain = certificatesIn(pem);
            if (chain.isEmpty()) {
                throw invalid(file, "holds no certificate", null);
            }
            return chain;
        } catch (IllegalArgumentException e) {
            throw invalid(file, "holds " + e.getMessage(), e);
        }
    }

    /**
     * Every certificate in PEM text or in binary DER, in order; empty if there is none.
     *
     * @throws IllegalArgumentException with words that can follow "holds", if any certificate is damaged
     */
    public static List<X509Certificate> certificatesIn(byte[] saved) {
        // No text begins like a long sequence, because the second byte is not valid UTF-8.
        if (saved.length > 1 && saved[0] == ASN1_SEQUENCE && (saved[1] & 0xc0) == 0x80) {
            return parsed(saved);
        }
        return CERTIFICATES.in(saved).stream()
                .flatMap(block -> parsed(block).stream())
                .toList();
    }

    private static List<X509Certificate> parsed(byte[] asn1) {
        try {
            // Java would also read PEM text before or after the sequence, without our limits.
            if (asn1.length == 0
                    || asn1[0] != ASN1_SEQUENCE
                    || new String(asn1, StandardCharsets.ISO_8859_1).contains("-----BEGIN")) {
                throw new CertificateException("not an ASN.1 sequence");
            }
            requireShallow(asn1);
            List<X509Certificate> found =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(asn1))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            requireNoRest(asn1, found);
            return found;
        } catch (CertificateException e) {
            throw new IllegalArgumentException("a damaged certificate: a part of it is missing or has changed", e);
        }
    }

    /** Java's parser needs stack for each level of nesting. Bouncy Castle's has a limit, so it reads first. */
    private static void requireShallow(byte[] asn1) throws CertificateException {
        try (ASN1InputStream values = new ASN1InputStream(asn1)) {
            while (values.available() > "\r\n".length()) {
                values.readObject();
            }
        } catch (IOException | RuntimeException e) {
            throw new CertificateException("not ASN.1, or nested too deep", e);
        }
    }

    /** Java ignores what follows the certificates, which may be the rest of another one. PKCS#7 has a frame of its own. */
    private static void requireNoRest(byte[] asn1, List<X509Certificate> found) throws CertificateException {
        int at = 0;
        for (X509Certificate certificate : found) {
            byte[] encoded = certificate.getEncoded();
            if (!Arrays.equals(encoded, 0, encoded.length, asn1, at, Math.min(asn1.length, at + encoded.length))) {
                return;
            }
            at += encoded.length;
        }
        if (asn1.length - at > "\r\n".length()) {
            throw new CertificateException("more bytes follow the certificate");
        }
    }

    /** The PKCS#8 private key of a file: elliptic curve, Ed25519 or RSA. */
    public static PrivateKey privateKey(Path file) throws MemberFaultException {
        byte[] pem = read(file);
        try {
            return privateKey(file, pem);
        } finally {
            Arrays.fill(pem, (byte) 0);
        }
    }

    /**
     * Like {@link #privateKey(Path)}, for a file that has already been read.
     *
     * @param pem the file's content; the caller is responsible for wiping it
     */
    public static PrivateKey privateKey(Path file, byte[] pem) throws MemberFaultException {
        List<byte[]> keys = List.of();
        try {
            keys = KEYS.in(pem);
            if (keys.isEmpty()) {
                throw invalid(file, "holds no unencrypted PKCS#8 key (BEGIN PRIVATE KEY)", null);
            }
            return decode(file, keys.getFirst());
        } catch (IllegalArgumentException e) {
            throw invalid(file, "holds " + e.getMessage(), e);
        } finally {
            keys.forEach(key -> Arrays.fill(key, (byte) 0));
        }
    }

    private static PrivateKey decode(Path file, byte[] encoded) throws MemberFaultException {
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            } catch (GeneralSecurityException _) {
                // The encoding contains its algorithm, and the factories of other algorithms reject it. Try the next
                // one.
            }
        }
        throw invalid(file, "holds an unsupported key (expected elliptic curve, Ed25519 or RSA)", null);
    }

    /**
     * Reads a limited number of bytes, and only from a regular file: a pipe or device could block the start or fill the
     * memory.
     */
    private static byte[] read(Path file) throws MemberFaultException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw invalid(file, "is not a regular file", null);
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] pem = in.readNBytes(MAX_BYTES + 1);
            if (pem.length > MAX_BYTES) {
                Arrays.fill(pem, (byte) 0);
                throw invalid(file, "is larger than " + MAX_BYTES + " bytes", null);
            }
            return pem;
        } catch (IOException e) {
            String why = "cannot be read: " + e.getMessage();
            if (e instanceof NoSuchFileException) {
                why = "does not exist";
            } else if (e instanceof AccessDeniedException) {
                why = "cannot be read: permission denied";
            }
            throw new MemberFaultException(MessageCode.TLS_MISSING, file + " " + why + ".", e);
        }
    }

    private static MemberFaultException invalid(Path file, String what, Exception cause) {
        return new MemberFaultException(MessageCode.TLS_INVALID, file + " " + what + ".", cause);
    }
}
