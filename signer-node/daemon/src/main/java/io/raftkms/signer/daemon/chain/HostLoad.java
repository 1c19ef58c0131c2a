package io.raftkms.signer.daemon.chain;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Tells from Linux's counters whether the host's processors have time left. Thread-safe. */
@NullMarked
public final class HostLoad {
    public static final Path COUNTERS = Path.of("/proc/stat");

    private static final Duration SAMPLE = Duration.ofMillis(400);
    private static final int LEAST_SPARE_PERCENT = 10;

    private final Path counters;
    private final LongSupplier nanoTime;
    private long sampledNanos;
    private long spareTicks;
    private long allTicks;
    private boolean saturated;

    public HostLoad(Path counters, LongSupplier nanoTime) {
        this.counters = counters;
        this.nanoTime = nanoTime;
        this.sampledNanos = nanoTime.getAsLong();
    }

    /** Whether little time was left between the last two samples. False where the counters cannot be read. */
    public synchronized boolean isSaturated() {
        if (nanoTime.getAsLong() - sampledNanos >= SAMPLE.toNanos()) {
            sampledNanos = nanoTime.getAsLong();
            try (BufferedReader lines = Files.newBufferedReader(counters)) {
                sample(String.valueOf(lines.readLine()));
            } catch (IOException | NumberFormatException | IndexOutOfBoundsException _) {
                saturated = false;
            }
        }
        return saturated;
    }

    /** The columns are user, nice, system, idle, iowait, irq, softirq and steal. Work at a low priority delays no vote. */
    private void sample(String line) {
        long[] ticks = Stream.of(line.split(" +"))
                .skip(1)
                .limit(8)
                .mapToLong(Long::parseLong)
                .toArray();
        long spare = ticks[1] + ticks[3] + ticks[4];
        long all = LongStream.of(ticks).sum();
        saturated = 100 * (spare - spareTicks) < LEAST_SPARE_PERCENT * (all - allTicks);
        spareTicks = spare;
        allTicks = all;
    }
}
