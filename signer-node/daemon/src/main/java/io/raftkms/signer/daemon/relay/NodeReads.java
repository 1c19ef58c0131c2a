package io.raftkms.signer.daemon.relay;

import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.marks.rpc.RelayMessages.Asked;
import io.raftkms.signer.marks.rpc.RpcReply;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Decides which questions of members a relay puts to its nodes. The first row that matches applies. Thread-safe.
 *
 * <pre>
 * the relay's list of chains lacks this chain with this RPC port   refused, after a wait for the next list
 * a node listens for its signer on that port                       refused: the node would take HTTP for its signer
 * too many reads of the chain are under way                        refused, so a node that hangs affects only its chain
 * any other                                                        read
 * </pre>
 */
final class NodeReads {
    static final int MOST_AT_ONCE = 16;

    /** A member knows a new definition before the relay does, which asks once a second. */
    static final Duration LEARNING = KnownMembers.PAUSE.multipliedBy(3).dividedBy(2);

    private final Function<Asked, CompletableFuture<RpcReply>> read;
    private final IntPredicate isSignerPort;
    private final Duration learning;
    private volatile Known known = new Known(Map.of(), Set.of(), new CompletableFuture<>());

    private record Chain(List<Integer> rpcPorts, Semaphore reads) {}

    /** @param replaced completes when there is a newer list */
    private record Known(Map<String, Chain> chains, Set<Integer> signerPorts, CompletableFuture<Void> replaced) {
        Optional<Chain> of(Asked asked) {
            return Optional.ofNullable(chains.get(asked.chainId()))
                    .filter(chain -> chain.rpcPorts.contains(asked.port()));
        }
    }

    /**
     * @param isSignerPort whether relay.toml names a node on this port
     * @param learning how long a question for an unknown chain or port waits
     */
    NodeReads(Function<Asked, CompletableFuture<RpcReply>> read, IntPredicate isSignerPort, Duration learning) {
        this.read = read;
        this.isSignerPort = isSignerPort;
        this.learning = learning;
    }

    /** Sets the defined chains. Returns at once. */
    synchronized void follow(List<RelayChain> chains) {
        Known before = known;
        Map<String, Chain> byId = new HashMap<>();
        for (RelayChain chain : chains) {
            Chain old = before.chains().get(chain.id());
            byId.put(chain.id(), new Chain(chain.rpcPorts(), old == null ? new Semaphore(MOST_AT_ONCE) : old.reads()));
        }
        Set<Integer> signerPorts =
                chains.stream().flatMap(chain -> chain.ports().stream()).collect(Collectors.toSet());
        known = new Known(byId, signerPorts, new CompletableFuture<>());
        before.replaced().complete(null);
    }

    /**
     * Fails with an {@link IOException} whose message may be passed on.
     *
     * @param executor goes on after a wait
     */
    CompletableFuture<RpcReply> answer(Asked asked, Executor executor) {
        Known now = known;
        if (now.of(asked).isPresent()) {
            return answer(asked, now);
        }
        CompletableFuture<Void> waited =
                new CompletableFuture<Void>().completeOnTimeout(null, learning.toNanos(), TimeUnit.NANOSECONDS);
        return waited.applyToEither(now.replaced(), _ -> known).thenComposeAsync(then -> answer(asked, then), executor);
    }

    private CompletableFuture<RpcReply> answer(Asked asked, Known now) {
        Optional<Chain> chain = now.of(asked);
        if (chain.isEmpty()) {
            return refused("the cluster has not assigned this chain and port to the relay");
        }
        if (now.signerPorts().contains(asked.port()) || isSignerPort.test(asked.port())) {
            return refused("this port is a node's signer port");
        }
        Semaphore reads = chain.get().reads();
        if (!reads.tryAcquire()) {
            return refused("the node has not answered the earlier queries yet");
        }
        return read.apply(asked).whenComplete((_, _) -> reads.release());
    }

    private static CompletableFuture<RpcReply> refused(String why) {
        return CompletableFuture.failedFuture(new IOException(why));
    }
}
