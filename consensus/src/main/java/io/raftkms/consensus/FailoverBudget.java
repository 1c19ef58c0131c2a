package io.raftkms.consensus;

import io.raftkms.consensus.MemberSettings.Timeouts;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// The waits and time limits of a failover. The constants follow from the validator node's deadline, and the methods
/// from the election timeouts. `FailoverBudgetTest` adds them up for each profile.
///
/// What a request waits for after one fault. With every profile, the sum is less than [#HOLD]:
///
/// | fault                     | until it is noticed                              | then        |
/// |---------------------------|--------------------------------------------------|-------------|
/// | the leader's process ends | [#afterDisconnect]                               | an election |
/// | the leader falls silent   | one or two election timeouts                     | an election |
/// | the leader's disk hangs   | [#DISK_STALL], and one or two election timeouts  | an election |
/// | the leader's key fails    | [#KEY_FAILURE], and [#KEY_PROOF] on a new leader | a handover  |
///
/// Waits that grow with repeated failures may exceed the hold, because haste has not helped by then. The node then asks
/// again. `ElectionBackoff` and `LeadershipPolicy` limit these waits.
@NullMarked
public record FailoverBudget(Timeouts timeouts) {
    /** How long an unmodified validator node waits for an answer. */
    public static final Duration NODE_DEADLINE = Duration.ofSeconds(5);

    /** How long a request is held without an answer. The rest of the node's deadline is for its retry. */
    public static final Duration HOLD = NODE_DEADLINE.minusSeconds(1);

    /** How long a link that shuts down waits for an outstanding request. */
    public static final Duration DRAIN = HOLD.plus(NODE_DEADLINE).dividedBy(2);

    /** How long a leader waits for its own disk before it gives up leadership. */
    public static final Duration DISK_STALL = HOLD.dividedBy(4);

    /** How long a key may fail before it counts as unusable. */
    public static final Duration KEY_FAILURE = HOLD.dividedBy(4);

    /** The time limit for the self-test of a key. */
    public static final Duration KEY_SELF_TEST = KEY_FAILURE.multipliedBy(9).dividedBy(10);

    /** How often a member with an unusable key tests it, and looks for a successor. */
    public static final Duration KEY_CHECK = KEY_FAILURE.dividedBy(2);

    /** How long a new leader keeps an unusable key the first time: long enough for one self-test. */
    public static final Duration KEY_PROOF = KEY_CHECK.plus(KEY_FAILURE);

    /** How long a leader waits for the other members when it looks for a successor. */
    public static final Duration SUCCESSOR_ANSWER = HOLD.dividedBy(4);

    /** The time limit for a handover with all its attempts. Nothing is signed in the meantime. */
    public static final Duration HANDOVER = HOLD.minus(SUCCESSOR_ANSWER);

    /** The longest time that a relay waits for one member before it also asks the next. */
    public static final Duration RELAY_PATIENCE = HOLD.dividedBy(10);

    /** The pause before a relay repeats a request to a member that gave no answer. */
    public static final Duration RELAY_RETRY = RELAY_PATIENCE.dividedBy(4);

    /** A leadership that has lasted this long is stable. */
    public static final Duration SETTLED = NODE_DEADLINE.multipliedBy(2);

    /** A member whose Raft has run for this long is warm: it has opened its connections, and compiled its code. */
    public static final Duration WARM = SETTLED.multipliedBy(6);

    /** However near the members are, a cold JVM or a busy disk can need this long for one call. */
    private static final Duration SLOW_CALL = Duration.ofSeconds(1);

    /** Likewise for an election with its first commit. */
    private static final Duration SLOW_ELECTION = Duration.ofMillis(1500);

    /** The interval of the leader's heartbeats, which Ratis chooses. */
    public Duration heartbeat() {
        return timeouts.min().dividedBy(2);
    }

