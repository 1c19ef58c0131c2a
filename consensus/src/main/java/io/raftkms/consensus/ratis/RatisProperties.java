package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberSettings;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Every Ratis setting that differs from its default, with the reason. Settings that are necessary for safety are set
 * explicitly even if they equal the default, and {@link SettingAssertions} checks them.
 */
public final class RatisProperties {
    /** Above this limit, Ratis refuses writes instead of queuing them. */
    static final int MAX_PENDING_WRITES = 1024;

    /** Numbers for ports that {@link RaftGate} never opens; Ratis only requires them to be different. */
    private static final int NO_CLIENT_PORT = 1;

    private static final int NO_ADMIN_PORT = 2;
    private static final SizeInBytes MAX_MESSAGE = SizeInBytes.valueOf("4MB");

    /** Far longer than any entry; a log record that claims to be longer is damaged. */
    public static final SizeInBytes MAX_RECORD = SizeInBytes.ONE_MB;

    private RatisProperties() {}

    public static RaftProperties of(MemberSettings settings, MemberSettings.Member self, RatisTuning tuning) {
        RaftProperties properties = new RaftProperties();
        durability(properties);
        log(properties, tuning);
        appender(properties);
        elections(properties, settings.timeouts(), settings.members().size() == 1);
        reads(properties);
        snapshots(properties, tuning);
        grpc(properties, settings.bindHost(), self.raftPort());
        return properties;
    }

    /** An entry counts only once it is durable, and a damaged log stops the member instead of being truncated. */
    private static void durability(RaftProperties properties) {
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setUseMemory(properties, false);
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    }

    private static void log(RaftProperties properties, RatisTuning tuning) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, tuning.segmentSize());
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, tuning.preallocated());
        // Must hold at least the appender's limit plus a record header.
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("2MB"));
        // Otherwise Ratis writes a second entry after every commit, only to know the commit index if a majority is
        // lost.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // Saves one thread switch when an entry is written to a follower's log.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeGap(properties, tuning.purgeGap());
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, tuning.purgeKept());
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, tuning.purgeBeyondSlowest());
        RaftServerConfigKeys.Write.setElementLimit(properties, MAX_PENDING_WRITES);
    }

    private static void appender(RaftProperties properties) {
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MAX_RECORD);
        // The default waits up to 1 ms before sending, which is longer than the rest of a commit.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // With the default, a member that comes back waits up to 7.5 s.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 100ms,50, 500ms,1000000");
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
        // The default of 16 MB does not fit into a message.
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, MAX_RECORD);
    }

    private static void elections(RaftProperties properties, MemberSettings.Timeouts timeouts, boolean alone) {
        FailoverBudget budget = timeouts.budget();
        TimeDuration min = of(timeouts.min());
        TimeDuration max = of(timeouts.max());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        // Members that have just started take longer to cast Raft votes. Ratis uses this timeout only until the first
        // leader or vote.
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, alone ? max : of(budget.patientElection()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, of(budget.voteCall()));
        RaftServerConfigKeys.Rpc.setSlownessTimeout(properties, seconds(5));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // Only the limit for a pause comes from this setting; see StepDownWait.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, of(budget.longestPause()));
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, of(budget.lateTimer()));
        RaftServerConfigKeys.Notification.setNoLeaderTimeout(properties, seconds(2));
        RaftServerConfigKeys.setStagingTimeout(properties, seconds(30));
    }

    /**
     * A read sees everything that was committed before it. The lease lasts nine tenths of the shortest election
     * timeout, measured from when the leader sent the messages that a majority answered. Ratis ends the lease before
     * leadership moves.
     */
    private static void reads(RaftProperties properties) {
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, true);
    }

    private static void snapshots(RaftProperties properties, RatisTuning tuning) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, tuning.snapshotEvery());
    }

    private static void grpc(RaftProperties properties, String bindHost, int raftPort) {
        GrpcConfigKeys.Server.setHost(properties, bindHost);
        GrpcConfigKeys.Server.setPort(properties, raftPort);
        GrpcConfigKeys.Client.setPort(properties, NO_CLIENT_PORT);
        GrpcConfigKeys.Admin.setPort(properties, NO_ADMIN_PORT);
        GrpcConfigKeys.setMessageSizeMax(properties, MAX_MESSAGE);
        GrpcConfigKeys.Server.setHeartbeatChannel(properties, true);
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 16);
    }

    private static TimeDuration of(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static TimeDuration seconds(long seconds) {
        return TimeDuration.valueOf(seconds, TimeUnit.SECONDS);
    }

    /**
     * Sizes and counts that control log segments, snapshots and purging. Tests of snapshots use small values.
     *
     * <p>The log must be short, because each entry takes about 750 bytes of the heap. A log has about
     * {@code purgeKept + snapshotEvery} entries at most, plus those of one segment.
     *
     * @param segmentSize the size of a log segment; smaller files are easier to repair and copy
     * @param preallocated the increment by which a segment grows; each increment writes zeroes and causes a latency
     *     spike
     * @param snapshotEvery the number of entries between snapshots; keeps the replay at startup short
     * @param purgeGap the smallest number of entries to purge at a time
     * @param purgeKept the number of entries to keep although a snapshot contains them, for members that were
     *     unreachable for a short time
     * @param purgeBeyondSlowest whether to purge entries that a slow or unreachable member still lacks; it then needs a
     *     snapshot. Otherwise the logs of all other members would grow for as long as it is unreachable
     */
    public record RatisTuning(
            SizeInBytes segmentSize,
            SizeInBytes preallocated,
            long snapshotEvery,
            int purgeGap,
            long purgeKept,
            boolean purgeBeyondSlowest) {

        public static final RatisTuning PRODUCTION =
                new RatisTuning(SizeInBytes.ONE_MB, SizeInBytes.valueOf("512KB"), 10_000, 1024, 10_000, true);
    }
}
