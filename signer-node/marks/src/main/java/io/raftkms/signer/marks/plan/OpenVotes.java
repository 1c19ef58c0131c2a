package io.raftkms.signer.marks.plan;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.marks.rpc.NodeVotes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What every known node shows of one key's votes at the height that the node is deciding. No commit has such a vote
/// yet, and a node without peers is the only one that has it. The votes cannot be verified, so it matters who reports
/// them:
///
/// | answer  | of a trusted node                        | of any other node         |
/// |---------|------------------------------------------|---------------------------|
/// | a vote  | counts                                   | counts at the open height |
/// | no vote | counts only for that node, at its height | the same                  |
/// | none    | the node may hold a vote                 | the node may hold a vote  |
///
/// A node can have forgotten a vote, so [OpenHeightRule] decides whether these answers are enough.
///
/// @param newest the newest block of the trusted nodes; empty if none of them answers
/// @param readAt when the reads began
public record OpenVotes(List<Shown> shown, List<Unread> unread, OptionalLong newest, Instant readAt) {
    public OpenVotes {
        shown = List.copyOf(shown);
        unread = List.copyOf(unread);
    }

    /** The answer of one node. */
    public record Shown(String node, boolean trusted, NodeVotes answer) {
        long height() {
            return answer.height();
        }

        Optional<HeightRoundStep> vote() {
            return answer.last();
        }
    }

    /**
     * A node that did not show its votes.
     *
     * @param why names the node
     */
    public record Unread(boolean trusted, String why) {}

    /** A vote that counts, and the node that has it. */
    public record Vote(HeightRoundStep at, String node, boolean trusted) {}

    /**
     * The highest vote that counts for a key that will sign above this mark. If the trusted nodes are dead, or stuck below the
     * height at which the key would sign first, that height is the open one.
     */
    public Optional<Vote> highestFor(HeightRoundStep mark) {
        return newest.orElse(-1) >= heightAfter(mark) ? highestAt(_ -> false) : highestAtHalt(mark);
    }

    /** The highest vote that counts, if the operator says that the chain waits right above this position. */
    public Optional<Vote> highestAtHalt(HeightRoundStep floor) {
        return highestAt(height -> height >= floor.nextHeight() && height <= heightAfter(floor));
    }

    /** Whether this is the first height of a chain without a block, and above 1. No node lists its validators yet. */
    boolean listsNoValidatorsAt(long height) {
        return height > 1 && newest.orElse(-1) == 0;
    }

    /** The height at which a chain waits above a position. A precommit usually ends its height. */
    static long heightAfter(HeightRoundStep floor) {
        return floor.height() + (floor.step() == Step.PRECOMMIT ? 1 : 0);
    }

    private Optional<Vote> highestAt(LongPredicate alsoOpen) {
        long open = trustedHeights().reduce(newest.orElse(-1) + 1, Math::max);
        return shown.stream()
                .filter(node -> node.trusted() || node.height() == open || alsoOpen.test(node.height()))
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

    /** The nodes that may hold a vote above this floor which does not count, each with the reason. */
    public List<String> doubts(HeightRoundStep floor, LinkedNodes linked) {
        List<String> doubts = new ArrayList<>(ahead(heightAfter(floor)));
        doubts.addAll(unreadOf(linked));
        long open = heightAbove(floor);
        boolean noneTrustedIsThere = trustedHeights().allMatch(height -> height < open);
        shown.stream()
                .filter(node -> node.height() < open)
                .filter(node -> node.answer().usesKey() || (node.trusted() && noneTrustedIsThere))
                .forEach(node -> doubts.add("node " + node.node() + ": it is still deciding height " + node.height()));
        return doubts;
    }

    /** The height that is open above this floor. Only the nodes show whether a precommit has ended its height. */
    long heightAbove(HeightRoundStep floor) {
        return shown.stream().anyMatch(node -> node.height() >= heightAfter(floor))
                ? heightAfter(floor)
                : floor.nextHeight();
    }

    /** Whether the same nodes have answered, each in the same round and with the same last vote of the key. */
    boolean showsSameAs(OpenVotes other) {
        return places().equals(other.places());
    }

    private record Place(String node, long height, int round, Optional<HeightRoundStep> vote) {}

    private List<Place> places() {
        return shown.stream()
                .map(node -> new Place(node.node(), node.height(), node.answer().round(), node.vote()))
                .toList();
    }

    /** The addresses that have failed, and the linked nodes to which no address leads. */
    private List<String> unreadOf(LinkedNodes linked) {
        List<String> doubts = new ArrayList<>(unread.stream().map(Unread::why).toList());
        long missing = linked.count()
                - NodeVotes.ownNodes(shown.stream().map(Shown::answer).toList());
        // An address that has failed need not be that of a missing node, so both are named.
        if (missing > 0) {
            doubts.add(describe(missing, linked));
        }
        return doubts;
    }

    /** Nothing in a node's answer says which link is its own, so all links are named. */
    private String describe(long missing, LinkedNodes linked) {
        String read = shown.stream()
                .map(node ->
                        node.node() + (node.answer().usesKey() ? "" : ", which does not report this key as its own"))
                .collect(Collectors.joining(" and "));
        return "RPC did not reach "
                + (linked.count() == 1
                        ? "the validator's node"
                        : missing + " of the validator's " + linked.count() + " nodes")
                + (linked.names().isEmpty() ? "" : " (" + String.join(", ", linked.names()) + ")")
                + (read.isEmpty() ? "" : "; it read only " + read);
    }

    /** Describes the nodes that are past this height. Either they are wrong, or the chain is not halted there. */
    List<String> ahead(long open) {
        return shown.stream()
                .filter(node -> node.height() > open)
                .map(node -> "node " + node.node() + ": it is already deciding height " + node.height()
                        + node.vote()
                                .map(at -> ", and has the key's vote at " + at)
                                .orElse(""))
                .toList();
    }

    private Stream<Long> trustedHeights() {
        return shown.stream().filter(Shown::trusted).map(Shown::height);
    }
}
