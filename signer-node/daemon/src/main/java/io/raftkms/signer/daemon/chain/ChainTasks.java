package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.signer.marks.rpc.Turns;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs at most one task for each chain, so that a node that hangs delays only its own chain. Two tasks run at a
 * time, and up to twelve if nodes are slow. Only a task that seems to hang gets a thread beyond these. Thread-safe.
 */
public final class ChainTasks {
    static final int MOST_SLOW = 12;
    static final Duration HANGS = Duration.ofSeconds(2);

    private static final int AT_ONCE = 2;
    private static final Duration TURN = Duration.ofMillis(50);
    private static final Duration BUSY_TURN = Duration.ofMillis(250);
    private static final long IDLE_SECONDS = 10;
    private static final Logger LOG = LoggerFactory.getLogger(ChainTasks.class);

    private final RepeatedFailures defects = new RepeatedFailures();
    private final String name;
    private final Executor threads;
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private volatile boolean busy;

    /**
     * @param name what failed, for the log
     * @param threads must not make one task wait for another
     */
    public ChainTasks(String name, Executor threads) {
        this.name = name;
        Executor quick = new Turns(AT_ONCE, () -> busy ? BUSY_TURN : TURN, threads);
        this.threads = new Turns(MOST_SLOW, () -> HANGS, quick);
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
        threads.execute(() -> run(chainId, task));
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

    private void run(String chainId, ChainTask task) {
        try {
            task.run();
            defects.end(chainId);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException defect) {
            if (defects.isNew(chainId, defect.toString())) {
                LOG.error("chain {}: {} failed; it will run again", chainId, name, defect);
            }
        }
    }
}
