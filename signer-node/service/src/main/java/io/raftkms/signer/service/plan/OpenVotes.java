package io.raftkms.signer.service.plan;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What every known node shows of one key's votes at the height that the node is deciding. No commit has such a vote yet, and
 * a node without peers is the only one that has it. The votes cannot be verified, so it matters who reports them:
 *
 * <table>
 * <caption>What a node's answer counts for</caption>
 * <tr><th>answer<th>of a trusted node<th>of any other node
 * <tr><td>a vote<td>counts<td>counts at the open height
 * <tr><td>no vote<td>proves that, if the node is at the open height<td>proves nothing
 * <tr><td>none<td>the node may hold a vote<td>the node may hold a vote
 * </table>
 *
 * @param newest the newest block of the trusted nodes; empty if none of them answers
 * @param readAt when the reads began
 */
public record OpenVotes(List<Shown> shown, List<Unread> unread, OptionalLong newest, Instant readAt) {
    public OpenVotes {
        shown = List.copyOf(shown);
        unread = List.copyOf(unread);
    }

    /**
     * The answer of one node.
     *
     * @param height the height that the node is deciding
     * @param vote the key's last vote at that height
     */
    public record Shown(String node, boolean trusted, long height, Optional<HeightRoundStep> vote) {}

    /**
     * A node that did not show its votes.
     *
     * @param why names the node
     */
    public record Unread(boolean trusted, String why) {}

    /** A vote that counts, and the node that has it. */
    public record Vote(HeightRoundStep at, String node, boolean trusted) {}

    /** The highest vote that counts, if the chain is where the trusted nodes show it. */
    public Optional<Vote> highest() {
        return highest(trustedHeights().max(Comparator.naturalOrder()).orElse(newest.orElse(-1) + 1));
    }

    /** The highest vote that counts, if the chain is deciding this height. */
    public Optional<Vote> highest(long open) {
        return shown.stream()
                .filter(node -> node.trusted() || node.height() == open)
                .flatMap(node -> node.vote().map(at -> new Vote(at, node.node(), node.trusted())).stream())
                .max(Comparator.comparing(Vote::at).thenComparing(Vote::trusted));
    }

    /** Why no trusted node shows the votes above the newest block; empty if one does. */
    public Optional<String> trouble() {
        if (trustedHeights().anyMatch(height -> height > newest.orElse(0))) {
            return Optional.empty();
        }
        String reasons =
                unread.stream().filter(Unread::trusted).map(Unread::why).collect(Collectors.joining("; "));
        return Optional.of(reasons.isEmpty() ? "the chain has no RPC address" : reasons);
    }

    /**
     * The nodes that may hold a vote which {@link #highest(long)} lacks, each with the reason. A node that is past the open
     * height is among them, because it no longer shows the votes for that height.
     */
    public List<String> doubts(long open) {
        return Stream.concat(
                        unread.stream().map(Unread::why),
                        shown.stream()
                                .filter(node -> node.height() > open)
                                .map(node ->
                                        "node " + node.node() + ": it is already deciding height " + node.height()))
                .toList();
    }

    private Stream<Long> trustedHeights() {
        return shown.stream().filter(Shown::trusted).map(Shown::height);
    }
}
