package io.raftkms.signer.daemon.chain;

import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The validators of the height that a quiet chain is deciding. A chain that halts at a key switch has the new key in this
 * set, but in no block. Not thread-safe.
 */
final class OpenValidators {
    private final ChainRpc rpc;
    private Optional<ValidatorSet> set = Optional.empty();

    OpenValidators(ChainRpc rpc) {
        this.rpc = rpc;
    }

    /** Reads the set above this block, unless it is known. */
    void readAbove(long newest) throws InterruptedException {
        if (newest > 0 && above(newest).isEmpty()) {
            try {
                set = Optional.of(rpc.nextValidators(newest + 1));
            } catch (IOException unknown) {
                set = Optional.empty();
            }
        }
    }

    /** Empty unless the set was read while this block was the newest. */
    Optional<ValidatorSet> above(long newest) {
        return set.filter(open -> open.height() == newest + 1);
    }

    /** The validators of the newest block, and those that only the open height has. Each of them belongs to the chain. */
    ValidatorSet with(ValidatorSet newest) {
        Map<String, Long> powers = new HashMap<>(newest.powers());
        above(newest.height()).ifPresent(open -> powers.putAll(open.powers()));
        return new ValidatorSet(newest.height(), powers);
    }
}
