package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.SweptCluster.PARTNER;
import static io.raftkms.consensus.cluster.SweptCluster.THIRD;
import static io.raftkms.consensus.cluster.SweptCluster.VICTIM;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.cluster.SweptCluster.Run;
import io.raftkms.consensus.cluster.SweptCluster.State;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import java.io.IOException;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.NullMarked;

/** The events through which {@link DiskSweep} steps. The third member is down, so every commit needs the victim. */
@NullMarked
enum SweptEvent {
    /** The victim is elected. A new term also rolls the segment. */
    CANDIDACY(VICTIM, false, "write current/raft-meta.tmp", "rename current/log_N-N"),
    /** The victim votes for its partner. */
    VOTE(PARTNER, false, "write current/raft-meta.tmp", "rename current/log_N-N"),
    /** The victim leads, fills segments, writes a snapshot, deletes an old one, and purges its log. */
    SNAPSHOT(VICTIM, true, "rename current/raft-meta.conf.forced", "unlink current/log_N-N"),
    /** The victim needs entries that its partner has purged. */
    INSTALLATION(PARTNER, true, "write current/.new-snapshot-installation", "unlink current/log_N-N"),
    /** The victim was deposed with several segments of uncommitted entries. */
    TRUNCATION(PARTNER, false, "write current/.new-log-truncation", "truncate current/log_N-N"),
    /** The victim's uncommitted entries reach beyond the snapshot that it receives. */
    INSTALLATION_OVER_CONFLICT(PARTNER, true, "write current/.new-log-truncation", "rename sm/snapshot.N_N"),
    /** The victim starts with a torn write at the end of its log, and drops it. */
    REPAIR(PARTNER, false, "write current/.new-torn-entry-N-start-N", "rename current/log_inprogress_N");

    private static final int SNAPSHOT_EVERY = 8;

    /** The call with which the event's points begin. Other events cover the calls before it. */
    final String firstCall;
    /** A call that proves that the event has happened. */
    final String typicalCall;

    /** The first leader. */
    final String candidate;

    private final boolean snapshots;

    SweptEvent(String candidate, boolean snapshots, String firstCall, String typicalCall) {
        this.candidate = candidate;
        this.snapshots = snapshots;
        this.firstCall = firstCall;
        this.typicalCall = typicalCall;
    }

    /**
     * Whether this event fails and delays a call. It leaves out what another event covers, and repetitions: a second
     * election, or more than the first entries of a segment.
     *
     * @param number how often the call has occurred in this event
     */
    boolean covers(String call, int number) {
        boolean vote = call.matches(".*raft-meta(\\.tmp|\\.forced)?");
        boolean membership = call.contains("raft-meta.conf");
        boolean appends = call.matches("(write|fsync) current/log_inprogress_N");
        // Ratis writes one membership with several calls.
        int once = call.equals("write current/raft-meta.conf.tmp") ? 2 : 1;
        boolean repeated = vote || membership || call.endsWith("watermark") ? number > once : appends && number > 3;
        return !repeated
                && switch (this) {
                    case CANDIDACY -> true;
                    case VOTE -> !membership;
                    case SNAPSHOT, TRUNCATION -> !vote && !membership && !appends;
                    case INSTALLATION -> !vote;
                    // A failed call ends the start, and leaves what a kill leaves.
                    case REPAIR -> false;
                    case INSTALLATION_OVER_CONFLICT ->
                        call.contains("current/log") && !appends || call.startsWith("rename sm");
                };
    }

    /** Whether this event stalls a call. It also stalls the first fsyncs of new entries, which follow its other calls. */
    boolean stalls(String call, int number) {
        boolean appends = call.equals("fsync current/log_inprogress_N") && number <= 2 && this != REPAIR;
        return appends || (call.startsWith("fsync ") && covers(call, number));
    }

    /** A segment has about five entries. */
    RatisTuning tuning() {
        return new RatisTuning(SizeInBytes.ONE_KB, SizeInBytes.ONE_KB, snapshots ? SNAPSHOT_EVERY : 10_000, 1, 0, true);
    }

    /** Creates the state from which the event follows. */
    State prepare(SweptCluster cluster, State formed) throws IOException, MemberFaultException {
        State state;
        try (Run run = cluster.restore(formed, tuning(), VICTIM, PARTNER, THIRD)) {
            run.start(VICTIM);
            run.commitVotes(this == SNAPSHOT || this == INSTALLATION ? 3 * SNAPSHOT_EVERY + 2 : 1);
            state = switch (this) {
                case TRUNCATION -> withUncommitted(run, 12);
                case INSTALLATION_OVER_CONFLICT -> withUncommitted(run, 3 * SNAPSHOT_EVERY);
                case REPAIR -> withTornWrite(run.state());
                default -> run.state();
            };
        }
        if (this == CANDIDACY || this == VOTE || this == SNAPSHOT || this == REPAIR) {
            return state;
        }
        try (Run run = cluster.restore(state, tuning(), PARTNER, THIRD)) {
            run.start(PARTNER);
            run.commitVotes(snapshots ? 2 * SNAPSHOT_EVERY - 1 : 1);
            // The victim's next entry must be purged.
            while (snapshots && run.member(PARTNER).log().getStartIndex() <= state.committed() + 2) {
                run.commitVotes(1);
            }
            return run.state().withCommitted(state.committed());
        }
    }

    /** Adds a write of which only the last sector has reached the victim's disk. */
    private static State withTornWrite(State state) {
        DiskImage image = new DiskImage(new TreeMap<>(state.of(VICTIM).files()));
        image.files().replaceAll((name, bytes) -> {
            if (!name.contains("/log_inprogress_")) {
                return bytes;
            }
            byte[] torn = Arrays.copyOf(bytes, 4096);
            Arrays.fill(torn, 2048, 2100, (byte) 'x');
            return torn;
        });
        return state.with(VICTIM, image);
    }

    /** Holds the disks of the followers while the victim appends entries. */
    private static State withUncommitted(Run run, int entries) {
        CountDownLatch released = new CountDownLatch(1);
        run.disk = (call, perform) -> {
            if (!call.file().startsWith(run.home(VICTIM))) {
                released.await();
            }
            perform.accept(0);
        };
        try {
            RaftLog log = run.member(VICTIM).log();
            long last = log.getFlushIndex() + entries;
            for (int i = 0; i < entries; i++) {
                run.member(VICTIM).submit(run.nextVote());
            }
            run.await("uncommitted entries", () -> log.getFlushIndex() >= last);
            return run.state();
        } finally {
            released.countDown();
        }
    }

    void happen(Run run) throws IOException, MemberFaultException {
        run.start(candidate);
        run.commitVotes(this == SNAPSHOT ? SNAPSHOT_EVERY : 1);
    }
}
