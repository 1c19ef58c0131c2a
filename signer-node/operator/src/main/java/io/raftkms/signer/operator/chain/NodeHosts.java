package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.admin.api.RevokeReport;
import io.raftkms.signer.admin.api.RevokeRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Adds a relay to many chains, takes it out of them, or revokes it. All chains are checked before the first one changes, and a
 * repetition changes only those that are left. Every method fails with {@link CommandException}.
 */
public final class NodeHosts {
    /**
     * What {@code --json} prints.
     *
     * @param inFiles the chains that the relay serves from its relay.toml; they are not changed
     */
    public record Result(boolean dryRun, List<Change> changes, List<String> inFiles) {}

    /** @param nodes the lines for the nodes that the change adds */
    public record Change(ChainDefinition before, ChainDefinition chain, List<NodeSteps.NodeLine> nodes) {}

    private final ChainClient cluster;
    private final ClusterReport status;
    private final KnownChains known;

    public NodeHosts(ChainClient cluster) {
        this.cluster = cluster;
        this.status = cluster.connection().status();
        this.known = new KnownChains(cluster, status);
    }

    /** Gives every chain of the relay {@code first} the same nodes behind the relay {@code standby}. */
    public Result addStandby(String standby, String first) {
        if (cluster.definitions().relay(standby).map(RelayDefinition::removed).orElse(true)) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the cluster has not admitted a relay named " + standby + meant(standby),
                    Advice.of(
                            "Set up the relay first. Begin with: ",
                            Remedy.run("cluster relay invite").with(standby).asOptional()));
        }
        List<ChainDefinition> chains = chainsOf(first);
        if (chains.isEmpty()) {
            throw unused(first);
        }
        return change(
                first,
                chains.stream().filter(chain -> !uses(chain, standby)).toList(),
                chain -> withStandby(chain, standby, first));
    }

    private ChainDefinition withStandby(ChainDefinition chain, String standby, String first) {
        RelayPorts ports = known.defaultPorts(chain.id());
        List<RelayNode> nodes = new ArrayList<>(chain.relays());
        for (RelayNode node : chain.relays()) {
            if (node.relay().equals(first)) {
                nodes.add(new RelayNode(standby, ports.choose(standby, Optional.of(node.port())), node.rpcPort()));
            }
        }
        return new ChainDraft(chain).sharedKey(true).relays(nodes).definition();
    }

    /** Takes the relay out of every chain, unless a chain would lose its last node, or the only one that keeps up. */
    public Result retire(String relay) {
        List<ChainDefinition> chains = chainsOf(relay);
        if (chains.isEmpty() && cluster.definitions().relay(relay).isEmpty()) {
            throw unused(relay);
        }
        List<String> alone = chains.stream()
                .filter(chain ->
                        chain.validators().isEmpty() && others(chain, relay).isEmpty())
                .map(ChainDefinition::id)
                .toList();
        if (!alone.isEmpty()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "relay " + relay + " has the only node of " + String.join(", ", alone),
                    Advice.of(
                            "Add another host first. Replace NAME with that host's relay: ",
                            Remedy.run("cluster relay standby")
                                    .with(Placeholder.NAME, "--for", relay)
                                    .asOptional()));
        }
        List<String> depending = new NodeSuccession(cluster.connection())
                .dependingOn(relay, status).stream()
                        .filter(id ->
                                chains.stream().anyMatch(chain -> chain.id().equals(id)))
                        .toList();
        if (!depending.isEmpty()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "relay " + relay + " has the only working node of " + String.join(", ", depending)
                            + "; nothing was changed",
                    "Wait until another node has caught up and asks for votes, and run this command again. To retire"
                            + " the host anyway, first stop its nodes, and then its relay.");
        }
        return change(
                relay,
                chains,
                chain -> new ChainDraft(chain).relays(others(chain, relay)).definition());
    }

    /**
     * Revokes a relay, and warns about the chains that depend on it.
     *
     * @param unheard whether to revoke a name that the cluster does not know
     */
    public static RevokeReport revoke(CommandRun run, String relay, boolean unheard) {
        MemberConnection connection = run.connection();
        ClusterReport status = connection.status();
        List<String> heard =
                status.relays().stream().map(RelayReport::name).distinct().toList();
        // A mistyped name would leave the stolen certificate valid, and the operator reassured.
        run.require(
                unheard || heard.contains(relay) || isAdmitted(connection, relay),
                "no member has heard from relay " + relay + " in the last few minutes"
                        + (heard.isEmpty() ? "" : ", only from " + String.join(", ", heard))
                        + "; if the name is right, add --unheard");
        // The relay's host may be in an intruder's hands, so nothing delays or refuses a revocation.
        RevokeReport report = connection.call(AdminRoute.REVOKE_RELAY, new RevokeRequest(relay));
        try {
            NodeSuccession.warning(new NodeSuccession(connection).dependingOn(relay, status))
                    .ifPresent(run::say);
        } catch (CommandException noStatus) {
            run.say("note: the remaining nodes could not be checked: "
                    + noStatus.failures().getFirst().detail());
        }
        return report;
    }

    private static boolean isAdmitted(MemberConnection connection, String relay) {
        try {
            return connection.get(AdminRoute.RELAYS).admits(relay);
        } catch (CommandException _) {
            return false;
        }
    }

    private Result change(String relay, List<ChainDefinition> chains, UnaryOperator<ChainDefinition> edit) {
        List<Change> changes = new ArrayList<>();
        for (ChainDefinition before : chains) {
            ChainDefinition wanted;
            try {
                wanted = edit.apply(before);
            } catch (IllegalArgumentException e) {
                throw new CommandException(MessageCode.DEFINITION_REFUSED, before.id() + ": " + e.getMessage(), e);
            }
            known.plan(wanted);
            changes.add(new Change(before, wanted, known.addedNodeLines(before, wanted)));
        }
        if (!changes.isEmpty()) {
            cluster.check(changes.getFirst().before(), changes.getFirst().chain());
            cluster.defineAll(changes.stream()
                    .map(change -> new DefineChainsRequest.Change(change.before(), change.chain()))
                    .toList());
        }
        return new Result(cluster.dryRun(), changes, inFiles(relay));
    }

    private List<String> inFiles(String relay) {
        return status.relays().stream()
                .filter(heard -> heard.name().equals(relay))
                .flatMap(heard -> heard.links().stream())
                .map(LinkFacts::chainId)
                .filter(id -> known.inForce(id).isEmpty())
                .distinct()
                .toList();
    }

    private List<ChainDefinition> chainsOf(String relay) {
        return known.definitions().stream()
                .filter(chain -> !chain.removed() && uses(chain, relay))
                .toList();
    }

    private static boolean uses(ChainDefinition chain, String relay) {
        return chain.relays().stream().anyMatch(node -> node.relay().equals(relay));
    }

    private static List<RelayNode> others(ChainDefinition chain, String relay) {
        return chain.relays().stream()
                .filter(node -> !node.relay().equals(relay))
                .toList();
    }

    private CommandException unused(String relay) {
        return new CommandException(
                MessageCode.DEFINITION_REFUSED,
                "no chain that the cluster defines uses relay " + relay + meant(relay),
                Advice.of(
                        "To see the chains and their relays, run: ",
                        Remedy.run("chain list").asOptional()));
    }

    private String meant(String relay) {
        return Text.meant(
                relay,
                cluster.definitions().relays().stream()
                        .map(RelayDefinition::name)
                        .filter(name -> !name.equals(relay))
                        .toList());
    }
}
