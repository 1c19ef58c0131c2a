package io.raftkms.consensus.ratis;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.MarkMove;
import io.raftkms.consensus.ledger.MarkMoveKind;
import io.raftkms.consensus.ledger.Snapshot;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.consensus.storage.LogDirectory;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.LogScan;
import io.raftkms.consensus.storage.MarkChangeKind;
import io.raftkms.consensus.storage.MemberStore;
import io.raftkms.consensus.storage.Watermark.MarkChange;
import io.raftkms.consensus.storage.Watermark.RestoredMark;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Updates the watermark and run.json as entries are applied. */
public final class StoredMarks implements LedgerStateMachine.MarkGuard {
    private final MemberStore store;
    private volatile boolean covered;

    public StoredMarks(MemberStore store) {
        this.store = store;
        this.covered = store.known().lastIndex() < 0;
    }

    @Override
    public boolean hasReplayed() {
        return covered;
    }

    @Override
    public long lastIndexBeforeStart() {
        return store.known().lastIndex();
    }

    @Override
    public long snapshotAtStart() {
        return store.raftData().snapshot().map(LogPosition::index).orElse(-1L);
    }

    @Override
    public void requireLoaded(long term, long lastIndex) throws IOException {
        LogScan found = store.raftData();
        if (term < found.voteTerm() || Math.max(lastIndex, snapshotAtStart()) < found.highestIndex()) {
            throw new IOException("Raft loaded term " + term + " and a log up to entry " + lastIndex + " from "
                    + store.current() + ", but the start checks found term " + found.voteTerm() + " and entry "
                    + found.highestIndex());
        }
    }

    @Override
    public LogDirectory logDirectory() {
        return store.logDirectory();
    }

    /** True if the watermark has this key, so the member has applied its enrollment at some time. Thread-safe. */
    public boolean hasRecorded(KeyId key) {
        return store.watermark().has(key);
    }

    public int recordedKeyCount() {
        return store.watermark().keys();
    }

    @Override
    public void beforeApply(long term, long index, Transition transition) throws MemberFaultException {
        requireSameLog(new LogPosition(term, index));
        if (transition.moved().isEmpty()) {
            return;
        }
        MarkMove move = transition.moved().get();
        Optional<ByteString> signBytes = Optional.of(move.signBytes()).filter(bytes -> !bytes.isEmpty());
        store.watermark()
                .advance(
                        move.key(),
                        new MarkChange(kind(move.kind()), move.at(), signBytes, new LogPosition(term, index)));
    }

    @Override
    public void applied(long term, long index, LedgerState state) throws MemberFaultException {
        LogPosition entry = new LogPosition(term, index);
        requireSameLog(entry);
        store.runRecord().applied(entry);
        if (!covered && index >= lastIndexBeforeStart()) {
            covered = store.watermark().verifyCovers(marks(state), index);
        }
    }

    @Override
    public void beforeRestored(Snapshot snapshot) throws MemberFaultException {
        LogPosition last = new LogPosition(snapshot.term(), snapshot.index());
        requireSameLog(last);
        store.watermark()
                .requireContained(
                        snapshot.state().keys().stream().map(KeyState::key).toList(), last);
        for (KeyState key : snapshot.state().keys()) {
            Optional<ByteString> signBytes = key.recent().at(key.mark()).map(Reservation::signBytes);
            long lowered = key.lowering().map(Lowering::index).orElse(0L);
            store.watermark().restore(key.key(), new RestoredMark(key.mark(), signBytes, lowered, last));
        }
    }

    private void requireSameLog(LogPosition entry) throws MemberFaultException {
        if (!covered) {
            store.known().require(entry);
        }
    }

    private static MarkChangeKind kind(MarkMoveKind kind) {
        return switch (kind) {
            case RESERVE -> MarkChangeKind.RESERVE;
            case ENROL -> MarkChangeKind.ENROL;
            case SET -> MarkChangeKind.SET;
        };
    }

    private static Map<KeyId, HeightRoundStep> marks(LedgerState state) {
        Map<KeyId, HeightRoundStep> marks = new HashMap<>();
        state.keys().forEach(key -> marks.put(key.key(), key.mark()));
        return marks;
    }
}
