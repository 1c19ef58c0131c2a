package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.admin.api.RelayPort;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The way to the nodes that relays read for the cluster: {@link RelayQuestions} on a member, and the member for a command. */
@FunctionalInterface
public interface RelayedRpc {
    /** For a reader that has no relays. */
    RelayedRpc NONE = (_, _, _, _) -> CompletableFuture.failedFuture(new IOException("no relay is available"));

    /** Completes within the limit. Fails with an {@link IOException} whose message says why. */
    CompletableFuture<RpcReply> ask(RelayPort node, String chainId, RpcQuestion question, Duration limit);
}
