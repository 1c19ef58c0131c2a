package io.raftkms.signer.marks.origin;

import io.raftkms.consensus.rule.KeyState;

/**
 * A key that the ledger had when a single member started from a copy of its home. The copy may lack any number of the key's
 * votes. The ledger cannot show that, because its doubt looks like the doubt after a takeover.
 *
 * @param publicKey lower-case hex
 * @param sealed whether the key was sealed in the copy; it may have been taken back after the copy was made
 */
public record RestoredKey(String chainId, String publicKey, boolean sealed) {
    public static RestoredKey of(KeyState state) {
        return new RestoredKey(state.key().chainId(), state.key().publicKey().hex(), state.sealed());
    }

    /** Whether this is that key, and the chain has not confirmed its mark since the restore. */
    public boolean appliesTo(KeyState state) {
        return chainId.equals(state.key().chainId())
                && publicKey.equals(state.key().publicKey().hex())
                && (state.doubt().isPresent() || (sealed && state.sealed()));
    }
}
