package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyPlace;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.report.ChainIdMismatch;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.marks.rpc.LoopbackRpc;
import io.raftkms.signer.marks.rpc.OtherChainException;
import io.raftkms.signer.marks.rpc.RpcQuestion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Asks the nodes on a relay's host for their chain id, as the relay does. Only prepared chains are checked: they have no
 * link that would show a mistake.
 */
@NullMarked
final class NodeChainCheck {
    private static final String CHECK = "node RPC";
    private static final Remedy.Host WITHOUT_FILE =
            new Remedy.Host(RemedyPlace.OTHER, Optional.empty(), Optional.empty());

    private NodeChainCheck() {}

    /** @param isSignerPort whether relay.toml names a node on this port; that node would take HTTP for its signer */
    static List<Finding> findings(List<RelayChain> chains, IntPredicate isSignerPort) {
        List<CompletableFuture<Finding>> reads = chains.stream()
                .filter(chain -> !chain.active())
                .flatMap(chain -> chain.rpcPorts().stream()
                        .filter(port -> !isSignerPort.test(port)
                                && chains.stream().noneMatch(one -> one.ports().contains(port)))
                        .map(port -> read(chain.id(), port, chains)))
                .toList();
        return reads.stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<Finding> read(String id, int port, List<RelayChain> chains) {
        String node = "127.0.0.1:" + port;
        return LoopbackRpc.read(id, port, RpcQuestion.STATUS).handle((_, failure) -> {
            if (failure == null) {
                return Finding.pass(CHECK, "the RPC at " + node + " reports the chain id " + id);
            }
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            if (!(cause instanceof OtherChainException other)) {
                return Finding.warn(
                        CHECK,
                        "cannot read " + id + " at " + node + ": " + cause.getMessage(),
                        "check that the node runs, and serves RPC on that port; a container must publish the port on"
                                + " 127.0.0.1. To change the port, use --relay-rpc of " + Remedy.named("chain set")
                                + " on a member");
            }
            OtherChain seen = new OtherChain(other.reported(), node, true);
            boolean configured = chains.stream()
                    .anyMatch(chain -> chain.id().equals(seen.reported())
                            && !chain.rpcPorts().isEmpty());
            return Finding.warn(
                    CHECK,
                    seen.seen(id),
                    "keep the old signer running, and correct the chain on a member. "
                            + ChainIdMismatch.ofRpc(id, seen, configured).map(step -> step.on(WITHOUT_FILE)));
        });
    }
}
