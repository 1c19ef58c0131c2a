package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;

/** What a single member remembers outside of its data directory, so that it notices an older copy of that directory. */
@FunctionalInterface
public interface SignedHeightsRecord {
    /** For a member of a larger cluster, where the other members notice an older copy. */
    SignedHeightsRecord NONE = key -> false;

    /** Whether the key may have signed above its mark, and the ledger does not know yet. Must return at once. */
    boolean isAheadOfLedger(KeyId key);
}
