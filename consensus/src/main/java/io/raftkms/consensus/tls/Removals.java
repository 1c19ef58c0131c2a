package io.raftkms.consensus.tls;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// The members that the cluster has removed, as far as one member or relay knows. All steps are pure functions.
///
/// How an id enters and leaves the list. The first matching row applies:
///
/// | if                                                                           | the id is   |
/// |------------------------------------------------------------------------------|-------------|
/// | the newest committed membership in this member's log lists the id            | not removed |
/// | an earlier committed membership listed the id                                | removed     |
/// | two other members list the id in a membership that is newer than its removal | not removed |
/// | two other members report that the id was removed                             | removed     |
/// | otherwise                                                                    | unchanged   |
///
/// Reports matter to relays, which have no log, and to members that never saw the id because they joined later or
/// installed a snapshot. One report is never enough, because its sender may be compromised. Senders with one name count
/// once, because a compromised member can ask for a second id when its certificate is renewed.
///
/// No leader adds a removed id again. An id can still leave the list, because a stored log may have such an addition,
/// and because a compromised leader can send a false membership.
///
/// @param index the log index from which `members` has been the committed membership
/// @param members empty on a relay, and on a member that has not seen a committed membership yet
/// @param removed for each removed member, the log index of a committed membership without it
public record Removals(long index, Set<MemberId> members, Map<MemberId, Long> removed) {
    public static final Removals NONE = new Removals(0, Set.of(), Map.of());

    public Removals {
        members = Set.copyOf(members);
        removed = Map.copyOf(removed);
    }

    public boolean contains(MemberId member) {
        return removed.containsKey(member);
    }

    /**
     * Whether {@link #following} would use this membership. Every election repeats the membership in a new log entry,
     * which changes nothing here.
     */
    public boolean isOutdatedBy(GroupConfiguration group) {
        return group.settled()
                && group.index() >= 0
                && (members.isEmpty() || (group.index() > index && !group.ids().equals(members)));
    }

    /**
     * Follows the newest membership in this member's own log.
     *
     * @param listedBefore further ids from committed memberships in the same log; they cover a lost file, and a home from
     *     before that file existed
     */
    public Removals following(GroupConfiguration group, Set<MemberId> listedBefore) {
        if (!isOutdatedBy(group)) {
            return this;
        }
        Map<MemberId, Long> next = new HashMap<>(removed);
        Stream.concat(members.stream(), listedBefore.stream()).forEach(id -> next.putIfAbsent(id, group.index()));
        next.keySet().removeAll(group.ids());
        return new Removals(group.index(), group.ids(), next);
    }

    /** @param reports what other members know, by the id in each sender's certificate */
    public Removals hearing(Map<MemberId, Removals> reports) {
        Set<MemberId> named = new HashSet<>(removed.keySet());
        reports.values().forEach(report -> named.addAll(report.removed.keySet()));
        named.removeAll(members);
        Map<MemberId, Long> next = new HashMap<>();
        for (MemberId id : named) {
            List<Map.Entry<MemberId, Removals>> others = reports.entrySet().stream()
                    .filter(report ->
                            !contains(report.getKey()) && !report.getKey().equals(id))
                    .toList();
            long listedAt = confirmed(others, report -> report.members.contains(id) ? Long.valueOf(report.index) : null)
                    .orElse(-1L);
            Optional.ofNullable(removed.get(id))
                    .filter(removedAt -> removedAt >= listedAt)
                    .or(() -> confirmed(others, report -> report.removed.get(id))
                            .filter(removedAt -> removedAt >= listedAt))
                    .ifPresent(removedAt -> next.put(id, removedAt));
        }
        return new Removals(index, members, next);
    }

    /** The highest index that two reports reach, so that no single sender can raise it. */
    private static Optional<Long> confirmed(
            List<Map.Entry<MemberId, Removals>> reports, Function<Removals, Long> indexOrNull) {
        Map<String, Long> byName = new HashMap<>();
        for (Map.Entry<MemberId, Removals> report : reports) {
            Long index = indexOrNull.apply(report.getValue());
            if (index != null) {
                byName.merge(report.getKey().name(), index, Math::max);
            }
        }
        return byName.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(1)
                .findFirst();
    }
}
