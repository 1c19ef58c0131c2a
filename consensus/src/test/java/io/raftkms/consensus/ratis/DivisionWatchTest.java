package io.raftkms.consensus.ratis;

import static io.raftkms.consensus.ratis.LoneFollower.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches a real Ratis server during a leadership transfer. Holding the vote file's monitor simulates a slow disk. */
@Tag("slow")
class DivisionWatchTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final RecordedFailStop failStop = new RecordedFailStop();
    private final MemberThreads threads = new MemberThreads(new MemberId("a", "0000000000000001"), failStop);

    @TempDir
    private Path directory;

    @AutoClose
    private LoneFollower member;

    private RaftStorage storage;
    private DivisionWatch watch;
    private FutureTask<Boolean> transfer;
    private long nowNanos;

    @BeforeEach
    void followALeader() throws Exception {
        member = new LoneFollower(directory, threads);
        member.deliver(sent("b", 1, -1, member.group(0, 1)));
        RaftServer.Division division = member.division();
        storage = division.getRaftStorage();
        SerialVoteFile.install(storage, failStop, term -> {});
        DurableLog durable = new DurableLog();
        durable.attachTo(division.getRaftLog());
        watch = new DivisionWatch(
                division.getRaftServer(),
                division,
                durable,
                threads::isElectionRunning,
                () -> false,
                how -> failStop.halt(MessageCode.RAFT_CLOSED, how, null),
                failStop,
                () -> nowNanos);
    }

    @Test
    void anElectionThatStartsSlowlyIsNoFault() {
        synchronized (storage.getMetadataFile()) {
            startTransfer();
            watchForSeconds(20);
        }

        assertThat(transfer).succeedsWithin(LONG).isEqualTo(true);
        watchForSeconds(20);
        assertThat(failStop.faults()).isEmpty();
    }

    @Test
    void aSuspensionDuringTheStartIsNoFault() {
        synchronized (storage.getMetadataFile()) {
            startTransfer();
            nowNanos += Duration.ofMinutes(5).toNanos();
            watchForSeconds(2);
        }

        assertThat(transfer).succeedsWithin(LONG).isEqualTo(true);
        assertThat(failStop.faults()).isEmpty();
    }

    @Test
    void anElectionThatNeverStartsEndsTheMember() {
        synchronized (storage.getMetadataFile()) {
            startTransfer();
            watchForSeconds(31);
        }

        assertThat(transfer).succeedsWithin(LONG);
        assertThat(failStop.faults()).containsExactly(MessageCode.RAFT_WORKER_DEAD);
    }

    @Test
    void aSlowStartThatFailsEndsTheMemberWithoutTheLongWait() throws IOException {
        Files.createDirectory(storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta.tmp"));
        synchronized (storage.getMetadataFile()) {
            startTransfer();
            watchForSeconds(10);
        }
        assertThat(transfer).failsWithin(LONG);
        assertThat(failStop.faults()).isEmpty();

        watchForSeconds(4);

        assertThat(failStop.faults()).containsExactly(MessageCode.RAFT_WORKER_DEAD);
    }

    private void startTransfer() {
        transfer = new FutureTask<>(() -> member.standsAfter("b", 1));
        DaemonThreads.start("transfer", transfer);
        Awaitility.await().atMost(LONG).until(member.division().getInfo()::isCandidate);
        watch.run();
    }

    private void watchForSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            watch.run();
        }
    }
}
