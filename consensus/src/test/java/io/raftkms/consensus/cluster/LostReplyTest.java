package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.PATIENCE;
import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static io.raftkms.consensus.ratis.BrokenStreams.breakStreams;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.ratis.FollowerAppender;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A follower stores entries, but its reply is lost, and no new entry follows. To lose the reply, these tests hold the
 * follower's log writer until the leader's streams have ended.
 */
@NullMarked
@Tag("slow")
class LostReplyTest extends OwnCluster {
    private static final String APPEND_ARRIVES = "RaftServerImpl.appendEntries";
    private static final String WRITER_STARTS = "SegmentedRaftLogWorker.runWorker";
    private static final Timeouts LEADS = new Timeouts(Duration.ofMillis(200), Duration.ofSeconds(1));
    private static final Timeouts NEVER_STANDS = new Timeouts(Duration.ofMinutes(5), Duration.ofMinutes(10));

    private final Set<String> held = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> written = new CompletableFuture<>();
    private final AtomicBoolean cutOff = new AtomicBoolean();
    private final AtomicInteger appends = new AtomicInteger();
    private final AtomicInteger heartbeats = new AtomicInteger();

    @BeforeEach
    void inject() {
        CodeInjectionForTesting.put(
                WRITER_STARTS, (local, remote, arguments) -> held.contains(local.toString()) && written.join());
        CodeInjectionForTesting.put(APPEND_ARRIVES, (local, remote, arguments) -> {
            if (held.contains(local.toString())) {
                if (cutOff.get()) {
                    throw new IllegalStateException("injected");
                }
                boolean heartbeat = ((AppendEntriesRequestProto) arguments[1]).getEntriesCount() == 0;
                (heartbeat ? heartbeats : appends).incrementAndGet();
            }
            return true;
        });
    }

    @AfterEach
    void release() {
        written.complete(true);
        List.of(APPEND_ARRIVES, WRITER_STARTS).forEach(CodeInjectionForTesting::remove);
    }

    @Test
    void aNewMemberIsAddedAlthoughItsReplyIsLost() {
        cluster = new RaftCluster(directory, RatisTuning.PRODUCTION, 3);
        RatisClusterMember leader = start();
        cluster.enrol();
        long last = log(leader.self()).getLastCommittedIndex();
        MemberSettings.Member joiner = cluster.joiner("d", false);
        held.add(joiner.id().toString());
        cluster.start(joiner.id(), RatisTuning.PRODUCTION, NEVER_STANDS);
        CompletableFuture<GroupConfiguration> added =
                leader.changeGroup(new GroupChange.Add(joiner, answer -> Optional.empty()), leader.group(), PATIENCE);
        patiently().ignoreExceptions().until(() -> log(joiner.id()).getNextIndex() > last);

        cutOff.set(true);
        breakStreams(appender(leader, joiner.id()));
        written.complete(true);
        patiently().until(() -> log(joiner.id()).getLastCommittedIndex() == last);
        cutOff.set(false);

        assertThat(added.join().voters()).contains(joiner.id());
    }

    @Test
    void aLeaderCommitsItsFirstEntryAlthoughAnOverdueReplyIsLost() {
        RatisClusterMember leader = startWithHeldFollowers();
        List<MemberId> followers = cluster.ids().subList(1, 3);
        followers.forEach(id -> patiently().until(() -> !appender(leader, id).hasPendingDataRequests()));

        followers.forEach(id -> breakStreams(appender(leader, id)));
        written.complete(true);

        patiently().until(() -> leader.leadership().ready());
        followers.forEach(id -> patiently().until(() -> leader.followerHas(id, 0)));
    }

    @Test
    void anEntryThatIsSentAgainCountsOnlyOnceItIsFsynced() {
        RatisClusterMember leader = startWithHeldFollowers();
        MemberId follower = cluster.ids().get(1);
        int before = appends.get();

        breakStreams(appender(leader, follower));
        patiently().until(() -> appends.get() > before);
        int seen = heartbeats.get();
        patiently().until(() -> heartbeats.get() > seen + 6);

        assertThat(log(follower).getFlushIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
        assertThat(leader.followerHas(follower, 0)).isFalse();
        assertThat(log(leader.self()).getLastCommittedIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
        written.complete(true);
        patiently().until(() -> leader.followerHas(follower, 0));
    }

    /** Returns the leader once both followers have received its first entry, which they cannot write. */
    private RatisClusterMember startWithHeldFollowers() {
        cluster = new RaftCluster(directory, RatisTuning.PRODUCTION, 3);
        List<MemberId> followers = cluster.ids().subList(1, 3);
        followers.forEach(id -> held.add(id.toString()));
        RatisClusterMember leader = start();
        followers.forEach(id -> patiently().ignoreExceptions().until(() -> log(id).getNextIndex() > 0));
        return leader;
    }

    /** Returns the only member that stands for election, because a new leader would write a new entry. */
    private RatisClusterMember start() {
        List<MemberId> ids = cluster.ids();
        ids.subList(1, 3).forEach(id -> cluster.start(id, RatisTuning.PRODUCTION, NEVER_STANDS));
        cluster.start(ids.get(0), RatisTuning.PRODUCTION, LEADS);
        return cluster.member(ids.get(0));
    }

    private RaftLog log(MemberId id) {
        return cluster.member(id).raft().orElseThrow().division.getRaftLog();
    }

    private static FollowerAppender appender(RatisClusterMember leader, MemberId follower) {
        return Objects.requireNonNull(leader.raft().orElseThrow().appenders.get(GroupLayout.peerId(follower)));
    }
}
