package io.raftkms.signer.signing.leader;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A member that a relay can call. Instances are compared by identity. */
public interface RelayTarget {
    /** Returns whether the member responded to the relay's latest query about the cluster. */
    boolean answers();

    /** Canceling the future cancels the call. */
    CompletableFuture<byte[]> sign(byte[] request, Duration deadline);
}
