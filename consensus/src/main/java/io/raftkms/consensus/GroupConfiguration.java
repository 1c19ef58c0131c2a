package io.raftkms.consensus;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The membership of the cluster, from the newest configuration entry in this member's log. An entry takes effect as
 * soon as it is in the log, committed or not. Once the log has such an entry, the members in raftkms.toml are ignored.
 *
 * @param index the index of the configuration entry; -1 if the log has none, in which case the members come from
 *     raftkms.toml
 * @param committed whether this member knows that the entry is committed
 * @param changing whether a change is in progress, during which majorities of both the old and the new members are
 *     needed
 * @param members the members; during a change, the new ones
 */
public record GroupConfiguration(long index, boolean committed, boolean changing, List<MemberSettings.Member> members) {
    public GroupConfiguration {
        members = List.copyOf(members);
    }

    /** The members in raftkms.toml, or none. */
    public static GroupConfiguration configured(List<MemberSettings.Member> members) {
        return new GroupConfiguration(-1, false, false, members);
    }

    /** The same membership, in which each of the configured members has its configured address. */
    public GroupConfiguration withAddressesFrom(List<MemberSettings.Member> configured) {
        return new GroupConfiguration(
                index,
                committed,
                changing,
                members.stream().map(one -> withAddressFrom(configured, one)).toList());
    }

    /** The member with its configured address, or unchanged if it is not configured. Its role stays the same. */
    public static MemberSettings.Member withAddressFrom(
            List<MemberSettings.Member> configured, MemberSettings.Member member) {
        return configured.stream()
                .filter(one -> one.id().equals(member.id()))
                .findFirst()
                .map(one -> new MemberSettings.Member(
                        one.id(), one.host(), one.raftPort(), one.peerPort(), member.listener()))
                .orElse(member);
    }

    public boolean settled() {
        return committed && !changing;
    }

    public Optional<MemberSettings.Member> find(MemberId id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    public Optional<MemberSettings.Member> named(String name) {
        return members.stream()
                .filter(member -> member.id().name().equals(name))
                .findFirst();
    }

    public Set<MemberId> ids() {
        return members.stream().map(MemberSettings.Member::id).collect(Collectors.toUnmodifiableSet());
    }

    public Set<MemberId> voters() {
        return ids(false);
    }

    /** The voters that are not witnesses. Only they hold keys, serve relays and sign definitions. */
    public List<MemberSettings.Member> votersWithKeys() {
        return members.stream()
                .filter(member -> !member.listener() && !member.id().isWitness())
                .toList();
    }

    public boolean isVoterWithKeys(MemberId id) {
        return votersWithKeys().stream().anyMatch(member -> member.id().equals(id));
    }

    public Set<MemberId> listeners() {
        return ids(true);
    }

    private Set<MemberId> ids(boolean listener) {
        return members.stream()
                .filter(member -> member.listener() == listener)
                .map(MemberSettings.Member::id)
                .collect(Collectors.toUnmodifiableSet());
    }
}
