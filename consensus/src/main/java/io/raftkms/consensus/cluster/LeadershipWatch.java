package io.raftkms.consensus.cluster;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies listeners of every change of leadership, in order, on one thread. Ratis announces a new leader but not the
 * loss of one, and it does so while holding locks. Its announcements therefore only trigger a new check here, and
 * {@link #run} must also be called regularly.
 */
final class LeadershipWatch implements Runnable, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipWatch.class);

    private final Supplier<Leadership> now;
    private final List<Consumer<Leadership>> listeners = new CopyOnWriteArrayList<>();
    private final ExecutorService thread;
    private volatile Leadership last;

    LeadershipWatch(String name, Supplier<Leadership> now) {
        this.now = now;
        this.thread = Executors.newSingleThreadExecutor(DaemonThreads.named(name));
    }

    void onLeadership(Consumer<Leadership> listener) {
        listeners.add(listener);
    }

    /** Wakes the listener thread only if leadership has changed. */
    @Override
    public void run() {
        if (!now.get().equals(last)) {
            checkSoon();
        }
    }

    /** Schedules a check. Returns immediately, so callers may hold locks. */
    void checkSoon() {
        try {
            thread.execute(this::check);
        } catch (RejectedExecutionException _) {
            LOG.debug("Leadership changed while closing");
        }
    }

    /**
     * Logs a new leader or the loss of one. Unsuccessful elections and the shutdown of Raft are logged only at debug
     * level.
     */
    private static void announce(Optional<Leadership> before, Leadership now) {
        Optional<MemberId> leaderBefore = before.flatMap(Leadership::leader);
        if (now.role() == RaftRole.LEADER && !now.ready()) {
            LOG.debug("{}", now);
        } else if (now.leader().isPresent()) {
            LOG.info("{}", now);
        } else if (leaderBefore.isPresent() && now.role() != RaftRole.STARTING) {
            LOG.warn("{}", now);
        } else {
            LOG.debug("{}", now);
        }
    }

    private void check() {
        Leadership current = now.get();
        if (current.equals(last)) {
            return;
        }
        announce(Optional.ofNullable(last), current);
        last = current;
        for (Consumer<Leadership> listener : listeners) {
            try {
                listener.accept(current);
            } catch (RuntimeException e) {
                LOG.error("a leadership observer failed while handling this change: {}", current, e);
            }
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
