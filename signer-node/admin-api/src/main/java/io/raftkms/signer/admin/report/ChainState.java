package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.ProblemCode;
import java.util.Locale;

/**
 * The answer to "does this chain sign?". {@link ChainJudge} decides it. Tables list the chains that lose votes first,
 * and otherwise follow the order of these constants. The {@link #word} of a state is in JSON and metrics: never
 * change it.
 */
public enum ChainState implements ProblemCode {
    /** The chain lacks the setting {@code network} or has a wrong one. */
    NETWORK_MISMATCH("network mismatch"),
    /** The node's last request was refused. */
    REFUSED("refused"),
    /** The node's last requests got no answer. */
    UNANSWERED("unanswered"),
    /** The leader lacks the key, the key does not work, or too few members give their share. */
    KEY_UNUSABLE("key unusable"),
    MARK_UNCONFIRMED("mark unconfirmed"),
    /** RPC shows that the validator is jailed or inactive. */
    NOT_IN_VALIDATOR_SET("not in the validator set"),
    /** Votes or proposals are signed, and RPC shows that they do not reach the blocks. */
    MISSING_FROM_COMMITS("missing from the commits"),
    /** No node is connected, or it asks for no votes or too few. It may be stuck. */
    WAITING_FOR_NODE("waiting for its node"),
    /** RPC shows no new block, and a stuck node does not explain that. */
    HALTED("chain halted"),
    /** The cluster has no leader, so nothing is known about the chain itself. */
    NO_LEADER("no leader"),
    PAUSED("paused"),
    NOT_ENROLLED("not enrolled"),
    SIGNING("signing"),
    /** The cluster defines the chain, and its key is not enrolled yet. Nobody dials its node. */
    PREPARED("prepared"),
    /** The key is enrolled, and no member has the chain in its configuration any more. */
    NOT_CONFIGURED("not configured"),
    /** The key is sealed, and was handed to another signer. */
    MOVED_OUT("moved out");

    private final String label;

    ChainState(String label) {
        this.label = label;
    }

    /** @throws IllegalArgumentException if no state has this {@link #word} */
    public static ChainState ofWord(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    /** The stable name: {@code waiting_for_node}. */
    @Override
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The name for people: {@code waiting for its node}. */
    public String label() {
        return label;
    }

    /** Whether the chain should sign: it is neither prepared nor {@link #retired}. */
    public boolean expected() {
        return this != PREPARED && !retired();
    }

    /** Whether the chain has left the cluster, so that nobody expects it to sign. */
    public boolean retired() {
        return this == NOT_CONFIGURED || this == MOVED_OUT;
    }
}
