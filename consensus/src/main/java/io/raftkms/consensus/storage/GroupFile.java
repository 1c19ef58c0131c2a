package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DiskFault.Repair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The membership file of Ratis, {@code raft-meta.conf}: the newest configuration entry. If Ratis cannot find the file,
 * it continues with the configured members. After a change of membership these are the wrong
 * members, and a majority of them could commit entries.
 *
 * <p>The last durable version of the file has a second name, a hard link that Ratis does not know about, because Ratis
 * renames its new file into place even after a failed write (decision 0009). Protobuf writes an entry in pieces, so
 * the file is then empty or has only the beginning of an entry.
 *
 * <p>Such an unfinished file was never acknowledged: nothing follows Ratis's write until {@link #require} has made a
 * complete file durable under both names. The second name therefore has the last acknowledged membership, and restoring
 * it leaves the files as after a kill just before the write. The newer membership is still in the log or in the record
 * of {@link SnapshotInstallation}. Cutting an acknowledged file cannot bring an older membership back: the second name
 * has the same membership, or is cut too. A start refuses any other damage.
 */
public final class GroupFile {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFile.class);

    /** The tags of an entry's fields. Protobuf writes them in this order, and leaves out a number that is 0. */
    private static final int TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;

    private static final int INDEX_TAG = LogEntryProto.INDEX_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;
    private static final int MEMBERSHIP_TAG =
            LogEntryProto.CONFIGURATIONENTRY_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final RaftFiles files;
    private final Path file;
    private final Path forced;

    GroupFile(RaftFiles files) {
        this.files = files;
        file = files.configurationFile();
        forced = files.forcedConfigurationFile();
    }

    /**
     * The membership file of a Raft directory.
     *
     * @param current {@code raft/GROUP-UUID/current}
     */
    public static GroupFile in(Path current) {
        return new GroupFile(new RaftFiles(current));
    }

    /**
     * Makes sure that this membership or a later one is durable in the file when this method returns. Ratis does not repair
     * a failed write, and never fsyncs the directory. If the file has an older membership, this method replaces it:
     * either Ratis's write failed, or an entry applied at the same time replaced the newer file. A failed write
     * can also leave an uncommitted membership with the same index, which this method replaces too.
     */
    public void require(LogEntryProto group) throws IOException {
        if (indexIn(file) >= group.getIndex() && !contradicts(group)) {
            DurableFiles.force(file);
        } else {
            DurableFiles.replace(file, group.toByteArray());
        }
        keep(group);
        DurableFiles.forceDirectory(file.getParent());
    }

    /**
     * Fails if a starting Ratis has not read the file. That can happen after the start checks, for lack of a descriptor.
     *
     * @param loaded the index of the membership that Ratis has; -1 for the configured members
     */
    public void requireLoaded(long loaded) throws IOException {
        if (indexIn(file) > loaded) {
            throw new IOException("the membership file " + file + " could not be read");
        }
    }

    /** Like {@link #require}, but also replaces a membership with a higher index, which was never committed. */
    void replace(LogEntryProto group) throws IOException {
        DurableFiles.replace(file, group.toByteArray());
        require(group);
    }

    /** Saves the membership of a received snapshot, unless the file has a later one or one from after the snapshot. */
    void catchUp(LogEntryProto group, long snapshotIndex) throws IOException {
        long saved = indexIn(file);
        if (saved < group.getIndex() && saved <= snapshotIndex) {
            require(group);
        }
    }

    /**
     * Replaces the file if the log has a different membership at the same index, because Ratis would not start. A
     * snapshot brings the leader's newest membership, which the next leader may replace before it is committed.
     *
     * <p>The file stays if the newest snapshot contains that index. An interrupted purge can leave entries there that
     * were never committed.
     *
     * @param logged the configuration entries of the log, by index
     */
    void followLog(Map<Long, LogEntryProto> logged) throws IOException {
        long snapshotIndex =
                files.newestSnapshot().map(newest -> newest.last().index()).orElse(-1L);
        LogEntryProto own = logged.get(indexIn(file));
        if (own != null && own.getIndex() > snapshotIndex && contradicts(own)) {
            replace(own);
        }
    }

    /** Whether the file has a different membership at the index of this entry. */
    private boolean contradicts(LogEntryProto group) throws IOException {
        return read(file)
                .filter(saved -> saved.getIndex() == group.getIndex())
                .filter(saved -> !saved.getConfigurationEntry().equals(group.getConfigurationEntry()))
                .isPresent();
    }

    /**
     * Creates the file's second name (the hard link). Ratis may replace the file at any moment, so this checks the
     * content through a temporary link first.
     */
    private void keep(LogEntryProto group) throws IOException {
        try {
            Path held = DurableFiles.link(file, forced);
            if (indexIn(held) >= group.getIndex()) {
                DurableFiles.putLink(held, forced);
                return;
            }
        } catch (NoSuchFileException _) {
            // Treat it like an older file.
        }
        DurableFiles.replace(forced, group.toByteArray());
    }

    private static long indexIn(Path file) throws IOException {
        return read(file).map(LogEntryProto::getIndex).orElse(-1L);
    }

    private static Optional<LogEntryProto> read(Path file) throws IOException {
        try {
            return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)))
                    .filter(LogEntryProto::hasConfigurationEntry);
        } catch (NoSuchFileException | InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    /** The membership in the file; empty if there is no file yet. */
    Optional<LogEntryProto> saved() throws IOException {
        return read(file);
    }

    public Path path() {
        return file;
    }

    /**
     * Undoes a failed write, which has left an unfinished file. Without a durable version, this is possible only for the
     * very first write.
     *
     * @param applied the last entry that this member is known to have applied
     */
    static void restore(RaftFiles files, Optional<LogPosition> applied) throws IOException {
        Path file = files.configurationFile();
        Path forced = files.forcedConfigurationFile();
        if (!Files.exists(file) || !isUnfinished(Files.readAllBytes(file))) {
            return;
        }
        if (Files.exists(forced)) {
            LOG.warn("{} is incomplete after a failed write; restored the last durable membership", file);
            DurableFiles.copy(forced, file);
        } else if (applied.isEmpty()
                || new SnapshotInstallation(files.current())
                        .membershipOf(applied.get())
                        .isPresent()) {
            Files.delete(file);
        }
    }

    /** Whether the bytes begin like a configuration entry, and end before that entry does. */
    private static boolean isUnfinished(byte[] bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        try {
            int tag = in.readRawByte();
            for (int number : List.of(TERM_TAG, INDEX_TAG)) {
                if (tag == number) {
                    in.readUInt64();
                    tag = in.readRawByte();
                }
            }
            return tag == MEMBERSHIP_TAG && in.readUInt64() > bytes.length - in.getTotalBytesRead();
        } catch (InvalidProtocolBufferException _) {
            return in.isAtEnd();
        }
    }

    /**
     * Requires the file if there is a snapshot or the log does not begin with its first entry: the log may then lack
     * the current membership, and Ratis would use the configured members.
     */
    static void requireExists(RaftFiles files) throws MemberFaultException {
        boolean begun;
        try {
            begun = files.newestSnapshot().isPresent()
                    || files.segments().stream().findFirst().stream().anyMatch(first -> first.start() > 0);
        } catch (IOException e) {
            throw DiskFault.reading(files.current(), e);
        }
        if (begun && !Files.exists(files.configurationFile())) {
            throw new MemberFaultException(
                    MessageCode.RAFT_GROUP_FILE_DAMAGED,
                    "The membership file " + files.configurationFile()
                            + " is missing. The membership cannot be recovered from the Raft log, because older log"
                            + " entries may have been deleted. "
                            + Repair.REPLACE);
        }
    }

    /**
     * Checks that the file is readable. A missing file passes, because Ratis writes it only after the first entry;
     * {@link #requireExists} checks when it must exist.
     */
    static void check(Path file) throws IOException, MemberFaultException {
        if (!Files.exists(file)) {
            return;
        }
        try {
            if (LogEntryProto.parseFrom(Files.readAllBytes(file)).hasConfigurationEntry()) {
                return;
            }
        } catch (InvalidProtocolBufferException e) {
            throw damaged(file, e);
        }
        throw damaged(file, null);
    }

    private static MemberFaultException damaged(Path file, Exception cause) {
        return new MemberFaultException(
                MessageCode.RAFT_GROUP_FILE_DAMAGED,
                "The membership file " + file
                        + " does not contain a valid membership. The membership cannot be recovered reliably "
                        + "from other files. "
                        + Repair.REPLACE,
                cause);
    }
}
