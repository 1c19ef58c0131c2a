package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;

/**
 * The warnings for a key that may sign a height again. A vote stays valid under its chain id, even if the chain has
 * discarded its height, so the question is always whether the key has ever signed there.
 */
@NullMarked
public final class SigningTwice {
    /** What a second signature costs. */
    public static final String SLASHING =
            "Anyone who has the old votes can then have the validator slashed, until that evidence expires.";

    /** The safe alternative to an override on a chain without RPC. */
    public static final String TRY_RPC =
            "Without such a file, connect your node to the other validators, and add --rpc with its"
                    + " address, so that their votes can serve as evidence.";

    private SigningTwice() {}

    /** For heights at which the key is known to have been in use. */
    public static String between(long first, long last) {
        return "The key may sign " + (first == last ? "height " + first : "heights " + first + " to " + last)
                + " twice, because its old votes stay valid under this chain id. " + SLASHING;
    }

    /** Introduces the command that overrides the evidence for a height at which a chain waits. */
    public static String beforeOverride(long open) {
        return "The old signer may have voted at height " + open + " before it stopped. " + from(open)
                + " Only if you know that the key has never signed at that height or above, use this override: ";
    }

    /** For a first height above which only the operator knows the key's past. */
    public static String from(long first) {
        return "If the key has ever signed at height " + first + " or above under this chain id, even before a rollback"
                + " or a restart of the chain, it can sign those heights twice. " + SLASHING;
    }
}
