package io.raftkms.signer.signing.leader;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** One member. Two are the same only if they are the same object. */
public interface RelayTarget {
    /** Whether it has answered the relay's latest question about the cluster. */
    boolean answers();

    /** Cancelling the future cancels the call. */
    CompletableFuture<byte[]> sign(byte[] request, Duration deadline);
}
