package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.UnknownEntryException;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.LogScan.SegmentScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Reads the content of a member's Raft log from its files. Writes nothing and takes no lock. While the member is
 * running, the end of the open segment can look torn.
 *
 * @param holder the process id of the member that runs on this directory, if the system reports it
 */
public record LogInspection(Path directory, Optional<Long> holder, List<Segment> segments) {
    /** The longest record in bytes, the same limit as in the start checks. */
    private static final int MAX_RECORD = 1 << 20;

    /**
     * One file of the log.
     *
     * @param open whether this segment is still being written
     * @param first the index of the first entry, from the file name
     * @param last the last entry that can be read
     * @param damage describes a torn record or a wrong checksum, with its position in the file
     */
    public record Segment(
            Path file,
            long bytes,
            boolean open,
            long first,
            Optional<LogPosition> last,
            long entries,
            Optional<String> damage) {}

    /**
     * One entry.
     *
     * @param kind Raft's kind of entry: command, configuration or metadata
     * @param entry the command; empty for Raft's own entries and for commands that cannot be decoded
     * @param unknown why a command cannot be decoded
     */
    public record LoggedEntry(LogPosition at, String kind, Optional<Entry> entry, Optional<String> unknown) {}

    /** Descriptions of everything that cannot be read. */
    public List<String> damages() {
        return segments.stream().flatMap(segment -> segment.damage().stream()).toList();
    }

    public static LogInspection of(Path data, Consumer<LoggedEntry> entries) throws IOException {
        DataDirectory directory = new DataDirectory(data);
        List<Segment> segments = new ArrayList<>();
        for (RaftFiles files : StateInspection.groups(directory)) {
            long due = -1;
            long snapshot =
                    files.newestSnapshot().map(newest -> newest.last().index()).orElse(-1L);
            List<RaftFiles.Segment> log = files.segments();
            for (RaftFiles.Segment segment : log) {
                Segment seen = read(segment, log, due, snapshot, entries);
                segments.add(seen);
                due = seen.last().map(last -> last.index() + 1).orElse(due);
            }
        }
        return new LogInspection(
                directory.root(), directory.process().writer().map(ProcessHandle::pid), List.copyOf(segments));
    }

    private static Segment read(
            RaftFiles.Segment segment,
            List<RaftFiles.Segment> log,
            long due,
            long snapshot,
            Consumer<LoggedEntry> entries)
            throws IOException {
        List<LogPosition> last = new ArrayList<>();
        long[] count = {0};
        Optional<String> damage;
        try {
            LogScan.End end = SegmentScan.scanAllowingTornTail(segment, log, MAX_RECORD, entry -> {
                last.clear();
                last.add(new LogPosition(entry.getTerm(), entry.getIndex()));
                count[0]++;
                entries.accept(of(entry));
            });
            // Still damage for a recovery, which cannot ask the other members whether the entry was acknowledged.
            damage = end.torn()
                    .map(tail -> tail.describe()
                            + ". Power was probably lost during the write. The member drops this write at its next start,"
                            + " unless its own files or another member show that the entry was acknowledged.");
        } catch (MemberFaultException e) {
            damage = Optional.of(e.getMessage());
        }
        boolean bridged = segment.start() > due && segment.start() <= snapshot + 1;
        if (damage.isEmpty() && due >= 0 && segment.start() != due && !bridged) {
            damage = Optional.of("The log segment " + segment.file() + " begins at entry " + segment.start()
                    + ", but entry " + due + " is expected. Either a segment is missing, or this segment does not"
                    + " belong to this log.");
        }
        return new Segment(
                segment.file(),
                Files.size(segment.file()),
                segment.open(),
                segment.start(),
                last.stream().findFirst(),
                count[0],
                damage);
    }

    private static LoggedEntry of(LogEntryProto entry) {
        LogPosition at = new LogPosition(entry.getTerm(), entry.getIndex());
        return switch (entry.getLogEntryBodyCase()) {
            case STATEMACHINELOGENTRY -> command(at, entry);
            case CONFIGURATIONENTRY -> new LoggedEntry(at, "configuration", Optional.empty(), Optional.empty());
            case METADATAENTRY -> new LoggedEntry(at, "metadata", Optional.empty(), Optional.empty());
            case LOGENTRYBODY_NOT_SET -> new LoggedEntry(at, "empty", Optional.empty(), Optional.empty());
        };
    }

    private static LoggedEntry command(LogPosition at, LogEntryProto entry) {
        try {
            byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
            return new LoggedEntry(at, "command", Optional.of(CommandCodec.decode(bytes)), Optional.empty());
        } catch (UnknownEntryException e) {
            return new LoggedEntry(at, "command", Optional.empty(), Optional.of(e.getMessage()));
        }
    }

    /**
     * A member as named in the membership.
     *
     * @param peerPort the address of its peer port; if the membership does not contain it, the port after the Raft port
     */
    public record Known(MemberId id, SocketAddressText raftPort, SocketAddressText peerPort) {}

    /**
     * The members of the newest membership, including listeners; during a change, also the members of the previous
     * membership. Empty before the first election. Skips unreadable files, because other checks report them.
     *
     * @param data a member's data directory, or a copy
     */
    public static List<Known> members(Path data) throws IOException {
        Map<MemberId, Known> known = new LinkedHashMap<>();
        for (RaftFiles files : StateInspection.groups(new DataDirectory(data))) {
            for (RaftConfigurationProto group : newest(files)) {
                Stream.of(group.getPeersList(), group.getOldPeersList(), group.getListenersList())
                        .flatMap(List::stream)
                        .flatMap(peer -> known(peer).stream())
                        .forEach(one -> known.put(one.id(), one));
            }
        }
        return List.copyOf(known.values());
    }

    /** Whether the newest membership in a data directory names this member as a listener. */
    public static boolean isListener(Path data, MemberId member) throws IOException {
        for (RaftFiles files : StateInspection.groups(new DataDirectory(data))) {
            if (newest(files).stream()
                    .flatMap(group -> group.getListenersList().stream())
                    .anyMatch(peer -> peer.getId().toStringUtf8().equals(member.toString()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Reads the newest membership from the membership file and from the log, because after a crash either can be newer.
     */
    private static List<RaftConfigurationProto> newest(RaftFiles files) throws IOException {
        List<RaftConfigurationProto> found = new ArrayList<>();
        if (Files.exists(files.configurationFile())) {
            try {
                LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(files.configurationFile()));
                found.add(entry.getConfigurationEntry());
            } catch (InvalidProtocolBufferException _) {
                // Ignore an unreadable file: the log contains the membership too.
            }
        }
        RaftConfigurationProto[] last = new RaftConfigurationProto[1];
        for (RaftFiles.Segment segment : files.segments()) {
            try {
                SegmentScan.scan(segment, MAX_RECORD, entry -> {
                    if (entry.hasConfigurationEntry()) {
                        last[0] = entry.getConfigurationEntry();
                    }
                });
            } catch (MemberFaultException _) {
                // Use the entries before the damage.
            }
        }
        if (last[0] != null) {
            found.add(last[0]);
        }
        return found;
    }

    private static Optional<Known> known(RaftPeerProto peer) {
        Optional<SocketAddressText> raft = SocketAddressText.split(peer.getAddress());
        if (raft.isEmpty()) {
            return Optional.empty();
        }
        SocketAddressText next =
                new SocketAddressText(raft.get().host(), raft.get().port() + 1);
        try {
            return Optional.of(new Known(
                    MemberId.parse(peer.getId().toStringUtf8()),
                    raft.get(),
                    SocketAddressText.split(peer.getClientAddress()).orElse(next)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
