package io.raftkms.signer.marks.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a few tasks at a time, in order. A task that outlasts its turn goes on beside the others. So a burst of tasks needs few
 * threads, and a task that hangs delays the others by one turn at most. Thread-safe.
 */
@NullMarked
public final class Turns implements Executor {
    private final Supplier<Duration> length;
    private final Executor threads;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int free;

    /** @param length of a turn that begins now */
    public Turns(int atOnce, Supplier<Duration> length, Executor threads) {
        this.free = atOnce;
        this.length = length;
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        if (getsTurn(task)) {
            begin(task);
        }
    }

    private synchronized boolean getsTurn(Runnable task) {
        if (free == 0) {
            waiting.add(task);
            return false;
        }
        free--;
        return true;
    }

    private synchronized Optional<Runnable> passTurn() {
        free += waiting.isEmpty() ? 1 : 0;
        return Optional.ofNullable(waiting.poll());
    }

    private void begin(Runnable task) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<Void> unused = turn.thenRun(() -> passTurn().ifPresent(this::begin));
        try {
            threads.execute(() -> {
                CompletableFuture<Boolean> limited =
                        turn.completeOnTimeout(false, length.get().toNanos(), TimeUnit.NANOSECONDS);
                task.run();
                limited.complete(true);
            });
        } catch (RejectedExecutionException _) {
            // The process is stopping.
        }
    }
}
