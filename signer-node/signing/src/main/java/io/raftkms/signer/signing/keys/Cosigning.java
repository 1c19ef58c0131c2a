package io.raftkms.signer.signing.keys;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Makes a signature together with other members. */
@FunctionalInterface
public interface Cosigning {
    /** For commands, which read a share but have no other members to ask. */
    Cosigning NONE = (own, bytes, deadline, verifies) ->
            CompletableFuture.failedFuture(new KeyUnusableException("only a running member can sign with a key share"));

    /** As {@link ConsensusKey#sign(ByteString, Duration, Predicate)}. */
    CompletableFuture<ByteString> sign(
            ShareKeyFile own, ByteString bytes, Duration deadline, Predicate<ByteString> verifies);

    /** Asks the other members for their signature shares now. Only {@link #sign} makes a signature of them. */
    default void askAhead(ShareKeyFile own, ByteString bytes) {}

    /** Whether the other members give their signature shares for a guess. */
    default boolean allowsGuesses(ShareKeyFile own) {
        return false;
    }
}
