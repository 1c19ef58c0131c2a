package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;

/**
 * A record that a single-member cluster keeps outside its data directory, in order to detect an older copy of that
 * directory.
 */
@FunctionalInterface
public interface SignedHeightsRecord {
    /** For a member of a larger cluster, where the other members notice an older copy. */
    SignedHeightsRecord NONE = _ -> false;

    /**
     * Returns whether the key may have signed above its mark without the ledger reflecting that yet. Must return
     * immediately.
     */
    boolean isAheadOfLedger(KeyId key);
}
