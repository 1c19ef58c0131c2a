package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.CheckedJson.Fields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The membership that a member saved for its next start, in {@code members.json}, because it differed from
 * raftkms.toml. Commands read it while the member is stopped, and the next start takes it for the configured members.
 * It can lag behind the log, so {@code StoredGroup} decides which of the two counts.
 *
 * @param configured the members in raftkms.toml when this was saved. If raftkms.toml now lists different members, it
 *     has been edited, and the saved membership is ignored
 */
public record MembersFile(
        String clusterId,
        MemberId member,
        List<MemberSettings.Member> configured,
        List<MemberSettings.Member> members) {
    private static final int FORMAT = 1;
    private static final Logger LOG = LoggerFactory.getLogger(MembersFile.class);

    public MembersFile {
        configured = sorted(configured);
        members = sorted(members);
    }

    public void write(DataDirectory directory) throws IOException {
        DurableFiles.replace(directory.members(), encode());
    }

    /**
     * Returns the saved membership if it belongs to this member and was saved for the given members of raftkms.toml.
     * Returns empty otherwise, or if the file is unusable. The member then asks the members in raftkms.toml, as if
     * nothing had been saved.
     */
    public static Optional<List<MemberSettings.Member>> read(
            DataDirectory directory, String clusterId, MemberId member, List<MemberSettings.Member> configured) {
        Path file = directory.members();
        try {
            MembersFile saved = decode(Files.readAllBytes(file));
            if (!saved.clusterId.equals(clusterId) || !saved.member.equals(member)) {
                LOG.warn(
                        "using the members in raftkms.toml, because {} belongs to member {} of cluster " + "{}",
                        file,
                        saved.member,
                        saved.clusterId);
                return Optional.empty();
            }
            boolean counts = Set.copyOf(saved.configured).equals(Set.copyOf(configured));
            return counts ? Optional.of(saved.members) : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | DamagedFileException e) {
            LOG.warn("using the members in raftkms.toml, because {} cannot be used: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    private byte[] encode() {
        ObjectNode fields = CheckedJson.object()
                .put("format", FORMAT)
                .put("cluster", clusterId)
                .put("member", member.toString());
        fields.set("configured", objects(configured));
        fields.set("members", objects(members));
        return CheckedJson.encode(fields);
    }

    private static ObjectNode objects(List<MemberSettings.Member> members) {
        ObjectNode objects = CheckedJson.object();
        for (MemberSettings.Member one : members) {
            objects.putObject(one.id().toString())
                    .put("host", one.host())
                    .put("raft_port", one.raftPort())
                    .put("peer_port", one.peerPort())
                    .put("listener", one.listener());
        }
        return objects;
    }

    static MembersFile decode(byte[] bytes) throws DamagedFileException {
        Fields fields = new Fields(CheckedJson.decode(bytes), FORMAT);
        try {
            return new MembersFile(
                    fields.text("cluster"),
                    MemberId.parse(fields.text("member")),
                    members(fields.objects("configured")),
                    members(fields.objects("members")));
        } catch (IllegalArgumentException e) {
            throw new DamagedFileException(e.getMessage(), e);
        }
    }

    private static List<MemberSettings.Member> members(Map<String, Fields> objects) throws DamagedFileException {
        List<MemberSettings.Member> members = new ArrayList<>();
        for (Map.Entry<String, Fields> one : objects.entrySet()) {
            Fields fields = one.getValue();
            members.add(new MemberSettings.Member(
                    MemberId.parse(one.getKey()),
                    fields.text("host"),
                    (int) fields.number("raft_port"),
                    (int) fields.number("peer_port"),
                    fields.bool("listener")));
        }
        return members;
    }

    private static List<MemberSettings.Member> sorted(List<MemberSettings.Member> members) {
        return members.stream()
                .sorted(Comparator.comparing(one -> one.id().toString()))
                .toList();
    }
}
