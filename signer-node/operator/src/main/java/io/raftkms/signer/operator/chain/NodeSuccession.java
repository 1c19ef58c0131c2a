package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.LeavingNode;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.rpc.ChainReading;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the chains that would lose their only working node, for every command that takes a node away. */
final class NodeSuccession {
    /** Long enough for the next reports of the relays, and too short for a node that lags to pass. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final Duration RPC_LIMIT = Duration.ofSeconds(2);

    private final MemberConnection connection;
    private final Map<String, Boolean> following = new HashMap<>();

    NodeSuccession(MemberConnection connection) {
        this.connection = connection;
    }

    /**
     * The ids of the chains on which no other node keeps up with the nodes of this relay. Waits a few seconds if there
     * are any.
     *
     * @param status from a moment at which the relay still served its nodes
     */
    List<String> dependingOn(String relay, ClusterReport status) {
        Map<String, Set<String>> leaving = new HashMap<>();
        status.relays().stream()
                .filter(heard -> heard.name().equals(relay))
                .flatMap(heard -> heard.links().stream())
                .forEach(link -> leaving.put(link.chainId(), Set.of(relay)));
        return depending(leaving, status);
    }

    /** @throws CommandException if a change drops the only link over which a working node asks for votes */
    void requireWorkingLinks(List<Change> changes, DefinitionsReport definitions) {
        Map<String, Set<String>> leaving = new HashMap<>();
        for (Change change : changes) {
            Set<String> names = change.expected() == null ? new HashSet<>() : names(change.expected(), definitions);
            names.removeAll(names(change.wanted(), definitions));
            if (!names.isEmpty()) {
                leaving.put(change.wanted().id(), names);
            }
        }
        if (leaving.isEmpty()) {
            return;
        }
        leaving.keySet().retainAll(depending(leaving, connection.status()));
        // The first status may still show a node that the operator has just stopped.
        List<String> chains = LeavingNode.in(connection.status(), leaving).stream()
                .map(LeavingNode::chainId)
                .toList();
        if (!chains.isEmpty()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the change drops the only working link of " + String.join(", ", chains) + "; nothing was changed",
                    "To change the node's signer address, stop the node, and run this command again. To move to another"
                            + " node, list both nodes first, and drop the old node when the new node asks for votes.");
        }
    }

    /** For a command that takes the node away all the same. */
    static Optional<String> warning(List<String> chains) {
        return chains.isEmpty()
                ? Optional.empty()
                : Optional.of("warning: no remaining node of " + String.join(", ", chains)
                        + " keeps up with the chain. The validator misses blocks until one does.");
    }

    private List<String> depending(Map<String, Set<String>> leaving, ClusterReport status) {
        List<LeavingNode> open = LeavingNode.notReplaced(LeavingNode.in(status, leaving), status, this::follows);
        Poller.Wait wait = connection.poller().start(PATIENCE);
        while (!open.isEmpty() && wait.again()) {
            open = LeavingNode.notReplaced(open, connection.status(), this::follows);
        }
        return open.stream().map(LeavingNode::chainId).toList();
    }

    /** Only a node whose own RPC shows that it is behind does not count. */
    private boolean follows(LeavingNode leaving, String name) {
        return following.computeIfAbsent(
                leaving.chainId() + " " + name,
                _ -> connection.get(AdminRoute.DEFINITIONS).chain(leaving.chainId()).stream()
                        .flatMap(chain -> chain.relays().stream())
                        .filter(node -> node.relay().equals(name) && node.rpcPort() != RelayNode.NO_RPC)
                        .flatMap(node -> status(leaving.chainId(), node).stream())
                        .noneMatch(node -> node.catchingUp() || node.height() + 1 < leaving.height()));
    }

    private Optional<NodeStatus> status(String chainId, RelayNode node) {
        RelayPort port = new RelayPort(node.relay(), node.rpcPort());
        try {
            return Optional.of(new NodeRpc(port, chainId, ChainReading.through(connection), RPC_LIMIT).status(chainId));
        } catch (IOException _) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "interrupted", e);
        }
    }

    /** A relay that is not admitted takes no link from a definition. */
    private static Set<String> names(ChainDefinition chain, DefinitionsReport definitions) {
        Set<String> names = new HashSet<>(chain.validators());
        chain.relays().stream()
                .filter(node -> definitions
                        .relay(node.relay())
                        .filter(relay -> !relay.removed())
                        .isPresent())
                .forEach(node -> names.add(node.relay() + ":" + node.port()));
        return names;
    }
}
