package io.raftkms.signer.admin.api;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import java.util.Collection;
import java.util.List;

/**
 * The membership after a change.
 *
 * @param entry index of the log entry that holds it
 * @param milliseconds how long the change took
 * @param witnesses those of the voters that are witnesses
 */
public record GroupReport(
        long entry,
        List<String> voters,
        List<String> listeners,
        long milliseconds,
        boolean already,
        List<String> witnesses) {
    public static GroupReport of(GroupConfiguration group, long milliseconds, boolean already) {
        return new GroupReport(
                group.index(),
                names(group.voters()),
                names(group.listeners()),
                milliseconds,
                already,
                names(group.voters().stream().filter(MemberId::isWitness).toList()));
    }

    /** The report on two changes, of which this was the second. */
    public GroupReport after(GroupReport first) {
        return new GroupReport(
                entry, voters, listeners, first.milliseconds + milliseconds, first.already && already, witnesses);
    }

    private static List<String> names(Collection<MemberId> members) {
        return members.stream().map(MemberId::name).sorted().toList();
    }
}
