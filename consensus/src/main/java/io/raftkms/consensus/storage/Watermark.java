package io.raftkms.consensus.storage;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.CheckedJson.UnknownFormatException;
import io.raftkms.consensus.storage.DiskFault.Repair;
import io.raftkms.consensus.storage.WatermarkFile.WatermarkLayout;
import io.raftkms.consensus.storage.WatermarkFile.WatermarkSlot;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The second safeguard against double signing. Stores, for each key, the highest mark that this member has applied.
/// The file is separate from Raft's files, so wiped, swapped or restored Raft data cannot make the member double-sign.
/// It does not protect against power failure; Raft does that.
///
/// Effect of an applied mark; the first matching row applies:
///
/// | # | mark                                        | effect                                                      |
/// |---|---------------------------------------------|-------------------------------------------------------------|
/// | 1 | its entry cannot belong to the same log as  | [MessageCode#WATERMARK_REGRESSION] terminates the process   |
/// |   | the recorded entry: same index but a        |                                                             |
/// |   | different term or mark; lower index but     |                                                             |
/// |   | higher term; higher index but lower term    |                                                             |
/// | 2 | its entry is at or below the recorded entry | nothing: a replay                                           |
/// | 3 | ENROL of a key that has a record            | [MessageCode#WATERMARK_REGRESSION]: the ledger lost the key |
/// | 4 | RESERVE at or below the recorded position   | [MessageCode#WATERMARK_REGRESSION] terminates the process   |
/// | 5 | ENROL of a new key, RESERVE above, SET      | written                                                     |
/// |   | anywhere                                    |                                                             |
///
/// Effect of a mark restored from a snapshot:
///
/// | # | mark                                             | effect                                                    |
/// |---|--------------------------------------------------|-----------------------------------------------------------|
/// | 1 | the last entry of the snapshot cannot belong to  | [MessageCode#WATERMARK_REGRESSION] terminates the process |
/// |   | the same log as the recorded entry, as above     |                                                           |
/// | 2 | the snapshot ends at or below the recorded entry | nothing: the log contains the rest                        |
/// | 3 | above the recorded position, or the key is new   | written                                                   |
/// | 4 | equal or below, and lowered by a command after   | written: this member has not applied the lowering; if the |
/// |   | the recorded entry                               | lowering forgot reservations, the same position may have  |
/// |   |                                                  | different sign bytes now                                  |
/// | 5 | equal, with different sign bytes                 | [MessageCode#WATERMARK_REGRESSION] terminates the process |
/// | 6 | equal                                            | nothing                                                   |
/// | 7 | below, otherwise                                 | [MessageCode#WATERMARK_REGRESSION] terminates the process |
///
/// The applying thread calls [#advance] and [#restore] in log order, before the answer is released. They write without
/// an fsync. Every failure terminates the process through [FailStop]; if that returns (in tests), they throw
/// [IllegalStateException].
public final class Watermark implements AutoCloseable {
    private final WatermarkFile file;
    private final FailStop failStop;
    /** The names of the recorded keys, for callers that must not wait for the monitor, which is held during a write. */
    private final Set<ByteString> names = ConcurrentHashMap.newKeySet();

    private Watermark(WatermarkFile file, FailStop failStop) {
        this.file = file;
        this.failStop = failStop;
        names.addAll(file.newest().keySet());
    }

    /**
     * Reads the file, or creates it if the run record says that none was written yet. Then rewrites it durably.
     *
     * @throws MemberFaultException {@link MessageCode#WATERMARK_MISSING}, {@link MessageCode#WATERMARK_DAMAGED}
     */
    static Watermark open(DataDirectory directory, Identity owner, RunRecord run, FailStop failStop)
            throws MemberFaultException {
        Path path = directory.watermark();
        Map<ByteString, WatermarkSlot> found = read(path, owner, run);
        try {
            return new Watermark(new WatermarkFile(path, owner, found), failStop);
        } catch (IOException e) {
            throw DiskFault.writing(path, e);
        }
    }

