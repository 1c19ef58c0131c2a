package io.raftkms.consensus.storage;

import io.raftkms.protocol.files.NotTextException;
import io.raftkms.protocol.files.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads a file that a person may have edited or copied: up to a limit, and through {@link SavedText}. Not for secrets. */
@NullMarked
public final class SavedFile {
    /** The limit for a document or list. */
    public static final int MAX_BYTES = 1 << 20;

    private SavedFile() {}

    /** @throws IOException also if the file is larger than {@code maxBytes} */
    public static byte[] bytes(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(maxBytes + 1);
            if (content.length > maxBytes) {
                throw new IOException(file + " is larger than " + maxBytes + " bytes");
            }
            return content;
        }
    }

    /** See {@link SavedText#text}. */
    public static String text(Path file) throws IOException {
        return text(file, MAX_BYTES);
    }

    public static String text(Path file, int maxBytes) throws IOException {
        try {
            return SavedText.text(bytes(file, maxBytes));
        } catch (NotTextException e) {
            throw new IOException(file + " is not readable text: " + e.getMessage(), e);
        }
    }

    /** See {@link SavedText#lines}. */
    public static List<String> lines(Path file) throws IOException {
        return SavedText.lines(text(file));
    }
}
