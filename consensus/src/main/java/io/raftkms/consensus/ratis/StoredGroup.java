package io.raftkms.consensus.ratis;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.NullMarked;

/// Says who is a member until Raft runs. The answer comes from the files from which Ratis will load its membership, so
/// that the hello never waits for a majority other than Raft's (decision 0130).
///
/// | Newest configuration entry in Raft's files     | Members                | The hello needs a majority of |
/// |------------------------------------------------|------------------------|-------------------------------|
/// | any entry, if only one member is configured    | that member            | nobody else                   |
/// | there is none, or it does not name this member | the configured members | the configured voters         |
/// | the configuration is newer                     | the configured members | the configured voters         |
/// | it begins a change                             | its new members        | the new or the old voters     |
/// | any other entry                                | its members            | its voters                    |
///
/// - An entry does not name a member that is joining or being removed.
/// - The configuration is newer, as beside a restored log, if it has a voter that this member has never known, or lacks
///   a founding member of the entry.
/// - The old voters count because a leader may discard the entry that begins a change.
///
/// @param group the membership, which is not known to be committed
/// @param oldVoters the voters before a change that is in progress; otherwise empty
/// @param dropped the voters of the log that a newer configuration no longer lists
@NullMarked
public record StoredGroup(GroupConfiguration group, List<MemberSettings.Member> oldVoters, Set<MemberId> dropped) {
    /**
     * @param entries the configuration entries in Raft's files, oldest first
     * @param founders the members with which this member has formed the cluster
     * @param known whether this member's other files show that a member is or was in the cluster
     */
    public static StoredGroup of(
            List<LogEntryProto> entries,
            MemberId self,
            List<MemberSettings.Member> configured,
            Set<MemberId> founders,
            Predicate<MemberId> known) {
        StoredGroup fallback = new StoredGroup(GroupConfiguration.configured(configured), List.of(), Set.of());
        if (entries.isEmpty() || configured.size() == 1) {
            return fallback;
        }
        List<StoredGroup> history =
                entries.stream().map(entry -> of(entry, configured)).toList();
        StoredGroup newest = history.getLast();
        boolean hasStranger = fallback.group.voters().stream()
                .anyMatch(voter -> !known.test(voter) && history.stream().noneMatch(stored -> stored.names(voter)));
        boolean lacksFounder =
                newest.group.voters().stream().anyMatch(voter -> founders.contains(voter) && !fallback.names(voter));
        if (hasStranger || lacksFounder) {
            Set<MemberId> dropped = newest.group.voters().stream()
                    .filter(voter -> !fallback.names(voter))
                    .collect(Collectors.toUnmodifiableSet());
            return new StoredGroup(fallback.group, List.of(), dropped);
        }
        return newest.names(self) ? newest : fallback;
    }

    /**
     * Whether the hello may count from a membership that other members report. A removed member reports its own last one,
     * which can be newer than a restored log, and still older than the configuration.
     */
    public boolean yieldsTo(GroupConfiguration reported) {
        return Collections.disjoint(reported.voters(), dropped);
    }

    private boolean names(MemberId id) {
        return everyone().stream().anyMatch(member -> member.id().equals(id));
    }

    private static StoredGroup of(LogEntryProto entry, List<MemberSettings.Member> configured) {
        RaftConfigurationProto logged = entry.getConfigurationEntry();
        List<MemberSettings.Member> members = Stream.concat(
                        members(logged.getPeersList(), false, configured),
                        members(logged.getListenersList(), true, configured))
                .toList();
        List<MemberSettings.Member> old =
                members(logged.getOldPeersList(), false, configured).toList();
        return new StoredGroup(new GroupConfiguration(entry.getIndex(), false, !old.isEmpty(), members), old, Set.of());
    }

    private static Stream<MemberSettings.Member> members(
            List<RaftPeerProto> peers, boolean listeners, List<MemberSettings.Member> configured) {
        return peers.stream()
                .map(peer -> GroupLayout.member(ProtoUtils.toRaftPeer(peer), listeners))
                .map(member -> GroupConfiguration.withAddressFrom(configured, member));
    }

    /** The members and the old voters. A member can be listed twice. */
    public List<MemberSettings.Member> everyone() {
        return Stream.concat(group.members().stream(), oldVoters.stream()).toList();
    }

    public Set<MemberId> oldVoterIds() {
        return oldVoters.stream().map(MemberSettings.Member::id).collect(Collectors.toUnmodifiableSet());
    }
}
