package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ChainIdMismatch;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.operator.rpc.ChainReading;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Asks the nodes of the chains that a command has just prepared for their chain id, so that the operator sees a mistake
 * while the old signer runs. It only warns: a chain may be prepared before its node exists, or before its id changes. It also tries an RPC port that a command has changed.
 */
@NullMarked
final class NodeCheck {
    /** Covers the second in which a relay learns of a new chain. */
    private static final Duration CALL = Duration.ofSeconds(3);

    /** No read begins later, so that silent nodes do not hold up a command with many chains. The takeover checks again. */
    private static final Duration ALL_CHAINS = Duration.ofSeconds(5);

    private final CommandRun run;
    private final KnownChains known;
    private final Poller.Wait time;

    NodeCheck(CommandRun run, KnownChains known) {
        this.run = run;
        this.known = known;
        this.time = run.connection().poller().start(ALL_CHAINS);
    }

    /**
     * Empty if a node has confirmed the id, or none could be asked.
     *
     * @param imported whether the id comes from an old signer, and so is not mistyped
     */
    Optional<Advice> warning(ChainDefinition chain, boolean imported) {
        RpcSources sources = RpcSources.of(chain);
        Optional<Advice> sharedPort = sharedPort(chain).filter(_ -> imported && sources.usesRelays());
        if (time.isOver() || sources.isEmpty() || (sources.usesRelays() && !hasRelay(sources))) {
            return sharedPort;
        }
        ChainRpc rpc = sources.reader(ChainReading.through(run.connection()), CALL);
        try {
            rpc.status();
            return Optional.empty();
        } catch (IOException e) {
            return sharedPort.or(() -> Optional.of(rpc.otherChains().stream()
                    .findFirst()
                    .map(other -> mismatch(chain.id(), other))
                    .orElseGet(() -> unreadable(sources, e))));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** No old signer records the RPC port of a node, so all chains of one host begin with the usual port. */
    private Optional<Advice> sharedPort(ChainDefinition chain) {
        return known.definitions().stream()
                .filter(other -> !other.id().equals(chain.id()) && !other.removed())
                .flatMap(other -> other.rpcPorts().stream())
                .filter(chain.rpcPorts()::contains)
                .findFirst()
                .map(shared -> Advice.of(
                        "Another chain has RPC port " + shared.port() + " too. Before the takeover, give this node's"
                                + " port: ",
                        Remedy.run("chain set").with(chain.id(), "--relay-rpc", Placeholder.PORT)));
    }

    /** Empty unless a change gives a relay another RPC port, on which the chain cannot be read. */
    Optional<Advice> afterPortChange(ChainDefinition before, ChainDefinition chain) {
        List<RelayPort> changed = chain.rpcPorts().stream()
                .filter(port -> !before.rpcPorts().contains(port))
                .filter(port ->
                        before.relays().stream().anyMatch(node -> node.relay().equals(port.relay())))
                .toList();
        RpcSources sources =
                new RpcSources(chain.id(), List.of(), RpcSources.of(chain).authorities(), changed, false);
        if (changed.isEmpty() || !hasRelay(sources)) {
            return Optional.empty();
        }
        try {
            sources.reader(ChainReading.through(run.connection()), CALL).status();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(Advice.of(
                    "warning: the new RPC port cannot be read: " + e.getMessage()
                            + ". If the node runs, and its RPC has another port, run: ",
                    Remedy.run("chain set")
                            .with(chain.id(), "--relay-rpc", Placeholder.PORT)
                            .asOptional()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** A relay reads only for a chain that is defined. The status reports a relay that is missing. */
    private boolean hasRelay(RpcSources sources) {
        return !run.dryRun()
                && known.status().relays().stream()
                        .filter(RelayReport::reachable)
                        .anyMatch(relay -> sources.relays().stream()
                                .anyMatch(node -> node.relay().equals(relay.name())));
    }

    private Advice mismatch(String id, OtherChain other) {
        String seen = "warning: " + other.seen(id) + ".";
        return run.dryRun()
                ? Advice.of(seen + " Check the chain id and the RPC address.")
                : Advice.of(
                        seen + "\n" + ChainIdMismatch.KEEP_SIGNER,
                        ChainIdMismatch.ofRpc(id, other, known.has(other.reported())));
    }

    private static Advice unreadable(RpcSources sources, IOException why) {
        String seen = "The chain id could not be checked: " + why.getMessage() + ".";
        return sources.usesRelays()
                ? Advice.of(
                        seen + "\nIf the node's RPC has another port, run: ",
                        Remedy.run("chain set")
                                .with(sources.chainId(), "--relay-rpc", Placeholder.PORT)
                                .asOptional())
                : Advice.of(seen);
    }
}
