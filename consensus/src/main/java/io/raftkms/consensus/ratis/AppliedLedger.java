package io.raftkms.consensus.ratis;

import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.UnknownEntryException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/** A ledger state and the index of the last log entry that was applied to it. */
record AppliedLedger(LedgerState state, long index) {
    /**
     * The maximum number of entries to look ahead. A member that is further behind is catching up, and should not apply
     * those entries twice.
     */
    private static final int MOST_UNAPPLIED = 256;

    /**
     * Returns the state that the ledger will have if the entries after the index are committed. Has no side effects. An
     * entry that cannot be read is left to the applying thread, which terminates the process.
     */
    LedgerState withRestOf(RaftLog log) {
        LedgerState expected = state;
        try {
            for (long next = index + 1; next <= index + MOST_UNAPPLIED; next++) {
                LogEntryProto entry = log.get(next);
                if (entry == null) {
                    break;
                }
                if (entry.hasStateMachineLogEntry()) {
                    byte[] command =
                            entry.getStateMachineLogEntry().getLogData().toByteArray();
                    expected =
                            expected.apply(CommandCodec.decode(command), next).next();
                }
            }
            return expected;
        } catch (RaftLogIOException | UnknownEntryException _) {
            return state;
        }
    }
}
