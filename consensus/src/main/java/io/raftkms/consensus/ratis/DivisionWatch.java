package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.message.MessageCode;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Checks that Raft still works on this member and terminates the process if it does not. After an error Ratis closes
 * the Raft group but leaves the process running. It does not report a log writer that died of an error. An election
 * that fails, for example because the Raft vote could not be written, leaves a candidate that never does anything
 * again. Finally, a listener may have started in the wrong role. In all these cases the member would keep answering
 * that it cannot sign.
 */
public final class DivisionWatch implements Runnable {
    /**
     * The time limit for an fsync of the log. It is far longer than any disk that is fast enough for signing would
     * need.
     */
    private static final Duration WRITER_HANGS = Duration.ofSeconds(30);

    /**
     * The time limit for the leader's fsync when followers that form a majority already hold the entries.
     * {@link StalledLeader} gives up much earlier, unless the other disks are slow too.
     */
    private static final Duration LEADER_HANGS = Duration.ofSeconds(8);

    /** How long a candidate may be without an election that is starting or running. After that, it has failed. */
    private static final Duration ELECTION_MISSING = Duration.ofSeconds(3);

    /** The time limit for starting an election, which can include an fsync of the Raft vote. */
    private static final Duration ELECTION_START_HANGS = WRITER_HANGS;

    /** Looking for a starting election pauses all threads, so an ordinary start must not cause that check. */
    private static final Duration START_CHECKED_AFTER = Duration.ofSeconds(1);

    /** The most time that one check counts toward a limit. If the process was suspended, one check proves little. */
    private static final Duration LONGEST_STEP = Duration.ofSeconds(1);

    /** How long a group that is closing may take to report a more precise fault; see {@link GroupRecord#closing}. */
    private static final Duration CLOSING_REPORTS_WITHIN = Duration.ofSeconds(3);

    private final RaftServer server;
    private final RaftServer.Division division;
    private final DurableLog durable;
    private final BooleanSupplier electionRuns;
    private final BooleanSupplier othersAreAhead;
    private final Consumer<String> closed;
    private final FailStop failStop;
    private final LongSupplier nanoTime;
    private long forcedIndex = -1;
    private long forcedSince;
    private long checkedAt;
    private long nanosWithoutElection;
    private long nanosWithoutStart;
    private long nanosClosing;
    private boolean halted;

    /**
     * @param othersAreAhead whether this member is the leader, and followers that form a majority hold entries that it
     *     has not fsynced yet
     */
    public DivisionWatch(
            RaftServer server,
            RaftServer.Division division,
            DurableLog durable,
            BooleanSupplier electionRuns,
            BooleanSupplier othersAreAhead,
            Consumer<String> closed,
            FailStop failStop,
            LongSupplier nanoTime) {
        this.server = server;
        this.division = division;
        this.durable = durable;
        this.electionRuns = electionRuns;
        this.othersAreAhead = othersAreAhead;
        this.closed = closed;
        this.failStop = failStop;
        this.nanoTime = nanoTime;
        this.forcedSince = nanoTime.getAsLong();
        this.checkedAt = forcedSince;
    }

    @Override
    public void run() {
        if (halted) {
            return;
        }
        LifeCycle.State group = division.getInfo().getLifeCycleState();
        if (group == LifeCycle.State.CLOSING && mayStillReport()) {
            return;
        }
        if (isOver(group) || isOver(server.getLifeCycleState())) {
            halted = true;
            closed.accept("Ratis closed the group; its state is " + group);
        } else if (group == LifeCycle.State.RUNNING && !division.getRaftLog().isOpened()) {
            halt(MessageCode.RAFT_CLOSED, "Ratis closed the log");
        } else if (electionIsMissing()) {
            halt(MessageCode.RAFT_WORKER_DEAD, "This member is a candidate, but no election is running");
        } else if (listensAsFollower()) {
            halt(
                    MessageCode.RAFT_START_FAILED,
                    "This member became a listener after Raft had started. Restart the member to apply "
                            + "the new role");
        } else if (writerHangs(LEADER_HANGS)) {
            Duration limit = othersAreAhead.getAsBoolean() ? LEADER_HANGS : WRITER_HANGS;
            if (writerHangs(limit)) {
                halt(
                        MessageCode.RAFT_WORKER_DEAD,
                        "No fsync of the Raft log has completed for " + limit.toSeconds() + " s");
            }
        }
    }

    private static boolean isOver(LifeCycle.State state) {
        return state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
    }

    private boolean mayStillReport() {
        nanosClosing += nanosSinceLastCheck();
        return nanosClosing <= CLOSING_REPORTS_WITHIN.toNanos();
    }

    private long nanosSinceLastCheck() {
        long now = nanoTime.getAsLong();
        long step = Math.min(now - checkedAt, LONGEST_STEP.toNanos());
        checkedAt = now;
        return step;
    }

    private boolean electionIsMissing() {
        long step = nanosSinceLastCheck();
        if (!division.getInfo().isCandidate() || electionRuns.getAsBoolean()) {
            nanosWithoutElection = 0;
            nanosWithoutStart = 0;
            return false;
        }
        nanosWithoutElection += step;
        nanosWithoutStart += step;
        if (nanosWithoutStart > START_CHECKED_AFTER.toNanos() && MemberThreads.isElectionStarting()) {
            nanosWithoutStart = 0;
        }
        return nanosWithoutStart > ELECTION_MISSING.toNanos() || nanosWithoutElection > ELECTION_START_HANGS.toNanos();
    }

    /**
     * True if this member runs as a follower although its log says that it is a listener. Ratis sets the role at
     * startup from the member's log. If a listener was stopped before it received the entry that added it, it starts as
     * a follower without membership; it then neither follows the leader nor becomes a listener later.
     */
    private boolean listensAsFollower() {
        RaftConfiguration group = division.getRaftConf();
        return division.getInfo().isFollower()
                && group.getPeer(division.getId(), RaftPeerRole.LISTENER) != null
                && durable.index() >= group.getLogEntryIndex();
    }

    private boolean writerHangs(Duration limit) {
        long now = nanoTime.getAsLong();
        long forced = durable.index();
        boolean pending = division.getRaftLog().getNextIndex() - 1 > forced;
        if (forced != forcedIndex || !pending) {
            forcedIndex = forced;
            forcedSince = now;
        }
        return now - forcedSince > limit.toNanos();
    }

    private void halt(MessageCode fault, String detail) {
        halted = true;
        failStop.halt(fault, detail, null);
    }
}
