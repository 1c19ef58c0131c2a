package io.raftkms.signer.io;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * CAs that are trusted besides those of the host: {@code rpc_ca} and {@code --rpc-ca}. They travel between processes as
 * certificates, never as a path. Methods that read throw {@link IllegalArgumentException} with a sentence for operators,
 * which never repeats the text: it may be a private key by mistake.
 */
public record ExtraAuthorities(List<X509Certificate> certificates) {
    public static final ExtraAuthorities NONE = new ExtraAuthorities(List.of());

    /** An old and a new CA with the largest usual keys. The text must fit into the definition of a chain. */
    public static final int LONGEST_PEM = 5 * 1024;

    public ExtraAuthorities {
        certificates = certificates.stream().distinct().toList();
    }

    /** The certificates in a PEM file. Anything else in it is left out. */
    public static ExtraAuthorities read(Path file) {
        try {
            if (Files.size(file) > SavedFile.MAX_BYTES || !Files.isRegularFile(file)) {
                throw new IllegalArgumentException(file + " is not a PEM file of certificates");
            }
            return parse(SavedFile.bytes(file, SavedFile.MAX_BYTES), file.toString());
        } catch (IOException e) {
            throw new IllegalArgumentException(PlainCause.of(e), e);
        }
    }

    /** @param pem null for {@link #NONE} */
    public static ExtraAuthorities ofPem(String pem) {
        return pem == null ? NONE : parse(pem.getBytes(StandardCharsets.UTF_8), "the text of rpc_ca");
    }

    private static ExtraAuthorities parse(byte[] pem, String source) {
        List<X509Certificate> parsed;
        try {
            parsed = PemFiles.certificatesIn(pem);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(source + " contains " + e.getMessage(), e);
        }
        if (parsed.isEmpty()) {
            throw new IllegalArgumentException(source + " contains no PEM certificate");
        }
        ExtraAuthorities authorities = new ExtraAuthorities(parsed);
        if (authorities.pem().length() > LONGEST_PEM) {
            throw new IllegalArgumentException(source + " contains more than " + LONGEST_PEM
                    + " bytes of certificates; keep only the CA that issued the node's certificate");
        }
        return authorities;
    }

    public ExtraAuthorities and(ExtraAuthorities others) {
        return new ExtraAuthorities(Stream.concat(certificates.stream(), others.certificates.stream())
                .toList());
    }

    /** The same text for the same certificates; null for {@link #NONE}. */
    public String pem() {
        return certificates.isEmpty()
                ? null
                : certificates.stream().map(ExtraAuthorities::block).collect(Collectors.joining());
    }

    private static String block(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot encode a parsed certificate", e);
        }
    }
}
