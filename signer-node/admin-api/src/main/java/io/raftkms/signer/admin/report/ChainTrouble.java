package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.Optional;

/**
 * A problem that keeps a chain from signing, with the chain's state.
 *
 * @param canSign whether a vote that arrived now would be signed all the same
 * @param reason the refusal or link error behind it
 */
record ChainTrouble(ChainState state, boolean canSign, Optional<ReasonCode> reason, Problem why) {

    /** The cluster would not sign a vote. */
    static ChainTrouble blocking(ChainState state, Problem why) {
        return new ChainTrouble(state, false, Optional.empty(), why);
    }

    /** The same, with the state as the problem's code. */
    static ChainTrouble blocking(ChainState state, String cause, Object... advice) {
        return blocking(state, state.seen(cause, advice));
    }

    /** The cluster would sign a vote: the cause is at the node or the chain. */
    static ChainTrouble outside(ChainState state, Problem why) {
        return new ChainTrouble(state, true, Optional.empty(), why);
    }

    static ChainTrouble waiting(Problem why) {
        return outside(ChainState.WAITING_FOR_NODE, why);
    }

    static ChainTrouble uncounted(Problem why) {
        return outside(ChainState.MISSING_FROM_COMMITS, why);
    }

    ChainTrouble with(Problem other) {
        return new ChainTrouble(state, canSign, reason, other);
    }
}
