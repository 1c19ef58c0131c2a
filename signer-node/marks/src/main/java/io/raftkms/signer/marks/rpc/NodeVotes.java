package io.raftkms.signer.marks.rpc;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What one node shows of a key's votes at the height that it is deciding. This is the only evidence that a node has no vote,
 * and other packages can get it only from {@link #read}.
 */
@NullMarked
public final class NodeVotes {
    private final NodeStatus status;
    private final ConsensusState state;
    private final String address;

    NodeVotes(NodeStatus status, ConsensusState state, String address) {
        this.status = status;
        this.state = state;
        this.address = address;
    }

    /**
     * @param node a reader of one address
     * @param address of the key, upper-case hex
     * @throws IOException also if the node does not list its votes, or is catching up and has not replayed them yet
     */
    public static NodeVotes read(ChainRpc node, String address) throws IOException, InterruptedException {
        NodeStatus status = node.current();
        return new NodeVotes(status, HaltedChain.votesAbove(node, status.height()), address);
    }

    /** The height that the node is deciding. Before the first block, that is the chain's {@code initial_height}. */
    public long height() {
        return state.height();
    }

    /** The key's last vote at that height; empty if the node has none. */
    public Optional<HeightRoundStep> last() {
        return state.votesOf(address).stream().max(Comparator.naturalOrder());
    }

    /** The round that the node is in. */
    public int round() {
        return state.round();
    }

    /** The key's address, and those of the validators with a vote in the node's round. Peers send no votes of later rounds. */
    public Set<String> votersAndKey(ValidatorSet validators) {
        return Stream.concat(
                        Stream.of(address),
                        state.votersAmong(validators.powers().keySet(), vote -> vote.round() >= round()))
                .collect(Collectors.toSet());
    }

    /** Whether the node only waits for a timeout or for the block before it goes on. */
    public boolean isRoundOver(ValidatorSet validators) {
        return state.isDecided()
                || validators.decides(state.votersAmong(
                                validators.powers().keySet(),
                                vote -> vote.round() >= round() && vote.step() == Step.PRECOMMIT)
                        .toList());
    }

    /** Whether the node reports the key as its own, which a sentry or a public node does not. */
    public boolean usesKey() {
        return status.validator().equals(address);
    }

    /**
     * How many different nodes of the validator these answers come from, at least. Two addresses can lead to one node, so
     * only ids tell nodes apart.
     */
    public static long ownNodes(List<NodeVotes> answers) {
        List<NodeVotes> own = answers.stream().filter(NodeVotes::usesKey).toList();
        return own.isEmpty() ? 0 : Math.max(1, ids(own));
    }

    private static long ids(List<NodeVotes> answers) {
        return answers.stream()
                .map(node -> node.status.id())
                .filter(id -> !id.isEmpty())
                .distinct()
                .count();
    }
}
