package io.raftkms.consensus.storage;

import io.raftkms.consensus.FailStop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Every second, makes the watermark durable, then run.json if it changed. The order ensures that run.json never counts
 * a mark that is not durable. The first failure of any kind terminates the process, because the scheduler would
 * silently drop a task that failed.
 */
public final class RunRecordWriter implements AutoCloseable {
    private static final long PERIOD_SECONDS = 1;

    private final DataDirectory directory;
    private final Watermark watermark;
    private final Path voteFile;
    private final FailStop failStop;
    private final AtomicReference<LogPosition> applied = new AtomicReference<>();
    private RunRecord written;
    private ScheduledFuture<?> schedule;

    RunRecordWriter(DataDirectory directory, RunRecord written, Watermark watermark, Path voteFile, FailStop failStop) {
        this.directory = directory;
        this.written = written;
        this.watermark = watermark;
        this.voteFile = voteFile;
        this.failStop = failStop;
        written.lastApplied().ifPresent(applied::set);
    }

    synchronized void start(ScheduledExecutorService scheduler) {
        schedule = scheduler.scheduleWithFixedDelay(this::forceNow, PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Records an applied entry of any kind, including configuration entries and snapshots. Cheap. Ignores entries
     * below the last one.
     */
    public void applied(LogPosition entry) {
        applied.accumulateAndGet(entry, (old, now) -> old == null || now.index() > old.index() ? now : old);
    }

    public synchronized RunRecord onDisk() {
        return written;
    }

    /** Makes both files durable if they changed. */
    synchronized void forceNow() {
        Optional<LogPosition> newest = Optional.ofNullable(applied.get());
        try {
            watermark.force();
            boolean held = written.raftHeld() || Files.exists(voteFile);
            RunRecord now = written.with(held, newest, watermark.keys());
            if (!now.equals(written)) {
                now.write(directory);
                written = now;
            }
        } catch (IOException | RuntimeException | Error e) {
            cancel();
            throw DiskFault.halt(failStop, directory.run(), e);
        }
    }

    /** Writes one last time, then stops. */
    @Override
    public synchronized void close() {
        cancel();
        forceNow();
    }

    private void cancel() {
        if (schedule != null) {
            schedule.cancel(false);
        }
    }
}
