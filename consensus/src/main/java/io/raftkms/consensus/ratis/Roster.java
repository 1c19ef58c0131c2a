package io.raftkms.consensus.ratis;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Decides who may call this member.
///
/// The permissions are based on the newest membership in this member's log:
///
/// | Caller                                                    | Raft's messages, status | Sign |
/// |-----------------------------------------------------------|-------------------------|------|
/// | removed                                                   | no                      | no   |
/// | voter                                                     | yes                     | yes  |
/// | witness, or listener                                      | yes                     | no   |
/// | not a member, but configured in raftkms.toml, or admitted | yes                     | no   |
/// | anybody else                                              | no                      | no   |
///
/// Relays have methods of their own. Only relays may call those methods, and relays may call no others.
///
/// A configured member may call even if it is not in the log yet, because this member's log may be outdated. The others
/// may have added the caller while this member was unreachable, and elected it leader. The same applies to a member
/// that was admitted because other members reported it (`ClusterMember.acceptMessagesFrom`). Raft itself accepts
/// messages from any sender. It stays safe because majorities are counted using the membership in the log (decision
/// 0004).
public final class Roster {
    private final GroupConfiguration configured;
    private final Supplier<GroupConfiguration> group;
    private final Set<MemberId> admitted = ConcurrentHashMap.newKeySet();
    private final Predicate<MemberId> removed;

    /**
     * @param configured the members in raftkms.toml
     * @param group the newest membership in this member's log
     * @param removed whether a member's removal is known to be committed
     */
    public Roster(GroupConfiguration configured, Supplier<GroupConfiguration> group, Predicate<MemberId> removed) {
        this.configured = configured;
        this.group = group;
        this.removed = removed;
    }

    /**
     * True if the caller may send Raft messages and status requests. Checked for every call, because the membership may
     * change while a connection is open.
     */
    boolean mayCall(MemberId caller) {
        GroupConfiguration now = group.get();
        boolean expected = configured.ids().contains(caller) || admitted.contains(caller);
        return !wasRemoved(caller) && (expected || now.ids().contains(caller));
    }

    /** True if no membership in the log names this member yet. The other members do not answer its calls until then. */
    boolean isJoining(MemberId self) {
        GroupConfiguration now = group.get();
        return now.index() < 0 || !now.ids().contains(self);
    }

    boolean wasRemoved(MemberId caller) {
        return removed.test(caller);
    }

    /** True if the caller may forward signing requests. */
    public boolean maySign(MemberId caller) {
        GroupConfiguration now = group.get();
        return !caller.isWitness()
                && (now.index() < 0 ? configured : now).voters().contains(caller);
    }

    /**
     * The index of the current configuration entry, if it is committed. It is reported to callers that are not members.
     */
    public OptionalLong group() {
        GroupConfiguration now = group.get();
        return now.settled() ? OptionalLong.of(now.index()) : OptionalLong.empty();
    }

    /** See {@code ClusterMember.acceptMessagesFrom}. */
    public void acceptMessagesFrom(Set<MemberId> members) {
        admitted.addAll(members);
    }
}
