package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.daemon.status.Successors;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the reasons against this member as leader, and decides whether it stands for election. The reasons are
/// preferences: a cluster that could sign must not be silent because of them.
///
/// Does this member stand for election? The first row that matches decides:
///
/// | if                                                       | stands                                          |
/// |----------------------------------------------------------|-------------------------------------------------|
/// | nothing speaks against it                                | yes                                             |
/// | it can create no files, so it could not record its vote  | no                                              |
/// | no leader was heard for [FailoverBudget#unfitStands]     | yes: no better member was elected, for example  |
/// |   ([FailoverBudget#unfitStandsAtStart] before the first  |   because this one alone has the newest entries |
/// |   leader since the start)                                |                                                 |
/// | the leader signs with fewer of the enrolled keys, and no | yes: the leader transfers leadership to it      |
/// |   member against which nothing speaks signs with as many |                                                 |
/// | otherwise                                                | no                                              |
///
/// This only concerns who asks for votes. Who gets them is decided by the logs, and a member whose files fail the
/// start checks never gets as far as Raft. [LeadershipPolicy] says what a member does that leads against a reason.
///
/// Nothing is signed while a witness alone has the newest entries. So it hurries: after the first leader it stands when
/// none was heard for [FailoverBudget#witnessStands].
public final class Candidacy {

    /** Other members are asked at every fourth look. */
    private static final int CHECKS_PER_QUESTION = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

    private final ClusterMember member;
    private final Successors successors;
    private final FailoverBudget budget;
    private final LongSupplier nanoTime;
    private final CompletableFuture<Void> firstLeader;
    private final Set<LeaderObstacle> against = EnumSet.noneOf(LeaderObstacle.class);

    private boolean stands = true;
    private boolean needed;
    private long raftSinceNanos;
    private int checks;
    private volatile String whyLeader;

    public Candidacy(ClusterMember member, Successors successors, FailoverBudget budget, LongSupplier nanoTime) {
        this.member = member;
        this.successors = successors;
        this.budget = budget;
        this.nanoTime = nanoTime;
        this.firstLeader = member.firstLeaderCommit();
        this.raftSinceNanos = nanoTime.getAsLong();
    }

    synchronized Set<LeaderObstacle> against() {
        return EnumSet.copyOf(against);
    }

    public synchronized boolean hasReason(LeaderObstacle reason) {
        return against.contains(reason);
    }

    public synchronized boolean hasNoReason() {
        return against.isEmpty();
    }

    /** Why this member leads although something speaks against it; empty if it does not. */
    public Optional<String> leadsDespite() {
        return Optional.ofNullable(whyLeader);
    }

    /**
     * Says whether a reason applies from now on. This takes effect at the next election; a present leader stays leader
     * until another member can take over.
     */
    public synchronized void setReason(LeaderObstacle reason, boolean holds) {
        if (holds ? against.add(reason) : against.remove(reason)) {
            decide();
        }
    }

    synchronized Duration sinceRaftStarted() {
        return Duration.ofNanos(nanoTime.getAsLong() - raftSinceNanos);
    }

    /** Whether it is time for a member to stand that should not lead. */
    synchronized boolean isLeaderless() {
        // Before Raft runs, nobody could have been elected.
        Duration runs = sinceRaftStarted();
        Duration limit = firstLeader.isDone() ? budget.unfitStands() : budget.unfitStandsAtStart();
        if (against.contains(LeaderObstacle.WITNESS) && firstLeader.isDone()) {
            limit = budget.witnessStands();
        }
        return runs.compareTo(limit) >= 0 && member.sinceLeaderHeard().compareTo(limit) >= 0;
    }

    /** Called at each tick of {@link LeadershipLoop}. */
    void check() {
        Leadership leadership = member.leadership();
        boolean ask;
        synchronized (this) {
            if (leadership.role() == RaftRole.STARTING) {
                raftSinceNanos = nanoTime.getAsLong();
            }
            if (against.isEmpty() || leadership.role() != RaftRole.LEADER) {
                whyLeader = null;
            }
            decide();
            ask = !against.isEmpty() && leadership.leader().isPresent() && checks++ % CHECKS_PER_QUESTION == 0;
        }
        if (ask && leadership.role() != RaftRole.LEADER && !hasReason(LeaderObstacle.WITNESS)) {
            successors.leaderLacksKeysOfThisMember().thenAccept(this::isNeeded);
        }
    }

    private synchronized void isNeeded(boolean now) {
        needed = now;
        decide();
    }

    private void decide() {
        boolean now = against.isEmpty() || !against.contains(LeaderObstacle.NO_FILES) && (isLeaderless() || needed);
        if (now != stands) {
            stands = now;
            member.standForElection(now);
            if (against.isEmpty()) {
                LOG.info("this member stands for election");
            } else if (now) {
                LOG.warn(
                        "this member stands for election although {}: {}",
                        reasons(),
                        needed ? "the leader can sign with fewer keys" : "no other member leads");
            } else {
                LOG.info("this member does not stand for election: {}", reasons());
            }
        }
    }

    /** @param successor who could take over, by the last answers of the other members */
    synchronized void explainLeading(Optional<MemberId> successor) {
        if (against.isEmpty() || member.leadership().role() != RaftRole.LEADER) {
            return;
        }
        String why = "it was elected although " + reasons() + "; "
                + successor
                        .map(better -> better.name() + " takes over as soon as it is up to date")
                        .orElse("every other member is unreachable, cannot lead, or can sign with fewer keys");
        if (!why.equals(whyLeader)) {
            whyLeader = why;
            LOG.warn("this member leads: {}", why);
        }
    }

    private String reasons() {
        return against.stream().map(reason -> reason.text).collect(Collectors.joining(", and "));
    }
}