    private static Map<ByteString, WatermarkSlot> read(Path path, Identity owner, RunRecord run)
            throws MemberFaultException {
        Map<ByteString, WatermarkSlot> found;
        try {
            found = WatermarkLayout.decode(owner, Files.readAllBytes(path));
        } catch (NoSuchFileException _) {
            if (run.lastApplied().isEmpty() && run.marks() == 0) {
                return Map.of();
            }
            throw missing("is missing", path, run);
        } catch (UnknownFormatException e) {
            throw e.refusal("watermark", path);
        } catch (DamagedFileException e) {
            throw new MemberFaultException(
                    MessageCode.WATERMARK_DAMAGED,
                    "The watermark " + path + " is damaged: " + e.getMessage() + ". " + Repair.REPLACE,
                    e);
        } catch (IOException e) {
            throw DiskFault.reading(path, e);
        }
        if (found.size() < run.marks()) {
            throw missing("holds " + found.size() + " keys", path, run);
        }
        return found;
    }

    private static MemberFaultException missing(String found, Path path, RunRecord run) {
        return new MemberFaultException(
                MessageCode.WATERMARK_MISSING,
                "The watermark " + path + " " + found
                        + ", but run.json says that this member has "
                        + run.lastApplied()
                                .map(last -> "applied the log up to " + last + " and ")
                                .orElse("") + "recorded " + run.marks()
                        + (run.marks() == 1 ? " key. " : " keys. ") + Repair.REPLACE);
    }

    /** Records a mark that an applied entry set. Returns true if it was written, false if the entry is a replay. */
    public synchronized boolean advance(KeyId key, MarkChange change) {
        ByteString name = WatermarkSlot.nameOf(key);
        WatermarkSlot record = file.newest().get(name);
        if (record != null) {
            boolean replay = change.entry().index() <= record.entry().index();
            if (isOfAnotherLog(change.entry(), change.at(), record) || (!replay && !follows(change, record))) {
                throw regression(key, "Log entry " + change.entry() + " sets the mark " + change.at(), record);
            }
            if (replay) {
                return false;
            }
        }
        put(name, record, change.at(), change.signBytes(), change.entry());
        return true;
    }

    /**
     * Records a mark from a snapshot that was loaded at startup or installed by the leader. Returns true if it was
     * written.
     */
    public synchronized boolean restore(KeyId key, RestoredMark restored) {
        ByteString name = WatermarkSlot.nameOf(key);
        WatermarkSlot record = file.newest().get(name);
        if (record != null) {
            boolean older = restored.snapshot().index() <= record.entry().index();
            if (isOfAnotherLog(restored.snapshot(), restored.at(), record) || (!older && !follows(restored, record))) {
                throw regression(
                        key, "The snapshot at " + restored.snapshot() + " contains the mark " + restored.at(), record);
            }
            if (older || (restored.at().equals(record.at()) && !loweredSince(restored, record))) {
                return false;
            }
        }
        put(name, record, restored.at(), restored.signBytes(), restored.snapshot());
        return true;
    }

    private static boolean isOfAnotherLog(LogPosition entry, HeightRoundStep at, WatermarkSlot record) {
        int order = Long.compare(entry.index(), record.entry().index());
        int terms = Long.compare(entry.term(), record.entry().term());
        return order == 0 ? terms != 0 || !at.equals(record.at()) : order * terms < 0;
    }

    private static boolean follows(MarkChange change, WatermarkSlot record) {
        return switch (change.kind()) {
            case RESERVE -> change.at().compareTo(record.at()) > 0;
            case ENROL -> false;
            case SET -> true;
        };
    }

    private static boolean follows(RestoredMark restored, WatermarkSlot record) {
        if (loweredSince(restored, record)) {
            return true;
        }
        int order = restored.at().compareTo(record.at());
        if (order == 0) {
            ByteString digest = WatermarkSlot.digestOf(restored.signBytes());
            ByteString floor = WatermarkSlot.digestOf(Optional.empty());
            return digest.equals(record.digest())
                    || digest.equals(floor)
                    || record.digest().equals(floor);
        }
        return order > 0;
    }

    private static boolean loweredSince(RestoredMark restored, WatermarkSlot record) {
        return restored.loweredIndex() > record.entry().index();
    }

    /**
     * Requires that a snapshot contains every key that was recorded up to its last entry, because no command removes a
     * key. Otherwise terminates the process.
     */
    public synchronized void requireContained(Collection<KeyId> keys, LogPosition snapshot) {
        Set<ByteString> held = new HashSet<>();
        keys.forEach(key -> held.add(WatermarkSlot.nameOf(key)));
        for (WatermarkSlot record : file.newest().values()) {
            if (record.entry().index() <= snapshot.index() && !held.contains(record.key())) {
                throw regression("The snapshot at " + snapshot + " lacks a key", record);
            }
        }
    }

