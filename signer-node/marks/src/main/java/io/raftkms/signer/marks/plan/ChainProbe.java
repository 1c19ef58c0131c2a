package io.raftkms.signer.marks.plan;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.time.Duration;
import java.util.Optional;

/**
 * What one chain shows about one key. Some answers take seconds, so a rule asks only for those that it needs. A probe
 * serves one decision, and repeats its first answer to each question.
 */
public interface ChainProbe {
    /** Whether there is a node to read. Without one, every answer is unreadable. */
    boolean hasRpc();

    /** Whether the settings or the operator name a node. False if this member has only found one at the usual port. */
    boolean hasNamedRpc();

    /** Whether the chain's settings name no RPC address, so that the leader reads the chain through a relay. */
    boolean usesRelays();

    /** Whether the operator has named nodes for this decision. */
    boolean hasGivenNodes();

    /** The newest block, which is old if the node is catching up. */
    Evidence<NodeStatus> status();

    /** Present if the {@link #status} is unreadable, and a node that should supply it has reported another chain. */
    default Optional<Mismatch> mismatch() {
        return Optional.empty();
    }

    /** The validators of the newest block. */
    Evidence<ValidatorSet> validators();

    /**
     * The key's highest signature above the mark in a commit of any known node. A repeated answer may be below a mark that
     * has risen.
     */
    Evidence<Signature> signatureAbove(HeightRoundStep mark);

    /** Whether a trusted node that still has this block has finished the search of {@link #signatureAbove}. */
    boolean hasSearchedFrom(long block, HeightRoundStep mark);

    /** The key's last votes at the height that is being decided, as each known node shows them. */
    OpenVotes openVotes();

    /** Waits long enough after {@link #openVotes} for the nodes' peers to pass their votes on, and reads the nodes again. */
    OpenVotes openVotesAfterGossip();

    /** The validators of the height that is being decided; absent if the chain is past this height. */
    Evidence<ValidatorSet> validatorsAt(long open);

    /** Why the chain may not go on without the key; absent if recent commits have enough other votes. */
    Evidence<String> dependence();

    /** How long the blocks after this one have taken. */
    Evidence<Pace> paceSince(long block);

    /** Whether the chain has reached this height, and its newest block is recent. Waits for no block. */
    boolean isOnTime(long height);

    /** Waits for a block, up to half a minute; absent if a block came, or the chain only waits for a transaction. */
    Evidence<Halt> halt();

    /**
     * @param onlyClaimed whether it is part of an aggregate, which cannot be verified
     * @param newest the chain's height during the search
     * @param node the node that has the commit
     */
    record Signature(HeightRoundStep at, boolean onlyClaimed, long newest, String node) {}

    /**
     * @param configured whether the cluster has a chain with the reported id
     * @param ofAllNodes false if another node does not answer, and may be the right one
     */
    record Mismatch(OtherChain seen, boolean configured, boolean ofAllNodes) {}

    /**
     * @param elapsed from a block to the newest block, by their headers
     * @param usual the mean interval of the blocks before it
     */
    record Pace(Duration elapsed, Duration usual) {}

    /**
     * A chain that makes no blocks.
     *
     * @param waitsAt the height after the newest block, or the chain's first height
     * @param doubt why the chain may only wait for a transaction; empty if a node's votes prove the halt
     */
    record Halt(long waitsAt, Optional<String> doubt) {}
}
