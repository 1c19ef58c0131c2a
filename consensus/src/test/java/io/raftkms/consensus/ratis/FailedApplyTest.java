package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.cluster.RaftCluster;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Snapshot;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.LedgerStateMachine.MarkGuard;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.storage.LogDirectory;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** If applying an entry fails, the member ends before the new state becomes visible. */
class FailedApplyTest {
    private final RecordedFailStop failStop = new RecordedFailStop();
    private final LedgerStateMachine stateMachine = new LedgerStateMachine(
            new DefectiveGuard(),
            failStop,
            null,
            (leader, term) -> {},
            () -> {},
            Runnable::run,
            () -> {},
            AppliedObserver.NONE,
            how -> {});

    @Test
    void doesNotContinueWithoutASnapshotThatIsKnownToExist() {
        assertThatThrownBy(stateMachine::reinitialize)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("entry 5");
    }

    @Test
    void endsTheMemberAndLeavesTheLedgerAsItWas() {
        TransactionContext enrolment = TransactionContext.newBuilder()
                .setStateMachine(stateMachine)
                .setLogEntry(LogEntryProto.newBuilder()
                        .setTerm(2)
                        .setIndex(7)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFrom(CommandCodec.encode(
                                        new Command.Enrol(RaftCluster.KEY, new Enrolment.NewChain(1))))))
                        .build())
                .build();

        assertThatThrownBy(() -> stateMachine.applyTransaction(enrolment)).isInstanceOf(IllegalStateException.class);

        assertThat(failStop.faults()).containsExactly(MessageCode.APPLY_FAILED);
        assertThat(failStop.details()).containsExactly("Log entry 7 cannot be applied: a defect");
        assertThat(stateMachine.ledger()).isSameAs(LedgerState.EMPTY);
    }

    @Test
    void whatAnObserverThrowsDoesNotReachTheStateMachineExceptErrorsOfTheJvm() {
        assertThatCode(() -> LedgerStateMachine.guarded(1, () -> {
                    throw new IllegalStateException("defect");
                }))
                .doesNotThrowAnyException();
        assertThatCode(() -> LedgerStateMachine.guarded(1, () -> {
                    throw new AssertionError("defect");
                }))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> LedgerStateMachine.guarded(1, () -> {
                    throw new OutOfMemoryError("ill");
                }))
                .isInstanceOf(OutOfMemoryError.class);
    }

    private static final class DefectiveGuard implements MarkGuard {
        @Override
        public boolean hasReplayed() {
            return true;
        }

        @Override
        public long lastIndexBeforeStart() {
            return -1;
        }

        @Override
        public long snapshotAtStart() {
            return 5;
        }

        @Override
        public void requireLoaded(long term, long lastIndex) {}

        @Override
        public LogDirectory logDirectory() {
            return null;
        }

        @Override
        public void beforeApply(long term, long index, Transition transition) {
            throw new IllegalStateException("a defect");
        }

        @Override
        public void applied(long term, long index, LedgerState state) {}

        @Override
        public void beforeRestored(Snapshot snapshot) {}
    }
}
