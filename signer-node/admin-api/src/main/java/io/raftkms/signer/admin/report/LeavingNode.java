package io.raftkms.signer.admin.report;

import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * A working node that a chain is about to lose, and the height that another node must reach to replace it.
 *
 * <p>Relays report at different moments, so one status cannot tell a node that is stuck from a report that is a few
 * blocks old. The height is therefore taken from one status, and looked for in the following ones. That needs no
 * tolerance in blocks or seconds, and also works if the chain is halted or the key is paused.
 *
 * @param names what leaves the chain: relays, single nodes of relays as {@code NAME:PORT}, and direct addresses
 * @param height the highest that their nodes have asked for
 * @param idle whether they have asked for nothing for minutes, as during a halt or while the validator is jailed
 */
public record LeavingNode(String chainId, Set<String> names, long height, boolean idle) {
    /**
     * Leaves out a chain whose leaving nodes are not connected or have never asked: it loses nothing. With several keys,
     * the nodes may belong to different validators, so such a chain is left out too.
     *
     * @param leaving by chain id, the {@link #names}
     */
    public static List<LeavingNode> in(ClusterReport report, Map<String, Set<String>> leaving) {
        List<LeavingNode> found = new ArrayList<>();
        for (ChainEvidence chain : report.assessment().evidence()) {
            Set<String> names = leaving.getOrDefault(chain.id(), Set.of());
            List<HeldLink> links = chain.links().stream()
                    .filter(link -> link.admitted() && isNamed(link, names) && !asksForAnotherChain(link))
                    .toList();
            boolean idle = links.stream().allMatch(link -> link.quietMs() >= HeldLink.QUIET_MS);
            links.stream()
                    .filter(_ -> chain.inUse().size() == 1)
                    .flatMap(link -> link.askedHeight().stream())
                    .max(Comparator.naturalOrder())
                    .ifPresent(height -> found.add(new LeavingNode(chain.id(), names, height, idle)));
        }
        return found;
    }

    /**
     * The nodes that no other node has replaced.
     *
     * @param later the status from which the nodes were taken, or a later one
     * @param follows for an idle chain, where a node has no reason to ask: whether the node with this name has the blocks
     */
    public static List<LeavingNode> notReplaced(
            List<LeavingNode> nodes, ClusterReport later, BiPredicate<LeavingNode, String> follows) {

        return nodes.stream()
                .filter(node -> !node.hasAnotherLink(later))
                .filter(node -> later.assessment().judge(node.chainId).stream()
                        .flatMap(judge -> judge.evidence().links().stream())
                        .filter(link -> link.admitted() && !isNamed(link, node.names))
                        .noneMatch(link -> node.isReachedBy(link)
                                || (node.idle && !hasAskedSinceConnecting(link) && follows.test(node, nameOf(link)))))
                .toList();
    }

    /**
     * A node serves one link at a time, so the next link to the same node only waits, and shows no height. Two relays are
     * on two hosts, but a direct link can lead to the node of any other link with its port.
     */
    private boolean hasAnotherLink(ClusterReport report) {
        List<HeldLink> links = report.assessment().judge(chainId).stream()
                .flatMap(judge -> judge.evidence().links().stream())
                .toList();
        return links.stream()
                .filter(link -> link.admitted() && isNamed(link, names))
                .anyMatch(working -> links.stream()
                        .filter(link -> link.parked() && !isNamed(link, names))
                        // Otherwise the link waits for another member, at a node that stays.
                        .filter(link -> links.stream()
                                .noneMatch(other ->
                                        other.admitted() && nameOf(other).equals(nameOf(link))))
                        .anyMatch(link ->
                                portOf(link).equals(portOf(working)) && !(link.relayed() && working.relayed())));
    }

    private boolean isReachedBy(HeldLink link) {
        return link.askedHeight().filter(asked -> asked >= height).isPresent() && !asksForAnotherChain(link);
    }

    private static boolean asksForAnotherChain(HeldLink link) {
        return link.unsigned()
                .filter(request -> request.reasonCode() == ReasonCode.WRONG_CHAIN)
                .isPresent();
    }

    private static boolean hasAskedSinceConnecting(HeldLink link) {
        return link.quietMs() - link.heardMs()
                < TimeUnit.SECONDS.toMillis(link.link().sinceSeconds());
    }

    private static boolean isNamed(HeldLink link, Set<String> names) {
        return names.contains(nameOf(link)) || (link.relayed() && names.contains(nameOf(link) + ":" + portOf(link)));
    }

    private static String portOf(HeldLink link) {
        return link.link().validator().replaceFirst(".*:", "");
    }

    private static String nameOf(HeldLink link) {
        return link.relayed() ? link.holder().name() : link.link().validator();
    }
}
