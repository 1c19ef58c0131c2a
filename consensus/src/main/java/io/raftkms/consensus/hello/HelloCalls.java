package io.raftkms.consensus.hello;

import io.raftkms.consensus.MemberId;
import java.util.concurrent.CompletableFuture;

/** Sends a hello request to another member. The future fails if no answer comes in time. */
@FunctionalInterface
public interface HelloCalls {
    CompletableFuture<byte[]> hello(MemberId to, byte[] request);
}
