package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import java.util.concurrent.CompletableFuture;

/** Records nothing, and so proves nothing. */
public final class NoGuessRecord implements GuessRecord {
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
}
