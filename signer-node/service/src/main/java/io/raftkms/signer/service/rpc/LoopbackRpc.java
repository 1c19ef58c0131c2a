package io.raftkms.signer.service.rpc;

import io.raftkms.signer.io.BoundedCall;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A relay's reads of the nodes on its host. It dials only 127.0.0.1, uses no proxy, and follows no redirect. Before each
 * read it asks the port for {@code /status}. Unless that names the chain, the member gets a fixed sentence, and no byte of
 * what the port has sent.
 */
public final class LoopbackRpc {
    /** For each of the two calls. A node on the same host that takes longer is stuck. */
    private static final Duration CALL = Duration.ofSeconds(5);

    private LoopbackRpc() {}

    /** Fails with an {@link IOException} whose message may be passed on. */
    public static CompletableFuture<RpcReply> read(String chainId, int port, RpcQuestion question) {
        URI node = URI.create("http://127.0.0.1:" + port);
        return get(node, RpcQuestion.STATUS).thenCompose(status -> {
            Optional<String> refusal = whyNotOf(chainId, status);
            if (refusal.isPresent()) {
                return CompletableFuture.failedFuture(new IOException(refusal.get()));
            }
            return question.equals(RpcQuestion.STATUS)
                    ? CompletableFuture.completedFuture(status)
                    : get(node, question);
        });
    }

    private static CompletableFuture<RpcReply> get(URI node, RpcQuestion question) {
        return NodeHttp.get(Client.HTTP, node, question, CALL);
    }

    private static Optional<String> whyNotOf(String chainId, RpcReply status) {
        String noNode = "the port does not serve a node's RPC";
        try {
            String network = NodeAnswer.read("the node", status, NodeAnswer::network);
            return network.equals(chainId)
                    ? Optional.empty()
                    : Optional.of(network.isEmpty() ? noNode : "the port belongs to a node of a different chain");
        } catch (IOException unreadable) {
            return Optional.of(noNode);
        }
    }

    /** Created at the first read, since it has a thread. */
    private static final class Client {
        static final HttpClient HTTP =
                BoundedCall.client().proxy(HttpClient.Builder.NO_PROXY).build();

        private Client() {}
    }
}
