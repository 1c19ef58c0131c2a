package io.raftkms.consensus.ratis;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DataDirectory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Converts the configured members to a Ratis group. Peer ids are {@code name#nonce}; the group id is derived from the
 * cluster id.
 */
public final class GroupLayout {
    private static final String GROUP_NAME_PREFIX = "raftkms cluster ";

    private final MemberSettings settings;
    private final MemberSettings.Member self;

    private GroupLayout(MemberSettings settings, MemberSettings.Member self) {
        this.settings = settings;
        this.self = self;
    }

    /** @throws MemberFaultException {@link MessageCode#GROUP_INVALID} or {@link MessageCode#EVEN_CLUSTER} */
    public static GroupLayout of(MemberSettings settings) throws MemberFaultException {
        Set<MemberId> ids = new HashSet<>();
        for (MemberSettings.Member member : settings.members()) {
            if (!ids.add(member.id())) {
                throw new MemberFaultException(
                        MessageCode.GROUP_INVALID, "Member " + member.id() + " is configured twice in raftkms.toml.");
            }
        }
        MemberSettings.Member self = settings.members().stream()
                .filter(member -> member.id().equals(settings.self()))
                .findFirst()
                .orElseThrow(() -> new MemberFaultException(
                        MessageCode.GROUP_INVALID,
                        "This member " + settings.self() + " is not among the configured members " + ids + "."));
        long voters =
                settings.members().stream().filter(member -> !member.listener()).count();
        if (voters == 0) {
            throw new MemberFaultException(
                    MessageCode.GROUP_INVALID, "All configured members are listeners, so no leader can be elected.");
        }
        if (settings.members().stream()
                .allMatch(member -> member.listener() || member.id().isWitness())) {
            throw new MemberFaultException(
                    MessageCode.GROUP_INVALID, "All configured voters are witnesses, so no member can sign.");
        }
        if (voters % 2 == 0 && !settings.allowEven()) {
            throw new MemberFaultException(
                    MessageCode.EVEN_CLUSTER,
                    "A cluster of " + voters + " members tolerates no more failures than a cluster of "
                            + (voters - 1) + ". The extra member only makes a failure more likely. Configure an odd"
                            + " number of members, or set "
                            + "allow_even = true.");
        }
        return new GroupLayout(settings, self);
    }

    public MemberSettings.Member self() {
        return self;
    }

    public GroupConfiguration configured() {
        return GroupConfiguration.configured(settings.members());
    }

    public RaftGroupId groupId() {
        return groupId(settings.clusterId());
    }

    /** The directory in which Ratis keeps this cluster's log, Raft votes and snapshots. */
    public Path directory() {
        return new DataDirectory(settings.dataDirectory()).raft().resolve(directoryName());
    }

    public String directoryName() {
        return groupId().getUuid().toString();
    }

    /**
     * The Ratis group to start with while the log has no configuration entry.
     *
     * @param joins whether this member joins a running cluster. It then starts as a listener, which follows the leader
     *     and never stands for election, even if the cluster will add it as a voter
     */
    public RaftGroup group(boolean joins) {
        List<RaftPeer> peers = settings.members().stream()
                .map(member -> peer(member, member.listener() || (joins && member.equals(self))))
                .toList();
        return RaftGroup.valueOf(groupId(), peers);
    }

    public static RaftGroupId groupId(String clusterId) {
        byte[] name = (GROUP_NAME_PREFIX + clusterId).getBytes(StandardCharsets.UTF_8);
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name));
    }

    public static RaftPeerId peerId(MemberId id) {
        return RaftPeerId.valueOf(id.toString());
    }

    public static MemberId memberId(RaftPeerId id) {
        return MemberId.parse(id.toString());
    }

    public static MemberId memberId(ServerRpcProto peer) {
        return memberId(RaftPeerId.valueOf(peer.getId().getId()));
    }

    /**
     * The member as it appears in configuration entries. The client address holds the address of its peer port, so that
     * other members can find it in the log.
     */
    public static RaftPeer peer(MemberSettings.Member member) {
        return peer(member, member.listener());
    }

    private static RaftPeer peer(MemberSettings.Member member, boolean listener) {
        return RaftPeer.newBuilder()
                .setId(peerId(member.id()))
                .setAddress(SocketAddressText.join(member.host(), member.raftPort()))
                .setClientAddress(SocketAddressText.join(member.host(), member.peerPort()))
                .setStartupRole(listener ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .build();
    }

    public static MemberSettings.Member member(RaftPeer peer, boolean listener) {
        SocketAddressText raft = SocketAddressText.split(peer.getAddress())
                .orElseThrow(() -> new IllegalStateException("no address in " + peer.getDetails()));
        int peerPort = SocketAddressText.split(peer.getClientAddress())
                .map(SocketAddressText::port)
                .orElse(raft.port() + 1);
        return new MemberSettings.Member(memberId(peer.getId()), raft.host(), raft.port(), peerPort, listener);
    }
}
