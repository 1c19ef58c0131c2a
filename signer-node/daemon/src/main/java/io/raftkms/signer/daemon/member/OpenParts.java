package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.DaemonThreads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a member has opened, in order. Closing it closes the newest part first, and goes on after a failure. */
final class OpenParts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenParts.class);

    private final Deque<AutoCloseable> newestFirst = new ArrayDeque<>();

    <T extends AutoCloseable> T add(T part) {
        newestFirst.push(part);
        return part;
    }

    void onClose(AutoCloseable action) {
        newestFirst.push(action);
    }

    <T extends ExecutorService> T addThreads(T executor) {
        onClose(executor::shutdownNow);
        return executor;
    }

    /** One thread, since each task of the first would wake a second one; no task on it may take long. */
    ScheduledExecutorService addScheduler(String name) {
        return addThreads(DaemonThreads.timer(name));
    }

    @Override
    public void close() {
        while (!newestFirst.isEmpty()) {
            try {
                newestFirst.pop().close();
            } catch (Exception e) {
                LOG.warn("while stopping: {}", e.getMessage());
            }
        }
    }
}