    /**
     * Compares the ledger with every record whose entry is applied. The applying thread must call this after restore
     * and during replay until it returns true. From then on the ledger contains everything that was recorded.
     *
     * @param marks the mark of every enrolled key in the ledger
     * @param appliedIndex the index of the last entry applied to that ledger
     * @return false while some records belong to entries that are not applied yet
     * @throws MemberFaultException {@link MessageCode#WATERMARK_AHEAD}
     */
    public synchronized boolean verifyCovers(Map<KeyId, HeightRoundStep> marks, long appliedIndex)
            throws MemberFaultException {
        Map<ByteString, HeightRoundStep> ledger = new HashMap<>();
        marks.forEach((key, at) -> ledger.put(WatermarkSlot.nameOf(key), at));
        boolean all = true;
        for (WatermarkSlot record : file.newest().values()) {
            HeightRoundStep at = ledger.get(record.key());
            if (record.entry().index() > appliedIndex) {
                all = false;
            } else if (at == null || at.compareTo(record.at()) < 0) {
                throw new MemberFaultException(
                        MessageCode.WATERMARK_AHEAD,
                        "The watermark " + file.path() + " contains the mark " + record.at() + " from log entry "
                                + record.entry()
                                + ", but after replaying the log up to entry " + appliedIndex + ", the ledger contains "
                                + (at == null ? "no such key" : at)
                                + ". The Raft data on disk is therefore not the data that this member wrote. "
                                + Repair.REPLACE);
            }
        }
        return all;
    }

    /** The log entries that set the recorded marks. Raft's directory must contain all of them. */
    synchronized List<LogPosition> entries() {
        return file.newest().values().stream().map(WatermarkSlot::entry).toList();
    }

    public synchronized Optional<HeightRoundStep> at(KeyId key) {
        return Optional.ofNullable(file.newest().get(WatermarkSlot.nameOf(key))).map(WatermarkSlot::at);
    }

    /** Whether the key has a record. Never waits for the disk. */
    public boolean has(KeyId key) {
        return names.contains(WatermarkSlot.nameOf(key));
    }

    /** The number of keys that have a record. Never waits for the disk. */
    public int keys() {
        return names.size();
    }

    /** Makes the written records durable. Called every second, not on the applying thread. */
    void force() throws IOException {
        file.force();
    }

    private void put(
            ByteString name,
            WatermarkSlot record,
            HeightRoundStep at,
            Optional<ByteString> signBytes,
            LogPosition entry) {
        long sequence = record == null ? 0 : record.sequence() + 1;
        try {
            file.put(new WatermarkSlot(name, sequence, at, WatermarkSlot.digestOf(signBytes), entry));
            names.add(name);
        } catch (IOException e) {
            throw DiskFault.halt(failStop, file.path(), e);
        }
    }

    private IllegalStateException regression(KeyId key, String found, WatermarkSlot record) {
        return regression(found + " for a key of chain " + key.chainId(), record);
    }

    private IllegalStateException regression(String found, WatermarkSlot record) {
        String sentence = found + ", which contradicts the mark " + record.at() + " from log entry " + record.entry()
                + " in the watermark " + file.path()
                + ". The cluster's log is older than the log that this member has already applied. Stop the other"
                + " members too and find out which of them was restored. " + Repair.REPLACE;
        failStop.halt(MessageCode.WATERMARK_REGRESSION, sentence, null);
        return new IllegalStateException(sentence);
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }

    /**
     * A change of a mark by an applied log entry.
     *
     * @param at the new mark
     * @param signBytes the bytes reserved there; empty for a floor
     * @param entry the log entry that set the mark
     */
    public record MarkChange(
            MarkChangeKind kind, HeightRoundStep at, Optional<ByteString> signBytes, LogPosition entry) {}

    /**
     * A key's mark in a snapshot.
     *
     * @param at the mark
     * @param signBytes the bytes reserved there; empty for a floor
     * @param loweredIndex the log index of the last command that lowered this key's mark; 0 if there was none
     * @param snapshot the last entry in the snapshot
     */
    public record RestoredMark(
            HeightRoundStep at, Optional<ByteString> signBytes, long loweredIndex, LogPosition snapshot) {}
}