    /**
     * How long a follower waits before it stands for election after its leader has closed the connection. The followers
     * spread evenly over the range of the election timeout, so that they do not split the Raft vote.
     *
     * @param rank this follower's place among the followers, from 0
     * @param electionMax the upper bound of the election timeout that is in effect
     */
    public Duration afterDisconnect(int rank, int followers, Duration electionMax) {
        Duration range = electionMax.minus(timeouts.min());
        Duration margin = disconnectMargin();
        Duration step = range.minus(margin).dividedBy(Math.max(1, followers - 1));
        return timeouts.min().plus(margin).plus(step.multipliedBy(rank));
    }

    /** The part of that wait that lets all followers see the disconnect, and finish their last append. */
    public Duration disconnectMargin() {
        return timeouts.max().minus(timeouts.min()).dividedBy(20);
    }

    /** After this time without a leader, a member ends its held requests, and its links release the nodes. */
    public Duration leaderless() {
        return longer(timeouts.max().multipliedBy(3), SLOW_ELECTION);
    }

    /** The upper bound of the election timeout while a member has just started, or has long had no leader. */
    public Duration patientElection() {
        return leaderless();
    }

    /** A member whose process often pauses for this long is starved of processor time. */
    public Duration starvedPause() {
        return timeouts.min().dividedBy(3);
    }

    /** The upper bound of the election timeout on a starved member. Two timeouts still fit into {@link #leaderless}. */
    public Duration starvedElection() {
        return leaderless().dividedBy(2);
    }

    /**
     * How long a new leader stays without answers from a majority; {@code ElectionBackoff} says when. Its first append
     * runs cold code, and while the last leader restarts, the majority may depend on one cold follower. The followers'
     * timeouts do not change.
     */
    public Duration newLeaderPatience() {
        return appendAnswer(timeouts.max());
    }

    /** The upper bound of the election timeout after many failed elections. */
    public Duration longestBackoff() {
        return longer(timeouts.max(), NODE_DEADLINE);
    }

    /** The deadline of a request for a Raft vote. It never ends before the candidate stops waiting. */
    public Duration voteCall() {
        return longer(longestBackoff(), patientElection());
    }

    /**
     * A leader steps down after a pause of its process that exceeds every election timeout. After a shorter pause, it
     * stays if its followers have waited for it.
     */
    public Duration longestPause() {
        return voteCall();
    }

    /**
     * A follower whose timer is this late was paused itself, and does not blame the leader. The limit does not grow with the
     * election timeout, because a low limit can only postpone an election.
     */
    public Duration lateTimer() {
        return timeouts.max();
    }

    /** How long a leader that has lost its majority does not stand for election. */
    public Duration afterStepDown() {
        return timeouts.max();
    }

    /** How long a leader waits for the acknowledgement of an append, given the election timeout that is in effect. */
    public static Duration appendAnswer(Duration electionMax) {
        return longer(electionMax, SLOW_CALL);
    }

    /** How long a connection may ignore a probe, given the election timeout that is in effect. */
    public static Duration probeAnswer(Duration electionMax) {
        return appendAnswer(electionMax).multipliedBy(2);
    }

    /** The time limit for one successor to take over. A member that is silent for longer counts as down. */
    public Duration takeOver() {
        return timeouts.max().multipliedBy(2);
    }

    /** How long the cluster must be without a leader before a witness stands for election. */
    public Duration witnessStands() {
        return leaderless().dividedBy(2);
    }

    /** Likewise for a member that should not lead. If possible, this leaves one election timeout of the hold. */
    public Duration unfitStands() {
        return longer(leaderless(), shorter(leaderless().multipliedBy(2), HOLD.minus(timeouts.max())));
    }

    /** Likewise for both before the first leader since their start, when better members may still be starting. */
    public Duration unfitStandsAtStart() {
        return leaderless().multipliedBy(6);
    }

    /** How long a member that has just started gives its candidate to commit an entry. */
    public Duration voteGrace() {
        return unfitStands();
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
