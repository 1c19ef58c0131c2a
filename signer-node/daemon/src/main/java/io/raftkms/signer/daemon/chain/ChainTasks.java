package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.DaemonThreads;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs at most one task for each chain, so that a node that hangs delays only its own chain. Tasks take turns, two at a
 * time, and a task that outlasts its turn goes on beside the others. So any number of chains share a few threads, and only
 * a slow node occupies a thread by itself. Thread-safe.
 */
public final class ChainTasks {
    private static final int AT_ONCE = 2;
    private static final long TURN_MILLIS = 50;
    private static final long BUSY_TURN_MILLIS = 250;
    private static final long IDLE_SECONDS = 10;
    private static final Logger LOG = LoggerFactory.getLogger(ChainTasks.class);

    private final String name;
    private final Executor threads;
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int turns;
    private volatile boolean busy;

    /**
     * @param name what failed, for the log
     * @param threads must not make one task wait for another
     */
    public ChainTasks(String name, Executor threads) {
        this.name = name;
        this.threads = threads;
    }

    /** Threads that start when they are needed and end by themselves, so that there is nothing to close. */
    public static Executor threads(String name) {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                DaemonThreads.named(name));
    }

    /** Queues a task, unless the chain's last one has not ended. Returns at once. */
    public void start(String chainId, ChainTask task) {
        if (running.add(chainId)) {
            queue(chainId, releasing(chainId, task));
        }
    }

    /** Queues a task whatever else runs for the chain. */
    void queue(String chainId, ChainTask task) {
        Runnable run = () -> run(chainId, task);
        if (getsTurn(run)) {
            begin(run);
        }
    }

    /** As {@link #start} on the caller's thread, for a task that calls no node. */
    void runHere(String chainId, ChainTask task) {
        if (running.add(chainId)) {
            run(chainId, releasing(chainId, task));
        }
    }

    private ChainTask releasing(String chainId, ChainTask task) {
        return () -> {
            try {
                task.run();
            } finally {
                running.remove(chainId);
            }
        };
    }

    /** In a busy process every node seems slow, and more threads would take time from the votes. */
    void setBusy(boolean now) {
        busy = now;
    }

    boolean isRunning(String chainId) {
        return running.contains(chainId);
    }

    private synchronized boolean getsTurn(Runnable task) {
        if (turns == AT_ONCE) {
            waiting.add(task);
            return false;
        }
        turns++;
        return true;
    }

    private synchronized Optional<Runnable> passTurn() {
        turns -= waiting.isEmpty() ? 1 : 0;
        return Optional.ofNullable(waiting.poll());
    }

    private void begin(Runnable task) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<Void> unused = turn.thenRun(() -> passTurn().ifPresent(this::begin));
        try {
            threads.execute(() -> {
                CompletableFuture<Boolean> limited =
                        turn.completeOnTimeout(false, busy ? BUSY_TURN_MILLIS : TURN_MILLIS, TimeUnit.MILLISECONDS);
                task.run();
                limited.complete(true);
            });
        } catch (RejectedExecutionException closing) {
            LOG.debug("{} does not run: the member is stopping", name);
        }
    }

    private void run(String chainId, ChainTask task) {
        try {
            task.run();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException defect) {
            LOG.error("chain {}: {} failed; it will run again", chainId, name, defect);
        }
    }
}
