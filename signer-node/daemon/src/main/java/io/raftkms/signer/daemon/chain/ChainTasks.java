package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.DaemonThreads;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs at most one task for each chain, so that a node that hangs delays only its own chain. The tasks of a round start one
 * after another, each as soon as the one before it has ended or has had its part of half a second. So fast nodes share a
 * few threads, and only a slow node occupies a thread by itself.
 */
public final class ChainTasks {
    private static final Duration ROUND = Duration.ofMillis(500);
    private static final long IDLE_SECONDS = 10;
    private static final Logger LOG = LoggerFactory.getLogger(ChainTasks.class);

    private final String name;
    private final Executor threads;
    private final Set<String> running = ConcurrentHashMap.newKeySet();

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

    /** Starts the task of each chain whose last task has ended. Returns within about half a second. */
    public void start(Map<String, ChainTask> byChain) {
        try {
            for (Map.Entry<String, ChainTask> one : byChain.entrySet()) {
                CountDownLatch ended = start(one.getKey(), one.getValue(), threads);
                if (!ended.await(ROUND.toNanos() / byChain.size(), TimeUnit.NANOSECONDS)) {
                    LOG.trace("chain {}: {} continues in parallel with the other chains", one.getKey(), name);
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isRunning(String chainId) {
        return running.contains(chainId);
    }

    /** As {@link #start} on the caller's thread, for tasks that call no node. */
    void runHere(Map<String, ChainTask> byChain) {
        byChain.forEach((chainId, task) -> start(chainId, task, Runnable::run));
    }

    private CountDownLatch start(String chainId, ChainTask task, Executor executor) {
        if (!running.add(chainId)) {
            return new CountDownLatch(0);
        }
        CountDownLatch ended = new CountDownLatch(1);
        executor.execute(() -> {
            try {
                task.run();
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException defect) {
                LOG.error("chain {}: {} failed; it will run again", chainId, name, defect);
            } finally {
                running.remove(chainId);
                ended.countDown();
            }
        });
        return ended;
    }
}
