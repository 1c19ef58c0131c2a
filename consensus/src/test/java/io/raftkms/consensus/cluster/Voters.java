package io.raftkms.consensus.cluster;

import io.raftkms.consensus.MemberId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.jspecify.annotations.NullMarked;

/**
 * The names of the voters in a configuration entry.
 *
 * @param old the voters before the change, in a joint configuration; otherwise empty
 */
@NullMarked
record Voters(Set<String> current, Set<String> old) {
    static Voters of(LogEntryProto entry) {
        return new Voters(
                names(entry.getConfigurationEntry().getPeersList()),
                names(entry.getConfigurationEntry().getOldPeersList()));
    }

    private static Set<String> names(List<RaftPeerProto> peers) {
        return peers.stream()
                .map(peer -> MemberId.parse(peer.getId().toStringUtf8()).name())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The members whose removal begins with one of these configurations. */
    static Set<String> leaving(Collection<Voters> configurations) {
        return configurations.stream()
                .flatMap(voters -> voters.old.stream().filter(name -> !voters.current.contains(name)))
                .collect(Collectors.toSet());
    }

    /**
     * The sets that are a majority of all these configurations, and would not be so without any one member.
     *
     * <p>There is one exception, which docs/security.md names. From the first entry of its removal on, a member does not
     * count toward a majority, because Ratis lets it neither vote nor lead, and it may exit as removed.
     */
    static List<Set<String>> bareMajorities(Collection<Voters> needed) {
        Set<String> leaving = leaving(needed);
        List<String> names = needed.stream()
                .flatMap(voters -> List.of(voters.current, voters.old).stream())
                .flatMap(Set::stream)
                .filter(name -> !leaving.contains(name))
                .distinct()
                .toList();
        List<Set<String>> bare = new ArrayList<>();
        // This order reaches every set after all of its subsets.
        for (int subset = 1; subset < 1 << names.size(); subset++) {
            Set<String> some = new TreeSet<>();
            for (int bit = 0; bit < names.size(); bit++) {
                if (((subset >> bit) & 1) == 1) {
                    some.add(names.get(bit));
                }
            }
            if (needed.stream().allMatch(voters -> voters.haveMajorityIn(some))
                    && bare.stream().noneMatch(some::containsAll)) {
                bare.add(some);
            }
        }
        return bare;
    }

    boolean isJoint() {
        return !old.isEmpty();
    }

    boolean haveMajorityIn(Set<String> some) {
        return isMajority(some, current) && (!isJoint() || isMajority(some, old));
    }

    private static boolean isMajority(Set<String> some, Set<String> voters) {
        return 2 * voters.stream().filter(some::contains).count() > voters.size();
    }

    @Override
    public String toString() {
        return isJoint() ? old + "->" + current : current.toString();
    }
}
