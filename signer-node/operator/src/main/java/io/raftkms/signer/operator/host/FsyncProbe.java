package io.raftkms.signer.operator.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;

/**
 * Measures how long this disk takes for a small append with an fsync. No signature can be faster than that.
 *
 * @param fileSystem type of the file system
 * @param median median of {@value #RUNS} appends of {@value #BYTES} bytes, each with an fsync
 * @param p99 99 of 100 of them were at least as fast
 */
public record FsyncProbe(String fileSystem, Duration median, Duration p99) {
    static final int RUNS = 200;
    static final int BYTES = 256;

    /** Measures with a file of its own, which is removed afterwards. */
    public static FsyncProbe measure(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "fsync", ".probe");
        long[] nanos = new long[RUNS];
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int run = 0; run < RUNS; run++) {
                long began = System.nanoTime();
                channel.write(ByteBuffer.allocate(BYTES));
                channel.force(false);
                nanos[run] = System.nanoTime() - began;
            }
        } finally {
            Files.deleteIfExists(file);
        }
        Arrays.sort(nanos);
        return new FsyncProbe(
                type(directory), Duration.ofNanos(nanos[RUNS / 2]), Duration.ofNanos(nanos[RUNS * 99 / 100 - 1]));
    }

    /** In a chroot, the list of mounts may not contain the directory's file system. */
    private static String type(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException _) {
            return "unknown";
        }
    }
}
