package io.raftkms.signer.home.relay;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The file {@code update.lock}, which connects the two processes of a relay's update. The old process locks it until it
 * exits. Both append lines of the form {@code ENTRY text}, and the last line of each entry counts. The new process deletes
 * the file when it has taken over. Different releases meet here, so unknown entries are ignored.
 *
 * <p>The processes cannot watch each other instead, because the systemd unit hides them from each other in /proc.
 */
@NullMarked
public final class UpdateFile implements AutoCloseable {
    /** The environment variable that gives the file's path to the new process. */
    public static final String VARIABLE = "RAFTKMS_RELAY_UPDATE";

    /** The HTTP port of the old process. */
    public static final String PORT = "port";
    /** Why the new process has failed. */
    public static final String OBSTACLE = "obstacle";
    /** The id of the new process, once it is ready. */
    public static final String READY = "ready";

    private final Path path;
    /** All access uses this descriptor, because closing any other would release the lock. */
    private final RandomAccessFile file;

    public UpdateFile(Path path) throws IOException {
        this.path = path;
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    public static Path in(Path home) {
        return home.resolve("update.lock");
    }

    /** Blocks until no other process holds the lock. */
    public void lock() throws IOException {
        file.getChannel().lock();
        requireCurrent();
    }

    public void write(String entry, Object text) throws IOException {
        requireCurrent();
        file.seek(file.length());
        file.write((entry + " " + text.toString().replace('\n', ' ') + "\n").getBytes(StandardCharsets.UTF_8));
    }

    public Optional<String> read(String entry) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(file.length())];
        file.seek(0);
        file.readFully(bytes);
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(entry + " "))
                .map(line -> line.substring(entry.length() + 1))
                .reduce((_, later) -> later);
    }

    /** The old process deletes the file if it gives up. A new process that it could not kill must exit then. */
    private void requireCurrent() throws IOException {
        if (Files.notExists(path)) {
            throw new IOException("the update was abandoned");
        }
    }

    /** Deletes the file, and releases the lock. */
    @Override
    public void close() throws IOException {
        try (file) {
            Files.deleteIfExists(path);
        }
    }
}
