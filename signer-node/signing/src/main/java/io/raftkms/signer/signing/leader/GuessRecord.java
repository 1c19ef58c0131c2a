package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import java.util.concurrent.CompletableFuture;

/** Makes durable from which guesses this run may have signed. */
public interface GuessRecord {
    /** Records nothing. */
    GuessRecord NONE = new GuessRecord() {
        @Override
        public void making(KeyId key, Guess guess) {}

        @Override
        public CompletableFuture<Void> signing(KeyId key, Guess guess) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean provesUnused(KeyId key, Guess guess) {
            return false;
        }
    };

    /** The run is about to make a guess. Returns at once. */
    void making(KeyId key, Guess guess);

    /** Completes when the record is durable; only then may the signature leave. */
    CompletableFuture<Void> signing(KeyId key, Guess guess);

    /** Whether the record of an earlier run names this guess as made, and not as signed. */
    boolean provesUnused(KeyId key, Guess guess);
}
