package io.raftkms.consensus.storage;

import io.raftkms.consensus.message.Remedy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code data/drained}. While it exists, this member does not stand for election, even after a restart. It
 * is a file and not a log entry, so that a drain needs neither a leader nor a majority.
 */
public final class DrainMark {
    private static final String TEXT =
            "drained: does not stand for election until `" + Remedy.named("cluster undrain") + "`\n";

    private final Path file;

    public DrainMark(DataDirectory directory) {
        this.file = directory.drained();
    }

    public boolean isSet() {
        return Files.exists(file);
    }

    /** Creates the file and makes it durable. Does nothing if it exists. */
    public void set() throws IOException {
        if (!isSet()) {
            DurableFiles.create(file, TEXT.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Deletes the file and makes that durable. Does nothing if it does not exist. */
    public void clear() throws IOException {
        if (Files.deleteIfExists(file)) {
            DurableFiles.forceDirectory(file.getParent());
        }
    }
}
