package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.DefineChainReport;
import io.raftkms.signer.admin.api.DefineChainRequest;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.definitions.Definitions;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.vertx.ext.web.Router;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Reads and changes the definitions of chains, on any member: {@link AdminRoute#DEFINITIONS}, {@link AdminRoute#DEFINE_CHAIN} and {@link AdminRoute#DEFINE_CHAINS}. */
public final class DefinitionCommands implements RouteGroup {
    private final ClusterMember member;
    private final Definitions definitions;
    private final Executor blocking;

    public DefinitionCommands(ClusterMember member, Definitions definitions, Executor blocking) {
        this.member = member;
        this.definitions = definitions;
        this.blocking = blocking;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.get(router, AdminRoute.DEFINITIONS, this::currentReport);
        AdminRoutes.post(
                router,
                AdminRoute.DEFINE_CHAIN,
                request -> CompletableFuture.supplyAsync(() -> define(request), blocking));
        AdminRoutes.post(
                router,
                AdminRoute.DEFINE_CHAINS,
                request -> CompletableFuture.supplyAsync(() -> defineAll(request.changes()), blocking));
    }

    /** A command must see the change that the previous command made on another member. */
    private CompletableFuture<DefinitionsReport> currentReport() {
        return definitions.isCurrent()
                ? CompletableFuture.completedFuture(report())
                : CompletableFuture.runAsync(definitions::awaitCurrent, blocking)
                        .thenApply(_ -> report());
    }

    private DefinitionsReport report() {
        return new DefinitionsReport(
                List.copyOf(definitions.accepted().chains().values()),
                List.copyOf(definitions.accepted().relays().values()));
    }

    private DefineChainReport define(DefineChainRequest request) {
        Change change = new Change(request.expected(), request.wanted());
        if (!request.dryRun()) {
            return defineAll(List.of(change));
        }
        definitions.requireChangeable();
        Optional<ChainDefinition> present =
                definitions.accepted().chain(change.wanted().id());
        return new DefineChainReport(!present.equals(Optional.of(checked(present, change))));
    }

    /** One request at a time, so that two commands on this member cannot take the same port. */
    private synchronized DefineChainReport defineAll(List<Change> changes) {
        Map<String, String> takenBy = new HashMap<>();
        Map<String, Function<Optional<ChainDefinition>, ChainDefinition>> byId = new LinkedHashMap<>();
        for (Change change : changes) {
            String id = change.wanted().id();
            for (String node : ChainChanges.nodesOnlyOf(change.wanted(), change.expected())) {
                String owner = takenBy.computeIfAbsent(node, _ -> id);
                if (!owner.equals(id)) {
                    throw ChainChanges.nodeInUse(node, owner);
                }
            }
            byId.put(id, present -> checked(present, change));
        }
        return new DefineChainReport(definitions.changeChains(byId));
    }

    /** A request that was carried out already passes, so a caller can repeat it when the answer was lost. */
    private ChainDefinition checked(Optional<ChainDefinition> present, Change change) {
        // A removal follows the seal, so it must not fail because a setting was changed in between.
        Optional<ChainDefinition> removed = present.filter(_ -> change.expected() != null
                        && change.wanted().equals(change.expected().withRemoved(true)))
                .filter(chain -> chain.publicKey().equals(change.wanted().publicKey()))
                .map(chain -> chain.withRemoved(true));
        ChainDefinition wanted = removed.orElse(change.wanted());
        if (removed.isEmpty()
                && !present.equals(Optional.ofNullable(change.expected()))
                && !present.equals(Optional.of(wanted))) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "another command has changed " + wanted.id() + " in the meantime",
                    "Run this command again.");
        }
        ChainChanges.requireAllowed(definitions.accepted().chains().values(), wanted, member.ledger());
        return wanted;
    }
}
