package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.io.BoundedCall;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A relay's reads of the nodes on its host. It dials only 127.0.0.1, uses no proxy, and follows no redirect. Before a
 * read it asks the port for {@code /status}. Unless that names the chain, the member gets a fixed sentence. Of what
 * the port has sent, it gets at most the valid chain id in a well-formed status, as an {@link OtherChainException}.
 *
 * <p>A commit names its chain itself. So a port that has passed this check is asked for further commits without it, until
 * one answer is not the wanted commit of the chain. That answer is dropped.
 *
 * <p>The port may be that of a caching proxy, and a member cannot choose the {@link Spelling}. So the relay passes the cache
 * for an answer that changes, and for a commit that is unfinished.
 */
public final class LoopbackRpc {
    /** For each call. A node on the same host that takes longer is stuck. */
    private static final Duration CALL = Duration.ofSeconds(5);

    /** It has a thread, but this class is loaded only at the first read. */
    private static final HttpClient HTTP =
            BoundedCall.client().proxy(HttpClient.Builder.NO_PROXY).build();

    /** The chain that the last answer of each port has named. */
    private static final Map<URI, String> CHAINS = new ConcurrentHashMap<>();

    private LoopbackRpc() {}

    /** Fails with an {@link IOException} whose message may be passed on. */
    public static CompletableFuture<RpcReply> read(String chainId, int port, RpcQuestion question) {
        URI node = URI.create("http://127.0.0.1:" + port);
        if (question.method() != RpcMethod.COMMIT || !chainId.equals(CHAINS.get(node))) {
            return afterStatus(node, chainId, question);
        }
        return commit(node, chainId, question, _ -> afterStatus(node, chainId, question))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        CHAINS.remove(node);
                    }
                });
    }

    private static CompletableFuture<RpcReply> afterStatus(URI node, String chainId, RpcQuestion question) {
        CHAINS.remove(node);
        return get(node, RpcQuestion.STATUS, Spelling.PLAIN).thenCompose(status -> {
            Optional<IOException> refusal = whyNotOf(chainId, status);
            if (refusal.isPresent()) {
                return CompletableFuture.failedFuture(refusal.get());
            }
            CHAINS.put(node, chainId);
            if (question.equals(RpcQuestion.STATUS)) {
                return pastCache(node, question, answer -> answer.network().equals(chainId))
                        .thenApply(fresh -> fresh.orElse(status));
            }
            if (question.method() == RpcMethod.COMMIT) {
                return commit(node, chainId, question, CompletableFuture::completedFuture);
            }
            return question.height() > 0
                    ? get(node, question, Spelling.PLAIN)
                    : pastCache(node, question, _ -> true)
                            .thenCompose(fresh -> fresh.map(CompletableFuture::completedFuture)
                                    .orElseGet(() -> get(node, question, Spelling.PLAIN)));
        });
    }

    /** @param otherwise for a reply that is not this commit of the chain */
    private static CompletableFuture<RpcReply> commit(
            URI node, String chainId, RpcQuestion question, Function<RpcReply, CompletableFuture<RpcReply>> otherwise) {
        NodeAnswer.Reading<Boolean> isFinal = answer -> answer.isFinalCommit(chainId, question.height());
        return get(node, question, Spelling.PLAIN).thenCompose(plain -> {
            try {
                return NodeAnswer.read("the node", plain, isFinal)
                        ? CompletableFuture.completedFuture(plain)
                        : pastCache(node, question, isFinal).thenApply(fresh -> fresh.orElse(plain));
            } catch (IOException _) {
                return otherwise.apply(plain);
            }
        });
    }

    /** The first usable reply to a spelling that is not the plain one. */
    private static CompletableFuture<Optional<RpcReply>> pastCache(
            URI node, RpcQuestion question, NodeAnswer.Reading<Boolean> usable) {
        return get(node, question, Spelling.UNIQUE)
                .thenCompose(unique -> holds(unique, usable)
                        ? CompletableFuture.completedFuture(Optional.of(unique))
                        : get(node, question, Spelling.PADDED)
                                .thenApply(padded -> Optional.of(padded).filter(reply -> holds(reply, usable))))
                .exceptionally(_ -> Optional.empty());
    }

    private static boolean holds(RpcReply reply, NodeAnswer.Reading<Boolean> test) {
        try {
            return NodeAnswer.read("the node", reply, test);
        } catch (IOException _) {
            return false;
        }
    }

    private static CompletableFuture<RpcReply> get(URI node, RpcQuestion question, Spelling spelling) {
        return NodeHttp.get(HTTP, node, spelling.of(question), CALL, _ -> {});
    }

    private static Optional<IOException> whyNotOf(String chainId, RpcReply status) {
        if (holds(status, answer -> answer.network().equals(chainId))) {
            return Optional.empty();
        }
        IOException noNode = new IOException("the port does not serve a node's RPC");
        try {
            NodeAnswer.read("the node", status, answer -> answer.status(chainId));
            return Optional.of(noNode);
        } catch (IOException refused) {
            // Any other message may quote the answer.
            return Optional.of(refused instanceof OtherChainException ? refused : noNode);
        }
    }
}
