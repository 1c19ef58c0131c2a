package io.raftkms.chaos.containers;

import io.raftkms.chaos.faults.Network.Conditions;
import io.raftkms.chaos.run.Relays;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The layout of a cluster.
 *
 * @param name for people; scenarios with a layout of the same name share a cluster
 * @param members their names
 * @param chains number of chains that the one key signs on
 * @param sites half of the way from each member to any other, and under "" from the validator nodes; empty if there are
 *     no proxies between them
 * @param profile value of {@code profile} in the members' configuration
 */
record Layout(String name, List<String> members, int chains, Map<String, Conditions> sites, String profile) {
    private static final Conditions NEAR = Conditions.slow(Duration.ofMillis(1), Duration.ofMillis(1));

    private static final List<String> THREE = List.of("a", "b", "c");

    /** Three containers on one bridge. */
    static final Layout BRIDGE = new Layout("bridge", THREE, 1, Map.of(), "lan");

    /** The same with five members, of which two may be down. */
    static final Layout FIVE = new Layout("five", List.of("a", "b", "c", "d", "e"), 1, Map.of(), "lan");

    /**
     * Three sites: a round trip takes 24 to 34 ms between a and b, and 46 to 66 ms between a and c. The node is beside
     * a.
     */
    static final Layout SITES = new Layout(
            "sites",
            THREE,
            1,
            Map.of(
                    "",
                    NEAR,
                    "a",
                    NEAR,
                    "b",
                    Conditions.slow(Duration.ofMillis(11), Duration.ofMillis(4)),
                    "c",
                    Conditions.slow(Duration.ofMillis(22), Duration.ofMillis(9))),
            "region");

    /** One key on a hundred chains. */
    static final Layout MANY_CHAINS = new Layout("hundred-chains", THREE, 100, Map.of(), "lan");

    /** Whether there are proxies between members, and between members and nodes. */
    boolean proxied() {
        return !sites.isEmpty();
    }

    /** Whether a relay on this machine serves the nodes. It is made for one chain. */
    boolean relayed() {
        return Relays.WANTED && chains == 1;
    }

    /** The network conditions on the way from one to another. */
    Conditions way(String from, String to) {
        return sites.get(from).and(sites.get(to));
    }

    String chain(int number) {
        return "chain-" + number;
    }
}
