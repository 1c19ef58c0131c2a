package io.raftkms.consensus.hello;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.storage.LogPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Discovers a membership change that this member missed. While this member was unreachable, the members that it knows
/// may have been replaced. It might then have no member left to ask, and would refuse calls from the members that it
/// needs. Every member therefore reports its membership to any member whose log lacks that entry. It reports only a
/// membership that no leader can discard, because a report keeps the receiver from standing for election.
///
/// How this member handles a reported membership:
///
/// | # | condition                                         | action                                       |
/// |---|---------------------------------------------------|----------------------------------------------|
/// | 1 | this member's log already reaches the entry       | ignore it: the log determines the membership |
/// | 2 | this member is not formed, or has not accepted    | ignore it                                    |
/// |   | the caller's greeting (the caller was removed,    |                                              |
/// |   | belongs to a different cluster, or lost its data) |                                              |
/// | 3 | this member or the caller is not a voter in the   | ignore it                                    |
/// |   | reported membership                               |                                              |
/// | 4 | this member and the callers whose latest report   | wait for more reports                        |
/// |   | has these voters are not a majority of the voters |                                              |
/// | 5 | otherwise                                         | use it until the log has newer information   |
///
/// A removed member cannot cause an older membership to be used. The change that removed it is in the logs of a
/// majority of the older membership, and no member reports a membership that its own log has superseded. The older
/// membership therefore cannot reach a majority here. In addition, a reported membership is never used to count Raft
/// votes: candidates and leaders use the membership in their own log (decision 0056).
public final class MissedGroup {
    private final MemberId self;
    private final Supplier<Optional<LogPosition>> logEnd;
    private final PeerEvidence evidence;
    private final Consumer<GroupConfiguration> found;
    private final Map<MemberId, GroupConfiguration> named = new HashMap<>();

    /**
     * @param logEnd see {@link OwnFacts#logEnd}
     * @param found receives the membership to use, each time a member reports it; must not block
     */
    public MissedGroup(
            MemberId self,
            Supplier<Optional<LogPosition>> logEnd,
            PeerEvidence evidence,
            Consumer<GroupConfiguration> found) {
        this.self = self;
        this.logEnd = logEnd;
        this.evidence = evidence;
        this.found = found;
    }

    /**
     * Whether a member reports its newest membership to another member. A restarted member cannot tell which entries are
     * committed. However, a leader writes the second entry of a change only after the first one is committed. That entry
     * may be in this member's log, or in a report that this member has received.
     */
    boolean isReported(GroupConfiguration newest, HelloFacts to) {
        boolean decided = newest.committed() || !newest.changing() || isCompletedElsewhere(newest);
        return decided && newest.ids().contains(to.member()) && lacks(to.now().end(), newest);
    }

    private synchronized boolean isCompletedElsewhere(GroupConfiguration change) {
        return named.values().stream()
                .anyMatch(reported ->
                        reported.index() > change.index() && reported.voters().equals(change.voters()));
    }

    /** Whether a log ends before the entry of this membership. */
    private static boolean lacks(Optional<LogPosition> end, GroupConfiguration group) {
        return end.map(LogPosition::index).orElse(-1L) < group.index();
    }

    /** @param by the member named in the certificate of the connection */
    void received(MemberId by, GroupConfiguration group) {
        boolean vote = group.voters().contains(self) && group.voters().contains(by);
        if (vote && lacks(logEnd.get(), group) && evidence.accepts(by) && isNamedByMajority(by, group)) {
            found.accept(group);
        }
    }

    private synchronized boolean isNamedByMajority(MemberId by, GroupConfiguration group) {
        named.put(by, group);
        long others = group.voters().stream()
                .filter(voter ->
                        named.containsKey(voter) && named.get(voter).voters().equals(group.voters()))
                .count();
        return 2 * (others + 1) > group.voters().size();
    }
}
