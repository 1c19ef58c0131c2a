package io.raftkms.consensus.ratis;

import static io.raftkms.consensus.ratis.LoneFollower.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ratis.RaftGate.ListenerTimer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ListenerTimerTest {
    private final MemberThreads threads =
            new MemberThreads(new MemberId("a", "0000000000000001"), (fault, detail, cause) -> {});
    private final ListenerTimer timer = new ListenerTimer(threads);

    @TempDir
    private Path directory;

    @AutoClose
    private LoneFollower listener;

    /**
     * The timer and the delivery both wait for Ratis' monitor, the timer first. The JVM gives the monitor to the one
     * that came later. Without {@link ListenerTimer}, the delivery would then wait for the timer, and the timer for the
     * delivery.
     */
    @Test
    void aListenerBecomesAVoterWhileItsTimerWaitsForTheMonitor() throws Exception {
        start(Duration.ofMillis(100));
        FutureTask<AppendEntriesReplyProto> delivery = new FutureTask<>(() -> {
            assertThat(timer.end()).isTrue();
            return listener.deliver(sent("b", 1, -1, listener.groupOfVoters(0, 1)));
        });
        Thread delivering = new Thread(delivery, "delivers");
        synchronized (listener.division()) {
            awaitBlocked(threads.timers().get(0));
            delivering.start();
            awaitBlocked(delivering);
        }

        assertThat(delivery.get(30, TimeUnit.SECONDS).getResult()).isEqualTo(AppendResult.SUCCESS);

        assertThat(role()).isNotEqualTo(RaftPeerRole.LISTENER);
    }

    @Test
    void theTimerOfAVoterKeepsRunning() throws Exception {
        start(Duration.ofMinutes(1));
        assertThat(timer.end()).isTrue();
        assertThat(threads.timers()).isEmpty();
        listener.deliver(sent("b", 1, -1, listener.groupOfVoters(0, 1)));
        Thread ofVoter = threads.timers().get(0);

        assertThat(timer.end()).isTrue();

        assertThat(role()).isEqualTo(RaftPeerRole.FOLLOWER);
        assertThat(ofVoter.isInterrupted()).isFalse();
        assertThat(threads.timers()).containsExactly(ofVoter);
    }

    /**
     * @param silence the time without a leader after which a voter stands for election
     */
    private void start(Duration silence) throws Exception {
        listener = LoneFollower.listener(directory, silence, threads);
        timer.raftStarted(listener.division());
    }

    private RaftPeerRole role() {
        return listener.division().getInfo().getCurrentRole();
    }

    private static void awaitBlocked(Thread thread) {
        Awaitility.await().until(() -> thread.getState() == Thread.State.BLOCKED);
    }
}
