package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.files.PemBlocks;
import io.raftkms.protocol.files.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * PEM text of limited size, from a file or from a pipe.
 *
 * @param source where the text came from, for messages
 */
public record PemText(String source, String text) {
    private static final int MAX_BYTES = 256 * 1024;

    public static PemText of(Path file) throws UnusableMaterialException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(file.toString(), in);
        } catch (NoSuchFileException e) {
            throw new UnusableMaterialException(file + " does not exist", e);
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
    }

    /**
     * Reads a pipe to its end, so the command before this one has finished when this method returns.
     *
     * @throws UnusableMaterialException if nothing arrived, as when that command failed
     */
    public static PemText ofPipe(InputStream in) throws UnusableMaterialException {
        PemText piped = read("standard input", in);
        if (piped.text.isBlank()) {
            throw new UnusableMaterialException("standard input is empty, so nothing was changed. If an earlier"
                    + " command of the pipe failed, see its message");
        }
        return piped;
    }

    private static PemText read(String source, InputStream in) throws UnusableMaterialException {
        try {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new UnusableMaterialException(source + " is larger than " + MAX_BYTES + " bytes");
            }
            return new PemText(source, SavedText.text(bytes));
        } catch (IOException e) {
            throw unreadable(source, e);
        }
    }

    /** May be empty. */
    public List<X509Certificate> certificates() throws UnusableMaterialException {
        try {
            return PemFiles.certificatesIn(text.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            throw new UnusableMaterialException(source + " holds " + e.getMessage(), e);
        }
    }

    /** @throws UnusableMaterialException unless the text has certificates, and the first is that of a CA */
    public List<X509Certificate> authorities() throws UnusableMaterialException {
        List<X509Certificate> certificates = certificates();
        if (certificates.isEmpty() || certificates.getFirst().getBasicConstraints() < 0) {
            throw new UnusableMaterialException(source + " does not begin with a CA certificate; use a file ca.pem");
        }
        return certificates;
    }

    /** The content of every block of this kind. */
    <T> List<T> objects(PemBlocks kind, Function<byte[], T> parser) throws UnusableMaterialException {
        List<byte[]> blocks;
        try {
            blocks = kind.inText(text);
        } catch (IllegalArgumentException e) {
            throw new UnusableMaterialException(source + " holds " + e.getMessage(), e);
        }
        try {
            return blocks.stream().map(parser).map(Objects::requireNonNull).toList();
        } catch (RuntimeException e) {
            // Bouncy Castle has no specific exception for input that it cannot parse.
            throw new UnusableMaterialException(source + " is damaged: a part of it is missing or has changed", e);
        } finally {
            blocks.forEach(block -> Arrays.fill(block, (byte) 0));
        }
    }

    private static UnusableMaterialException unreadable(String source, Exception cause) {
        return new UnusableMaterialException(source + " cannot be read as PEM: " + cause.getMessage(), cause);
    }

    /** Leaves out the text, which may be a key. */
    @Override
    public String toString() {
        return "PemText[" + source + "]";
    }
}
