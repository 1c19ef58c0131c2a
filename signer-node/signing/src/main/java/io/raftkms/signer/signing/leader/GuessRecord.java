package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import java.util.concurrent.CompletableFuture;

/** Durably records which guesses this run of the member may have signed. */
public interface GuessRecord {
    /** Called just before this run submits a guess. Returns immediately. */
    void making(KeyId key, Guess guess);

    /**
     * Records that a guess is being signed. The signature may be released only after the future completes, when the
     * record is durable.
     */
    CompletableFuture<Void> signing(KeyId key, Guess guess);

    /** Returns whether the record of an earlier run shows that this guess was submitted but not signed. */
    boolean provesUnused(KeyId key, Guess guess);
}
