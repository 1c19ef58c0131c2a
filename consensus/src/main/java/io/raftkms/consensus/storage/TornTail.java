package io.raftkms.consensus.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DiskFault.Repair;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The end of a log whose last write was interrupted by a power loss. Ratis writes a batch of records over zeros, and
/// acknowledges them after the fsync. Until then, the 512-byte sectors reach the disk in any order. If a sector is
/// missing, that fsync never returned, so neither its record nor a later one was acknowledged.
///
/// The first unreadable record and all after it are dropped only if every row holds:
///
/// | check           | condition                                                                                 |
/// |-----------------|-------------------------------------------------------------------------------------------|
/// | place           | the record is in the last segment, which is open and has an intact header                 |
/// | hole            | one of its sectors is missing, or has only zeros apart from earlier records               |
/// | before the hole | its length, index and checksum are right, as far as they are there                        |
/// | after the hole  | each sector has only zeros, or is filled from its start: no stray bytes                   |
/// | own files       | run.json, the watermark, the snapshot and an applied membership name only earlier entries |
/// | other members   | the hello accepts the log without these records                                           |
///
/// The second row is etcd's rule (`isTornEntry`). Without the third, a flipped bit in a length could stretch a record
/// into the zeros after the log.
///
/// The remaining risk is a disk that zeroes a sector after its fsync, or damages a record whose own content fills a
/// sector with zeros. Only the last two rows tell that from a torn write, and a power loss can take about the last
/// second of their evidence. An acknowledged entry is then lost unnoticed, as it is if a disk loses whole records. That
/// can end in a double signature, if the next leader lacks the entry too.
///
/// @param offset where the first unreadable record begins, in bytes
/// @param index the entry that belongs there
/// @param fault the code of the refusal if the entry turns out to have been durable
@NullMarked
public record TornTail(Path file, long offset, long index, MessageCode fault) {
    private static final Logger LOG = LoggerFactory.getLogger(TornTail.class);
    private static final int SECTOR = 512;
    private static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);
    /** Larger than any segment that a member writes. */
    private static final int MAX_FILE_BYTES = 32 << 20;

    // The Protobuf tags of Ratis's LogEntryProto. The body is a command, a membership or metadata.
    private static final int TERM_TAG = 0x08;
    private static final int INDEX_TAG = 0x10;
    private static final Set<Integer> BODY_TAGS = Set.of(0x1a, 0x22, 0x2a);

    /** Checks the rows that concern the bytes of the segment. */
    boolean matchesFile(int maxRecordBytes) throws IOException {
        if (Files.size(file) > MAX_FILE_BYTES) {
            return false;
        }
        byte[] bytes = Files.readAllBytes(file);
        int start = Math.toIntExact(offset);
        if (endOfData(bytes, start, bytes.length) <= start
                || !Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
            return false;
        }
        int hole = start;
        while (endOfData(bytes, hole, nextSector(hole)) > hole) {
            hole = nextSector(hole);
        }
        return hole <= bytes.length
                && beginsRecord(bytes, start, hole, maxRecordBytes)
                && IntStream.iterate(nextSector(hole), sector -> sector < bytes.length, TornTail::nextSector)
                        .allMatch(sector -> isBlankOrFilled(bytes, sector));
    }

    /** Whether the bytes up to the hole begin the expected record, and the hole is what makes the record unreadable. */
    private boolean beginsRecord(byte[] bytes, int start, int hole, int maxRecordBytes) {
        ByteBuffer written = ByteBuffer.wrap(bytes, start, hole - start);
        int checksumAt;
        try {
            long length = varint(written);
            checksumAt = written.position() + (int) length;
            boolean expected = length > 0
                    && length <= maxRecordBytes
                    && written.get() == TERM_TAG
                    && varint(written) > 0
                    && (index == 0 || (written.get() == INDEX_TAG && varint(written) == index))
                    && BODY_TAGS.contains((int) written.get())
                    && varint(written) + written.position() == checksumAt;
            if (!expected) {
                return false;
            }
        } catch (BufferUnderflowException _) {
            return true;
        }
        if (checksumAt > bytes.length) {
            return true;
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes, start, checksumAt - start);
        byte[] due =
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
        int firstWrong =
                Arrays.mismatch(due, 0, due.length, bytes, checksumAt, Math.min(checksumAt + due.length, bytes.length));
        return firstWrong >= 0 && checksumAt + firstWrong >= hole;
    }

    /** Records consist mostly of keys, hashes and ids, so far more than a quarter of their bytes are not zero. */
    private static boolean isBlankOrFilled(byte[] bytes, int sector) {
        int end = endOfData(bytes, sector, nextSector(sector));
        return 4 * IntStream.range(sector, end).filter(at -> bytes[at] != 0).count() >= end - sector;
    }

    /** Returns -1 if the number is too long. */
    private static long varint(ByteBuffer bytes) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte next = bytes.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return -1;
    }

    private static int nextSector(int offset) {
        return (offset / SECTOR + 1) * SECTOR;
    }

    /** The offset after the last byte of a range that is not zero; at most {@code from} if there is none. */
    private static int endOfData(byte[] bytes, int from, int to) {
        int end = Math.min(to, bytes.length);
        while (end > from && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /** Refuses if a file shows that the record was durable once. A member applies only entries that it has fsynced. */
    void requireAfter(long applied, String recordedIn) throws MemberFaultException {
        if (applied >= index) {
            throw new MemberFaultException(
                    fault,
                    describe() + ", but " + recordedIn + " says that this member has applied entry " + applied
                            + ". The disk has lost data that was already fsynced. " + Repair.REPLACE);
        }
    }

    String describe() {
        return "The log segment " + file + " lacks a sector of entry " + index + ", which begins at byte " + offset;
    }

    /**
     * Moves the tail into a file of its own, because a member that was unreachable can still refuse this one later. A
     * crash leaves either the torn or the repaired segment.
     */
    void drop(long startNumber) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int start = Math.toIntExact(offset);
        byte[] tail = Arrays.copyOfRange(bytes, start, endOfData(bytes, start, bytes.length));
        Path saved = file.resolveSibling("torn-entry-" + index + "-start-" + startNumber);
        DurableFiles.replace(saved, tail);
        DurableFiles.replace(file, Arrays.copyOf(bytes, start));
        LOG.warn(
                "dropped a torn write from the end of the Raft log: {} bytes from entry {} on, at byte {} of {}; saved"
                        + " them as {}. If this host did not lose power or crash, check its disk",
                tail.length,
                index,
                offset,
                file,
                saved.getFileName());
    }
}
