package io.raftkms.consensus.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A file in which a member or relay leaves its process id when it starts. The id is a hint for commands, and no proof: a
 * process in a container has another id outside, and a copy of the file names the process of the original.
 */
@NullMarked
public record ProcessFile(Path path) {
    static final int MAX_BYTES = 64;

    private static final Pattern TEXT = Pattern.compile("process ([0-9]{1,18})");

    /** Some file systems keep times in steps of this size. */
    private static final Duration TIME_STEP = Duration.ofSeconds(2);

    /** The content that names this process. */
    public static byte[] ofThisProcess() {
        return ("process " + ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    static Optional<Long> idIn(byte[] content) {
        Matcher text = TEXT.matcher(new String(content, StandardCharsets.US_ASCII).trim());
        return text.matches() ? Optional.of(Long.parseLong(text.group(1))) : Optional.empty();
    }

    /**
     * The other process that has written the file; empty if it has exited, or if this user cannot see it. The file outlives
     * its writer, so the id may now belong to a later process, or to another program.
     *
     * <p>A member must not call this for its own lock file: closing the file would release the lock.
     */
    public Optional<ProcessHandle> writer() {
        if (!Files.isRegularFile(path)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(path)) {
            Optional<Long> id = idIn(in.readNBytes(MAX_BYTES));
            Instant written = Files.getLastModifiedTime(path).toInstant().plus(TIME_STEP);
            return id.filter(pid -> pid != ProcessHandle.current().pid())
                    .flatMap(ProcessHandle::of)
                    .filter(process -> isRaftkmsSince(process.info(), written));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** A process that has exited has no command line, even before its parent has noticed. */
    private static boolean isRaftkmsSince(ProcessHandle.Info process, Instant time) {
        return process.commandLine().filter(line -> line.contains("raftkms")).isPresent()
                && process.startInstant().filter(time::isAfter).isPresent();
    }
}
