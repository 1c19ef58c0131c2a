package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.storage.DiskFault;
import io.raftkms.consensus.storage.LogDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.NullMarked;

/**
 * Adds the steps of {@link LogDirectory} to the tasks of Ratis's log writer. Ratis has no callback for these tasks, but
 * it runs each of them inside a timer that {@link RaftTimers} provides. A failed step terminates the process.
 */
@NullMarked
final class LogTasks {
    /** The timer of a task has the name of the task's class in Ratis 3.3, with this suffix. */
    static final String SUFFIX = "ExecutionTime";

    private final LogDirectory directory;
    private final FailStop failStop;
    private final DurableLog durable;
    private volatile boolean running;

    LogTasks(LogDirectory directory, DurableLog durable, FailStop failStop) {
        this.durable = durable;
        this.directory = directory;
        this.failStop = failStop;
    }

    /** True if no task is running and no truncation is queued. */
    boolean isIdle() {
        return !running && !durable.isTruncating();
    }

    Timekeeper timer(String name) {
        return switch (name) {
            case "startlogsegment" + SUFFIX -> around(() -> {}, directory::force);
            case "truncatelog" + SUFFIX ->
                around(() -> directory.beginTruncation(durable.nextTruncation()), this::endTruncation);
            default -> around(() -> {}, () -> {});
        };
    }

    private void endTruncation() throws IOException {
        directory.endTruncation(durable.nextTruncation());
        durable.truncationDone();
    }

    private Timekeeper around(CheckedRunnable<IOException> before, CheckedRunnable<IOException> after) {
        Timekeeper.Context end = () -> {
            run(after);
            running = false;
            return 0;
        };
        return () -> {
            running = true;
            run(before);
            return end;
        };
    }

    private void run(CheckedRunnable<IOException> step) {
        try {
            step.run();
        } catch (IOException e) {
            String detail = "The Raft log could not be written: " + DiskFault.rootReason(e);
            failStop.halt(DiskFault.kind(e), detail, e);
            throw new UncheckedIOException(detail, e);
        }
    }
}
