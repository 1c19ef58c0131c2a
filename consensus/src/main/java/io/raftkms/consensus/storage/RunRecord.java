package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.CheckedJson.Fields;
import io.raftkms.consensus.storage.CheckedJson.UnknownFormatException;
import io.raftkms.consensus.storage.DiskFault.Repair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * A member's record of its own runs, from {@code run.json}. It is kept outside Raft's directory, so that a lost or
 * outdated Raft directory is detected.
 *
 * @param member the member that owns the record, so that a file copied from another member is detected
 * @param startNumber 1 for the first start, incremented at each later start
 * @param startId 32 lowercase hex digits, generated at each start; distinguishes two clones with the same start number
 * @param raftHeld true once Raft's directory has contained a Raft vote, a log or a snapshot
 * @param lastApplied the last applied entry of any kind, at most a second out of date
 * @param marks the number of keys in the watermark at that time
 */
public record RunRecord(
        MemberId member,
        long startNumber,
        String startId,
        boolean raftHeld,
        Optional<LogPosition> lastApplied,
        int marks) {
    private static final int FORMAT = 1;

    public RunRecord {
        if (startNumber < 1 || marks < 0 || !startId.matches("[0-9a-f]{32}")) {
            throw new IllegalArgumentException(
                    "the start number must be at least 1, the start id must be 32 hex digits, and the number of"
                            + " marks must not be negative");
        }
    }

    /**
     * Creates the record of a new start, with the next number, a new id and the other values of the previous record.
     */
    static RunRecord next(MemberId member, Optional<RunRecord> previous, String startId, boolean raftHolds) {
        return previous.map(p -> new RunRecord(
                        member, p.startNumber + 1, startId, p.raftHeld || raftHolds, p.lastApplied, p.marks))
                .orElseGet(() -> new RunRecord(member, 1, startId, raftHolds, Optional.empty(), 0));
    }

    RunRecord with(boolean holds, Optional<LogPosition> applied, int keys) {
        return new RunRecord(member, startNumber, startId, holds, applied, keys);
    }

    /** True if Raft's directory may contain data. */
    boolean raftMayExist() {
        return raftHeld || lastApplied.isPresent();
    }

    /**
     * Reads the record of the last start; empty before the first.
     *
     * @throws MemberFaultException {@link MessageCode#RUN_RECORD_DAMAGED} or {@link MessageCode#FORMAT_VERSION_UNKNOWN}
     */
    static Optional<RunRecord> read(DataDirectory directory) throws MemberFaultException {
        Path file = directory.run();
        try {
            return Optional.of(decode(Files.readAllBytes(file)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (UnknownFormatException e) {
            throw e.refusal("run record", file);
        } catch (DamagedFileException e) {
            throw new MemberFaultException(
                    MessageCode.RUN_RECORD_DAMAGED,
                    "The run record " + file + " is damaged: " + e.getMessage()
                            + ". A crash cannot have caused the damage, because the file is written atomically. "
                            + Repair.REPLACE,
                    e);
        } catch (IOException e) {
            throw DiskFault.reading(file, e);
        }
    }

    void write(DataDirectory directory) throws IOException {
        DurableFiles.replace(directory.run(), encode());
    }

    private byte[] encode() {
        ObjectNode fields = CheckedJson.object()
                .put("format", FORMAT)
                .put("member", member.toString())
                .put("startNumber", startNumber)
                .put("startId", startId)
                .put("raftHeld", raftHeld);
        lastApplied.ifPresent(
                applied -> fields.put("lastAppliedTerm", applied.term()).put("lastAppliedIndex", applied.index()));
        return CheckedJson.encode(fields.put("marks", marks));
    }

    static RunRecord decode(byte[] bytes) throws DamagedFileException {
        Fields fields = new Fields(CheckedJson.decode(bytes), FORMAT);
        RunRecord record;
        try {
            record = new RunRecord(
                    MemberId.parse(fields.text("member")),
                    fields.number("startNumber"),
                    fields.text("startId"),
                    fields.bool("raftHeld"),
                    fields.position("lastAppliedTerm", "lastAppliedIndex"),
                    Math.toIntExact(fields.number("marks")));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new DamagedFileException(e.getMessage(), e);
        }
        if (!Arrays.equals(record.encode(), bytes)) {
            throw new DamagedFileException("it contains fields that this version of raftkms does not write");
        }
        return record;
    }
}
