package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.DiskJournal.Event;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The Raft log and the snapshot that a power loss would leave of one disk, as its journal is replayed. An entry counts
 * if all of this holds:
 *
 * <ul>
 *   <li>Its bytes are fsynced, and so are those before it in the segment. Preallocated zeros, a torn record and the hole
 *       that a failed fsync leaves all end a segment.
 *   <li>The segment has a durable name, which includes the entry's index. A truncation may shorten only the name, and a
 *       rewritten segment replaces the old one only with its name.
 *   <li>The log has no gap between the entry and either its beginning or an intact snapshot.
 * </ul>
 */
final class RecordedDisk {
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.\\d+_(\\d+)");

    private final Map<Long, Content> contents = new HashMap<>();
    private final Map<String, Map<String, Long>> rooms = new HashMap<>();
    private final List<Segment> named = new ArrayList<>();
    /** The segments that count, by their first index. */
    private final NavigableMap<Long, Segment> log = new TreeMap<>();

    private long snapshotIndex = -1;
    private long lastIndex = -1;

    /** @param last the highest index that the name allows */
    private record Segment(long first, long last, Content content) {
        long end() {
            List<LogEntry> entries = content.entries;
            boolean fitsName = !entries.isEmpty() && entries.get(0).id().index() == first;
            return fitsName ? Math.min(last, first + entries.size() - 1) : first - 1;
        }
    }

    void reset() {
        contents.clear();
        rooms.clear();
        readNames();
    }

    void synced(Event event) throws MalformedException {
        content(event.inode()).put(event.offset(), event.size(), event.bytes());
        if (SNAPSHOT.matcher(event.name()).matches()) {
            readNames();
        } else {
            joinSegments();
        }
    }

    void names(Event event) {
        Map<String, Long> now = new HashMap<>();
        new String(event.bytes(), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 3))
                .forEach(words -> now.put(words[2], Long.parseLong(words[0])));
        Set<Long> gone =
                new HashSet<>(rooms.getOrDefault(event.name(), Map.of()).values());
        now.values().forEach(gone::remove);
        contents.keySet().removeAll(gone);
        rooms.put(event.name(), now);
        readNames();
    }

    private Content content(long inode) {
        return contents.computeIfAbsent(inode, unknown -> new Content());
    }

    private void readNames() {
        snapshotIndex = -1;
        rooms.getOrDefault("sm", Map.of()).forEach((name, inode) -> {
            Matcher snapshot = SNAPSHOT.matcher(name);
            if (snapshot.matches() && content(inode).isIntactSnapshot()) {
                snapshotIndex = Math.max(snapshotIndex, Long.parseLong(snapshot.group(1)));
            }
        });
        named.clear();
        rooms.getOrDefault("current", Map.of()).forEach((name, inode) -> {
            Matcher segment = SEGMENT.matcher(name);
            if (segment.matches()) {
                boolean open = segment.group(1) != null;
                long first = Long.parseLong(segment.group(open ? 1 : 2));
                named.add(new Segment(first, open ? Long.MAX_VALUE : Long.parseLong(segment.group(3)), content(inode)));
            }
        });
        named.sort(Comparator.comparingLong(Segment::first));
        joinSegments();
    }

    private void joinSegments() {
        log.clear();
        lastIndex = -1;
        for (Segment segment : named) {
            boolean follows = segment.first <= Math.max(lastIndex, snapshotIndex) + 1;
            if (follows && segment.end() >= segment.first) {
                log.put(segment.first, segment);
                lastIndex = segment.end();
            }
        }
    }

    /** The index of the log's last entry; -1 if there is none. */
    long lastIndex() {
        return lastIndex;
    }

    /** The index of the last entry in the newest snapshot; -1 if there is none. */
    long snapshotIndex() {
        return snapshotIndex;
    }

    Optional<LogEntry> at(long index) {
        return Optional.ofNullable(log.floorEntry(index))
                .map(Map.Entry::getValue)
                .filter(segment -> index <= segment.end())
                .map(segment -> segment.content.entries.get((int) (index - segment.first)));
    }

    boolean logHas(LogEntry.Id id) {
        return at(id.index()).filter(entry -> entry.id().equals(id)).isPresent();
    }

    /**
     * The durable bytes of a file. A segment has a header, and then records of length, entry and CRC-32C. A snapshot ends
     * with the SHA-256 of the bytes before it.
     */
    private static final class Content {
        private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
        private static final int HASH_BYTES = 32;

        private final List<LogEntry> entries = new ArrayList<>();
        private byte[] bytes = new byte[0];
        /** The end of the last intact record. */
        private int parsed = HEADER.length;

        void put(int offset, int size, byte[] synced) throws MalformedException {
            if (offset + synced.length > size) {
                throw new MalformedException("the journal has bytes beyond the end of their file");
            }
            if (size < parsed || (synced.length > 0 && offset < parsed)) {
                entries.clear();
                parsed = HEADER.length;
            }
            if (size != bytes.length) {
                bytes = Arrays.copyOf(bytes, size);
            }
            System.arraycopy(synced, 0, bytes, offset, synced.length);
            if (size >= HEADER.length && Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
                for (Optional<byte[]> next = nextRecord(); next.isPresent(); next = nextRecord()) {
                    add(LogEntry.read(next.get()));
                }
            }
        }

        private void add(LogEntry entry) throws MalformedException {
            if (!entries.isEmpty() && entry.id().index() != entries.get(0).id().index() + entries.size()) {
                throw new MalformedException("a segment has " + entry.id() + " out of order");
            }
            entries.add(entry);
        }

        private Optional<byte[]> nextRecord() {
            ByteBuffer rest = ByteBuffer.wrap(bytes).position(parsed);
            long length;
            try {
                length = Proto.Message.readVarint(rest);
            } catch (MalformedException torn) {
                return Optional.empty();
            }
            if (length <= 0 || length > rest.remaining() - Integer.BYTES) {
                return Optional.empty();
            }
            byte[] entry = new byte[(int) length];
            rest.get(entry);
            CRC32C checksum = new CRC32C();
            checksum.update(bytes, parsed, rest.position() - parsed);
            if (rest.getInt() != (int) checksum.getValue()) {
                return Optional.empty();
            }
            parsed = rest.position();
            return Optional.of(entry);
        }

        boolean isIntactSnapshot() {
            int end = bytes.length - HASH_BYTES;
            if (end <= 0) {
                return false;
            }
            try {
                MessageDigest sha = MessageDigest.getInstance("SHA-256");
                sha.update(bytes, 0, end);
                return Arrays.equals(sha.digest(), 0, HASH_BYTES, bytes, end, bytes.length);
            } catch (NoSuchAlgorithmException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }
}
