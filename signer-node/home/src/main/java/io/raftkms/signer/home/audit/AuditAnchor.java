package io.raftkms.signer.home.audit;

import io.raftkms.protocol.files.NotTextException;
import io.raftkms.protocol.files.SavedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;

/**
 * The head of a chain, kept outside of the chain: one line, {@code SEQ:HASH}. A chain that was cut off at its end is
 * consistent in itself; only a comparison with the anchor shows the cut. The anchor is replaced each second without an
 * fsync, after the chain has had one, so it is never ahead of the chain. A power failure can leave it behind or empty,
 * but not missing, because each opening of the chain makes it durable.
 */
public final class AuditAnchor {
    /** In an opening line: the anchor had no content, which a power failure explains. */
    public static final String EMPTY = "empty";

    private static final int MAX_BYTES = 256;

    private AuditAnchor() {}

    public static void write(Path file, AuditHead head) throws IOException {
        Path next = file.resolveSibling(".new-" + file.getFileName());
        Files.writeString(next, head + "\n", StandardCharsets.US_ASCII);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Reads the anchor; empty if there is no file.
     *
     * @throws IllegalArgumentException if the file holds something else
     */
    public static Optional<AuditHead> read(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES);
            // After a power failure the file can be there without its content, or with zeros instead.
            String text = Arrays.equals(content, new byte[content.length]) ? "" : SavedText.text(content);
            return text.isBlank() ? Optional.empty() : Optional.of(AuditHead.parse(text));
        } catch (NotTextException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }
}
