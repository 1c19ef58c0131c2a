package io.raftkms.signer.admin.report;

import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.Optional;

/**
 * Why a chain does not sign.
 *
 * @param canSign whether a vote that arrived now would be signed all the same
 * @param reason the refusal or link error behind it
 */
record ChainTrouble(ChainState state, boolean canSign, Optional<ReasonCode> reason, NotReady why) {
    /** The cluster would not sign a vote. */
    static ChainTrouble blocking(ChainState state, NotReady why) {
        return new ChainTrouble(state, false, Optional.empty(), why);
    }

    /** The cluster would sign a vote: the cause is at the node or the chain. */
    static ChainTrouble outside(ChainState state, NotReady why) {
        return new ChainTrouble(state, true, Optional.empty(), why);
    }
}
