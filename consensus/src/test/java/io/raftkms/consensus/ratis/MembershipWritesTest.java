package io.raftkms.consensus.ratis;

import static io.raftkms.consensus.ratis.LoneFollower.sent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.GroupLog.GroupRedelivery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Ratis server whose writes of the membership file fail or overlap. */
class MembershipWritesTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final List<Long> reported = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> mayApply = new CompletableFuture<>();
    private final CompletableFuture<Void> mayClose = new CompletableFuture<>();
    private LoneFollower follower;
    private RaftServer.Division division;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        follower = new LoneFollower(directory, new HeldStateMachine());
        division = follower.division();
    }

    @AfterEach
    void stop() throws Exception {
        mayApply.complete(null);
        mayClose.complete(null);
        follower.close();
    }

    @Test
    void redeliveryReportsAMembershipThatRatisCouldNotWrite() throws Exception {
        mayApply.complete(null);
        AppendEntriesRequestProto sent = commitAndDropAMembership();
        await().atMost(LONG).until(() -> division.getInfo().getLastAppliedIndex() == 0);
        reported.clear();
        failRatisWrites();

        new GroupRedelivery(division).deliver(0, sent);

        assertThat(reported).containsExactly(0L);
    }

    @Test
    void redeliveryWaitsForTheApplyingThread() throws Exception {
        AppendEntriesRequestProto sent = commitAndDropAMembership();
        FutureTask<Void> redelivery = new FutureTask<>(() -> {
            new GroupRedelivery(division).deliver(0, sent);
            return null;
        });

        Thread thread = Thread.ofPlatform().start(redelivery);

        await().atMost(LONG).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        assertThat(division.getRaftConf().getLogEntryIndex()).isEqualTo(-1);
        mayApply.complete(null);
        assertThat(redelivery).succeedsWithin(LONG);
    }

    @Test
    void watchGivesAClosingGroupALimitedTimeToNameItsFault() throws Exception {
        RecordedFailStop failStop = new RecordedFailStop();
        AtomicLong nanos = new AtomicLong();
        DivisionWatch watch = new DivisionWatch(
                division.getRaftServer(),
                division,
                new DurableLog(),
                () -> false,
                () -> false,
                how -> failStop.halt(MessageCode.RAFT_CLOSED, how, null),
                failStop,
                () -> nanos.addAndGet(Duration.ofSeconds(1).toNanos()));
        failRatisWrites();
        follower.deliver(sent("b", 1, 0, follower.group(0, 1)));
        await().atMost(LONG).until(() -> division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING);

        for (int second = 1; second <= 3; second++) {
            watch.run();
        }
        assertThat(failStop.faults()).isEmpty();

        watch.run();
        assertThat(failStop.faults()).containsExactly(MessageCode.RAFT_CLOSED);
    }

    /** Ratis drops a membership that replaces another one. */
    private AppendEntriesRequestProto commitAndDropAMembership() throws Exception {
        AppendEntriesRequestProto sent = sent("c", 2, 0, follower.group(0, 2));
        follower.deliver(sent("b", 1, -1, follower.group(0, 1)));
        follower.deliver(sent);
        await().atMost(LONG).until(() -> division.getRaftLog().getLastCommittedIndex() == 0);
        return sent;
    }

    private void failRatisWrites() throws Exception {
        Path current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        Files.createDirectory(current.resolve("raft-meta.conf.tmp"));
    }

    private final class HeldStateMachine extends BaseStateMachine {
        @Override
        public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto membership) {
            mayApply.join();
            reported.add(index);
        }

        @Override
        public void close() {
            mayClose.join();
        }
    }
}
