package io.raftkms.consensus.hello;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.storage.LogPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the membership that this member has missed. While it was away, members that it knows may have been
 * replaced. Then nobody may be left whom it would ask, and it would refuse the calls of those that it needs. So
 * each member that runs tells the others of a membership whose entry their log lacks.
 *
 * <table>
 * <caption>What this member does with a membership that another one names</caption>
 * <tr><td>its own log reaches the entry<td>ignores it: the log says who is a member
 * <tr><td>it has not accepted the greeting of the caller (removed, of another cluster, without its data), or is not
 *     formed itself<td>ignores it
 * <tr><td>the membership gives this member or the caller no vote<td>ignores it
 * <tr><td>with this member, the callers that name it last are no majority of its voters<td>waits for others
 * <tr><td>else<td>uses it until its log says more
 * </table>
 *
 * <p>A member that was removed cannot bring an older membership into use. The change that removed it is in the logs
 * of a majority of the older membership, and no member names a membership that its log has replaced. So the older
 * one finds no majority here. And what is used never counts votes: a candidate and a leader count by their own log
 * (decision 0056).
 */
public final class MissedGroup {
    private final Supplier<HelloFacts> self;
    private final PeerEvidence evidence;
    private final Consumer<GroupConfiguration> found;
    private final Map<MemberId, GroupConfiguration> named = new HashMap<>();

    /** @param found gets the membership to use, again each time that a member names it; must not block */
    public MissedGroup(Supplier<HelloFacts> self, PeerEvidence evidence, Consumer<GroupConfiguration> found) {
        this.self = self;
        this.evidence = evidence;
        this.found = found;
    }

    /** Whether the log of a member ends before the entry of this membership. */
    static boolean lacks(HelloFacts member, GroupConfiguration group) {
        return member.now().end().map(LogPosition::index).orElse(-1L) < group.index();
    }

    /** @param by the member named in the certificate of the connection */
    void received(MemberId by, GroupConfiguration group) {
        HelloFacts own = self.get();
        boolean vote = group.voters().contains(own.member()) && group.voters().contains(by);
        if (vote && lacks(own, group) && evidence.accepts(by) && isNamedByMajority(by, group)) {
            found.accept(group);
        }
    }

    private synchronized boolean isNamedByMajority(MemberId by, GroupConfiguration group) {
        named.put(by, group);
        long others = group.voters().stream()
                .filter(voter -> named.containsKey(voter) && isSame(named.get(voter), group))
                .count();
        return 2 * (others + 1) > group.voters().size();
    }

    private static boolean isSame(GroupConfiguration one, GroupConfiguration other) {
        return one.index() == other.index() && one.voters().equals(other.voters());
    }
}
