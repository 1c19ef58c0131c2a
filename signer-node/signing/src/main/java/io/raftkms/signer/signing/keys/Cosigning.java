package io.raftkms.signer.signing.keys;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Creates a signature together with other members. */
@FunctionalInterface
public interface Cosigning {
    /** Used by commands, which can read a key share but cannot contact other members. */
    Cosigning NONE = (_, _, _, _) ->
            CompletableFuture.failedFuture(new KeyUnusableException("only a running member can sign with a key share"));

    /** See {@link ConsensusKey#sign(ByteString, Duration, Predicate)}. */
    CompletableFuture<ByteString> sign(
            ShareKeyFile own, ByteString bytes, Duration deadline, Predicate<ByteString> verifies);

    /**
     * Requests signature shares from the other members in advance. Only {@link #sign} combines them into a signature.
     */
    default void askAhead(ShareKeyFile own, ByteString bytes) {}

    /**
     * Checks that enough members with matching key shares respond, without signing anything. Fails with
     * {@link KeyUnusableException}.
     */
    default CompletableFuture<Void> checkPartners(ShareKeyFile own, Duration deadline) {
        return CompletableFuture.failedFuture(
                new KeyUnusableException("only a running member can sign with a key share"));
    }

    /** Returns whether the other members will provide signature shares for a guess. */
    default boolean allowsGuesses(ShareKeyFile own) {
        return false;
    }
}
