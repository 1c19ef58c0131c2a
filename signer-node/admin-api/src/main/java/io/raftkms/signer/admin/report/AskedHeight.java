package io.raftkms.signer.admin.report;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The height that a connected node has last asked for. A request from before the node's restart does not count.
 *
 * @param place where the node is, as in {@code behind relay val-2}
 */
@NullMarked
public record AskedHeight(String place, long height) {
    /** Leaves out the nodes that are down, or have asked for nothing since they connected. */
    public static List<AskedHeight> of(String chainId, MembersReport report) {
        return HeldLink.all(report)
                .filter(link -> link.link().chainId().equals(chainId))
                .flatMap(AskedHeight::of)
                .toList();
    }

    static Stream<AskedHeight> of(HeldLink link) {
        String place = link.relayed() ? "behind relay " + link.holder().name() : "on " + link.nodeHost();
        return link.askedHeight().filter(_ -> link.askedOnThisConnection()).stream()
                .map(height -> new AskedHeight(place, height));
    }
}
