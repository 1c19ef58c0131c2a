package io.raftkms.consensus;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates threads that do not keep the process alive, and that hide no {@link Error}. A future or a library would
 * swallow the error of a thread that cannot start, or of a timer's task, and some work would then never happen. So these
 * errors go to the handler for uncaught exceptions, which terminates a member or relay.
 */
public final class DaemonThreads {
    private DaemonThreads() {}

    public static Thread start(String name, Runnable task) {
        Thread thread = new Daemon(task, name);
        thread.start();
        return thread;
    }

    /** Creates threads named {@code name-1}, {@code name-2} and so on. */
    public static ThreadFactory named(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> new Daemon(task, name + "-" + count.incrementAndGet());
    }

    /** An executor with this many threads, which start when they are first needed. */
    public static ExecutorService pool(String name, int threads) {
        return Executors.newFixedThreadPool(threads, named(name));
    }

    /** Creates a timer with a single thread. With two threads, every task on one thread would also wake the other. */
    public static ScheduledExecutorService timer(String name) {
        return timer(name, 1);
    }

    public static ScheduledThreadPoolExecutor timer(String name, int threads) {
        return new ScheduledThreadPoolExecutor(threads, named(name)) {
            @Override
            protected void afterExecute(Runnable task, Throwable thrown) {
                if (task instanceof Future<?> result && result.isDone() && !result.isCancelled()) {
                    reportErrorOf(result);
                }
            }
        };
    }

    /** Runs a task on the calling thread, where a library or a future would swallow an error. */
    public static void runHere(Runnable task) {
        try {
            task.run();
        } catch (Error error) {
            report(Thread.currentThread(), error);
            throw error;
        }
    }

    private static void reportErrorOf(Future<?> done) {
        try {
            done.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof Error error) {
                report(Thread.currentThread(), error);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Treats a failure as uncaught, because no caller could repair its effect. Returns only in commands and tests. */
    public static void report(Thread thread, Throwable failure) {
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        if (handler != null) {
            handler.uncaughtException(thread, failure);
        }
    }

    private static final class Daemon extends Thread {
        Daemon(Runnable task, String name) {
            super(task, name);
            setDaemon(true);
        }

        @Override
        public synchronized void start() {
            try {
                super.start();
            } catch (OutOfMemoryError noThread) {
                report(this, noThread);
                throw noThread;
            }
        }
    }
}
