package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.signing.link.LeaderWatch;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells links whether there is a leader, and when their keys may be shown. No event reports the loss of a leader, only
 * the time since it was last heard. So this class also checks at regular intervals. For the metrics, it counts the
 * leaderships that it sees, and adds up the time without a live leader.
 */
final class ClusterLeaderWatch implements LeaderWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLeaderWatch.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final long NO_TERM = -1;
    private static final double NANOS_PER_SECOND = 1e9;

    /** What links were told last. */
    private record Seen(boolean heard, boolean leading, Set<LinkId> shown) {}

    /** One leadership: a member that is elected again begins another one. */
    private record LeaderTerm(MemberId leader, long term) {}

    private final ClusterMember member;
    private final Duration leaderless;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private final Supplier<Set<LinkId>> shown;
    private final LongSupplier nanoTime;
    private volatile boolean everHeard;
    private volatile long readyTerm = NO_TERM;
    private Seen last = new Seen(false, false, Set.of());
    private Optional<LeaderTerm> reign = Optional.empty();
    private long leaderChanges;
    private long lookedNanos;
    private long leaderlessNanos;

    /**
     * @param leaderless once no leader was heard for this long, links react
     * @param shown links whose key may be shown; this changes as the ledger becomes known
     */
    ClusterLeaderWatch(
            ClusterMember member,
            Duration leaderless,
            Supplier<Set<LinkId>> shown,
            LongSupplier nanoTime,
            ScheduledExecutorService scheduler) {
        this.member = member;
        this.leaderless = leaderless;
        this.shown = shown;
        this.nanoTime = nanoTime;
        this.lookedNanos = nanoTime.getAsLong();
        PeriodicCheck.start(scheduler, CHECK_INTERVAL, "the check for a leader", this::check);
        member.onLeadership(now -> {
            count(now);
            check();
        });
        count(member.leadership());
    }

    synchronized long leaderChanges() {
        return leaderChanges;
    }

    synchronized double leaderlessSeconds() {
        return leaderlessNanos / NANOS_PER_SECOND;
    }

    private synchronized void count(Leadership now) {
        Optional<LeaderTerm> seen = now.leader().map(leader -> new LeaderTerm(leader, now.term()));
        if (seen.isPresent() && !seen.equals(reign)) {
            leaderChanges++;
            reign = seen;
        }
    }

    /**
     * Whether a leader was heard within the leaderless limit. During an election nobody leads, but links stay
     * connected: the limit exists for this purpose.
     */
    @Override
    public boolean leaderHeard() {
        return everHeard() && member.sinceLeaderHeard().compareTo(leaderless) < 0;
    }

    /** Before the first leader, the time since a leader was heard only counts from the start of the process. */
    private boolean everHeard() {
        if (!everHeard && member.leadership().leader().isPresent()) {
            everHeard = true;
        }
        return everHeard;
    }

    /**
     * A leader that hands over no longer accepts commands, but it leads until another member does. Its links stay
     * connected until then: requests that arrive in the meantime are answered as soon as the other member leads.
     */
    @Override
    public boolean leading() {
        Leadership leadership = member.leadership();
        if (leadership.role() != RaftRole.LEADER) {
            return false;
        }
        if (leadership.ready()) {
            readyTerm = leadership.term();
        }
        return leadership.term() == readyTerm;
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Catches the exceptions of listeners. Otherwise the other listeners would not be called, and the next check would
     * not tell them again.
     */
    private void check() {
        if (!changed()) {
            return;
        }
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (RuntimeException failed) {
                LOG.warn("cannot notify a link of a leadership change", failed);
            }
        }
    }

    private synchronized boolean changed() {
        Seen now = new Seen(leaderHeard(), leading(), shown.get());
        long nowNanos = nanoTime.getAsLong();
        if (!now.heard() || member.leadership().leader().isEmpty()) {
            leaderlessNanos += nowNanos - lookedNanos;
        }
        lookedNanos = nowNanos;
        boolean changed = !now.equals(last);
        last = now;
        return changed;
    }
}
