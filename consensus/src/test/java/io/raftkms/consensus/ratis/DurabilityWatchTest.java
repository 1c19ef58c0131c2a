package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.storage.LogPosition;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;

/** The recorded end of a log never includes entries that a later leader can still truncate. */
class DurabilityWatchTest {
    private static final MemberId B = new MemberId("b", "0b0b0b0b0b0b0b0b");
    private static final MemberId C = new MemberId("c", "0c0c0c0c0c0c0c0c");

    private final Map<MemberStart, Long> matched = new HashMap<>();
    private final Map<MemberId, LogPosition> acknowledged = new HashMap<>();
    private final Told told = new Told();
    private final DurableLog durable = new DurableLog();
    private final DurabilityWatch watch = new DurabilityWatch(
            division(), durable, new Acknowledgements(division(), () -> matched, told), () -> 5, told);
    private boolean leads = true;
    private long committed = 6;

    private DurabilityWatchTest() {
        durable.written(10);
        matched.put(new MemberStart(B, "b1"), 9L);
        matched.put(new MemberStart(C, "c1"), 4L);
    }

    /** Entry 7 is not committed. The next leader may truncate it at b, whose shorter log is then correct. */
    @Test
    void recordsAcknowledgementsOnlyUpToTheCommitIndex() {
        watch.run();

        assertThat(acknowledged).containsOnly(Map.entry(B, at(6)), Map.entry(C, at(4)));
    }

    @Test
    void recordsAcknowledgementsOnceTheyAreCommitted() {
        watch.run();
        committed = 8;
        watch.run();

        assertThat(acknowledged).containsEntry(B, at(8)).containsEntry(C, at(4));
    }

    @Test
    void recordsNoAcknowledgementsOnAFollower() {
        leads = false;

        watch.run();

        assertThat(acknowledged).isEmpty();
    }

    @Test
    void reportsTheLastDurableAndCommittedEntry() {
        watch.run();

        assertThat(told.own).isEqualTo(new DurableState(5, Optional.of(at(6))));
        assertThat(told.forced).isTrue();
    }

    /** Ratis raises the commit index to the snapshot first, and then drops the entries that contradict it. */
    @Test
    void reportsNoEntryOfALogThatASnapshotIsReplacing() {
        watch.run();
        committed = 20;
        watch.run();

        assertThat(told.own).isEqualTo(new DurableState(5, Optional.of(at(6))));
    }

    private static LogPosition at(long index) {
        return new LogPosition(5, index);
    }

    /** A division in term 5, with entries 1 to 10 of that term, all durable. */
    private RaftServer.Division division() {
        DivisionInfo info = answering(DivisionInfo.class, name -> switch (name) {
            case "getLifeCycleState" -> LifeCycle.State.RUNNING;
            case "getCurrentTerm" -> 5L;
            case "isLeader" -> leads;
            default -> throw new UnsupportedOperationException(name);
        });
        RaftLog log = (RaftLog) Proxy.newProxyInstance(
                RaftLog.class.getClassLoader(),
                new Class<?>[] {RaftLog.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "isOpened" -> true;
                    case "getLastCommittedIndex" -> committed;
                    case "getTermIndex" -> TermIndex.valueOf(5, (Long) arguments[0]);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        return answering(RaftServer.Division.class, name -> switch (name) {
            case "getInfo" -> info;
            case "getRaftLog" -> log;
            default -> throw new UnsupportedOperationException(name);
        });
    }

    private static <T> T answering(Class<T> type, Function<String, Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer.apply(method.getName())));
    }

    private final class Told implements DiskFacts {
        private DurableState own = DurableState.NOTHING;
        private boolean forced;

        @Override
        public void forced(DurableState now) {
            own = now;
        }

        @Override
        public void acknowledged(MemberStart by, LogPosition entry) {
            acknowledged.put(by.member(), entry);
        }

        @Override
        public void voted(MemberStart by, long term) {
            throw new AssertionError("votes are not looked for");
        }

        @Override
        public void saveRecords() {
            forced = true;
        }
    }
}
