package io.raftkms.consensus.storage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.CheckedJson.Fields;
import io.raftkms.consensus.storage.CheckedJson.UnknownFormatException;
import io.raftkms.consensus.storage.DiskFault.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A member's records of the others and the state of its own formation, from {@code peers.json}. The first start creates
 * the file. A member that lost it could not recognise an old copy of another member.
 *
 * @param member the member that owns the file
 * @param firstStartId drawn by the first start on this data directory and never changed; distinguishes this disk from a
 *     new one
 * @param formed true once Raft may run here
 * @param counted the first start ids of all members with which the cluster was counted; empty before the first count,
 *     and always empty in a member that joined a formed cluster
 * @param peers the records of the other members
 */
public record PeersFile(
        MemberId member,
        String firstStartId,
        boolean formed,
        Map<MemberId, String> counted,
        Map<MemberId, PeerRecord> peers) {
    private static final int FORMAT = 1;

    public PeersFile {
        if (!PeerRecord.isStartId(firstStartId) || !counted.values().stream().allMatch(PeerRecord::isStartId)) {
            throw new IllegalArgumentException("start ids must be 32 hex digits");
        }
        counted = sorted(counted);
        peers = sorted(peers);
    }

    /** The content for a data directory on which nothing has run yet. */
    public static PeersFile first(MemberId member, String startId) {
        return new PeersFile(member, startId, false, Map.of(), Map.of());
    }

    public PeersFile counting(Map<MemberId, String> count) {
        return new PeersFile(member, firstStartId, false, count, peers);
    }

    public PeersFile formedWith(Map<MemberId, String> count) {
        return new PeersFile(member, firstStartId, true, count, peers);
    }

    public PeersFile with(MemberId peer, PeerRecord known) {
        Map<MemberId, PeerRecord> more = new TreeMap<>(byText());
        more.putAll(peers);
        more.put(peer, known);
        return new PeersFile(member, firstStartId, formed, counted, more);
    }

    public Optional<PeerRecord> known(MemberId peer) {
        return Optional.ofNullable(peers.get(peer));
    }

    /** True if this member has ever seen the other one in a committed membership. */
    public boolean hasListed(MemberId peer) {
        return counted.containsKey(peer) || known(peer).map(PeerRecord::listed).orElse(false);
    }

    public Optional<String> firstStartOf(MemberId peer) {
        return known(peer).map(PeerRecord::firstStartId).or(() -> Optional.ofNullable(counted.get(peer)));
    }

    /**
     * Reads the file, or creates it on the first start.
     *
     * @param run the record of this start
     * @throws MemberFaultException {@link MessageCode#PEERS_FILE_MISSING}, {@link MessageCode#PEERS_FILE_DAMAGED},
     *     {@link MessageCode#FORMAT_VERSION_UNKNOWN} or {@link MessageCode#IDENTITY_MISMATCH}
     */
    public static PeersFile open(DataDirectory directory, RunRecord run) throws MemberFaultException {
        Path file = directory.peers();
        try {
            PeersFile read = decode(Files.readAllBytes(file));
            if (!read.member.equals(run.member())) {
                throw new MemberFaultException(
                        MessageCode.IDENTITY_MISMATCH,
                        "The file " + file + " belongs to a different member: " + read.member + ", not " + run.member()
                                + ". Never copy files from one member to another. " + Remedy.REPLACE);
            }
            return read;
        } catch (NoSuchFileException e) {
            return begin(directory, run);
        } catch (UnknownFormatException e) {
            throw e.refusal("record of the other members", file);
        } catch (DamagedFileException e) {
            throw new MemberFaultException(
                    MessageCode.PEERS_FILE_DAMAGED,
                    "The file " + file + " is damaged: " + e.getMessage()
                            + ". It is written atomically, so a crash cannot be the cause. " + Remedy.REPLACE,
                    e);
        } catch (IOException e) {
            throw DiskFault.reading(file, e);
        }
    }

    /**
     * Creates the file. It may be missing after a crash between writing run.json and writing this file, but once Raft's
     * directory has had any content, the file must exist.
     */
    private static PeersFile begin(DataDirectory directory, RunRecord run) throws MemberFaultException {
        if (run.raftMayExist()) {
            throw new MemberFaultException(
                    MessageCode.PEERS_FILE_MISSING,
                    "The file " + directory.peers() + " is missing, although this member has run before. "
                            + Remedy.REPLACE);
        }
        PeersFile first = first(run.member(), run.startId());
        try {
            first.write(directory);
        } catch (IOException e) {
            throw DiskFault.writing(directory.peers(), e);
        }
        return first;
    }

    void write(DataDirectory directory) throws IOException {
        DurableFiles.replace(directory.peers(), encode());
    }

    private byte[] encode() {
        ObjectNode fields = CheckedJson.object()
                .put("format", FORMAT)
                .put("member", member.toString())
                .put("firstStartId", firstStartId)
                .put("formed", formed);
        ObjectNode count = fields.putObject("counted");
        counted.forEach((id, first) -> count.putObject(id.toString()).put("firstStartId", first));
        ObjectNode known = fields.putObject("peers");
        peers.forEach((id, peer) -> {
            ObjectNode one = known.putObject(id.toString())
                    .put("firstStartId", peer.firstStartId())
                    .put("startNumber", peer.startNumber())
                    .put("startId", peer.startId())
                    .put("formed", peer.formed())
                    .put("listed", peer.listed())
                    .put("voteTerm", peer.voteTerm());
            peer.forced()
                    .ifPresent(forced -> one.put("forcedTerm", forced.term()).put("forcedIndex", forced.index()));
        });
        return CheckedJson.encode(fields);
    }

    static PeersFile decode(byte[] bytes) throws DamagedFileException {
        Fields fields = new Fields(CheckedJson.decode(bytes), FORMAT);
        PeersFile file;
        try {
            Map<MemberId, String> counted = new TreeMap<>(byText());
            for (Map.Entry<String, Fields> one : fields.objects("counted").entrySet()) {
                counted.put(MemberId.parse(one.getKey()), one.getValue().text("firstStartId"));
            }
            Map<MemberId, PeerRecord> peers = new TreeMap<>(byText());
            for (Map.Entry<String, Fields> one : fields.objects("peers").entrySet()) {
                peers.put(MemberId.parse(one.getKey()), peer(one.getValue()));
            }
            file = new PeersFile(
                    MemberId.parse(fields.text("member")),
                    fields.text("firstStartId"),
                    fields.bool("formed"),
                    counted,
                    peers);
        } catch (IllegalArgumentException e) {
            throw new DamagedFileException(e.getMessage(), e);
        }
        if (!Arrays.equals(file.encode(), bytes)) {
            throw new DamagedFileException("it contains fields that this version of raftkms does not write");
        }
        return file;
    }

    private static PeerRecord peer(Fields one) throws DamagedFileException {
        return new PeerRecord(
                one.text("firstStartId"),
                one.number("startNumber"),
                one.text("startId"),
                one.bool("formed"),
                one.bool("listed"),
                one.number("voteTerm"),
                one.position("forcedTerm", "forcedIndex"));
    }

    private static <T> Map<MemberId, T> sorted(Map<MemberId, T> map) {
        Map<MemberId, T> sorted = new TreeMap<>(byText());
        sorted.putAll(map);
        return Collections.unmodifiableMap(sorted);
    }

    private static Comparator<MemberId> byText() {
        return Comparator.comparing(MemberId::toString);
    }
}
