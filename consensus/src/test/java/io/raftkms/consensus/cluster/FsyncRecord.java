package io.raftkms.consensus.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftkms.consensus.storage.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.NullMarked;

/**
 * The entries and the term that one member has fsynced. They are read from the bytes that {@link PosixDisk} keeps, so
 * nothing depends on what the member believes. Not thread-safe.
 */
@NullMarked
final class FsyncRecord implements AutoCloseable {
    private static final Pattern SEGMENT = Pattern.compile(".*/current/log_(?:inprogress_\\d+|\\d+-(\\d+))");
    private static final Pattern SNAPSHOT = Pattern.compile(".*/sm/snapshot\\.\\d+_(\\d+)");
    private static final Pattern VOTE_FILE = Pattern.compile(".*/current/raft-meta(\\.forced)?");
    private static final Pattern TERM = Pattern.compile("(?m)^term=(\\d+)$");
    private static final int HEADER_BYTES = 8;
    private static final int CHECKSUM_BYTES = 4;

    final PosixDisk disk;
    private final Set<LogPosition> entries = new HashSet<>();
    private final Set<LogPosition> everFsynced = new HashSet<>();
    private final NavigableMap<LogPosition, LogEntryProto> configurations = new TreeMap<>();
    private long snapshot;
    private long term;

    /** Everything that exists now is durable. */
    FsyncRecord(Path home) throws IOException {
        disk = new PosixDisk(home);
        read();
    }

    void synced(Path file) throws IOException {
        disk.synced(file);
        read();
    }

    /** Whether the entry is in an fsynced segment with an fsynced name, or in such a snapshot. */
    boolean has(LogPosition entry) {
        return entry.index() <= snapshot || entries.contains(entry);
    }

    /** Like {@link #has}, but the entry may have been truncated since. */
    boolean hasHad(LogPosition entry) {
        return has(entry) || everFsynced.contains(entry);
    }

    /** The configuration entries in the fsynced segments. */
    NavigableMap<LogPosition, LogEntryProto> configurations() {
        return configurations;
    }

    long term() {
        return term;
    }

    private void read() throws IOException {
        entries.clear();
        configurations.clear();
        snapshot = -1;
        term = 0;
        for (Map.Entry<String, byte[]> file : disk.fsynced().files().entrySet()) {
            byte[] content = file.getValue();
            Matcher segment = SEGMENT.matcher(file.getKey());
            Matcher snapshotName = SNAPSHOT.matcher(file.getKey());
            if (segment.matches()) {
                readSegment(content, segment.group(1) == null ? Long.MAX_VALUE : Long.parseLong(segment.group(1)));
            } else if (snapshotName.matches() && content.length > 0) {
                snapshot = Math.max(snapshot, Long.parseLong(snapshotName.group(1)));
            } else if (VOTE_FILE.matcher(file.getKey()).matches()) {
                Matcher line = TERM.matcher(new String(content, ISO_8859_1));
                term = Math.max(term, line.find() ? Long.parseLong(line.group(1)) : 0);
            }
        }
        everFsynced.addAll(entries);
    }

    /** Each record is a length, an entry and a checksum. Zeros follow the last record of an open segment. */
    private void readSegment(byte[] content, long lastIndex) throws IOException {
        CodedInputStream records = CodedInputStream.newInstance(content);
        records.skipRawBytes(Math.min(HEADER_BYTES, content.length));
        while (!records.isAtEnd()) {
            int length = records.readRawVarint32();
            if (length == 0) {
                return;
            }
            LogEntryProto entry = LogEntryProto.parseFrom(records.readRawBytes(length));
            records.skipRawBytes(CHECKSUM_BYTES);
            if (entry.getIndex() <= lastIndex) {
                LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
                entries.add(position);
                if (entry.hasConfigurationEntry()) {
                    configurations.put(position, entry);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
