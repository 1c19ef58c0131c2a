package io.raftkms.signer.service.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.DefineChainReport;
import io.raftkms.signer.service.api.DefineChainRequest;
import io.raftkms.signer.service.api.DefinitionsReport;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.definitions.Definitions;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Reads and changes the definitions of chains, on any member: {@link AdminRoute#DEFINITIONS} and {@link AdminRoute#DEFINE_CHAIN}. */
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
        AdminRoutes.get(router, AdminRoute.DEFINITIONS, () -> CompletableFuture.completedFuture(report()));
        AdminRoutes.post(
                router,
                AdminRoute.DEFINE_CHAIN,
                request -> CompletableFuture.supplyAsync(() -> define(request), blocking));
    }

    private DefinitionsReport report() {
        LedgerState ledger = member.ledger();
        return new DefinitionsReport(
                List.copyOf(definitions.accepted().chains().values()),
                List.copyOf(definitions.accepted().relays().values()),
                ledger.version() < KnownVersions.firstWithDefinitions()
                        && ledger.keys().isEmpty());
    }

    /** One change at a time, so that two commands on this member cannot take the same port. */
    private synchronized DefineChainReport define(DefineChainRequest request) {
        String id = request.wanted().id();
        if (!request.dryRun()) {
            return new DefineChainReport(definitions.changeChain(id, present -> checked(present, request)));
        }
        definitions.requireChangeable();
        Optional<ChainDefinition> present = definitions.accepted().chain(id);
        return new DefineChainReport(!present.equals(Optional.of(checked(present, request))));
    }

    /** A request that was carried out already passes, so a caller can repeat it when the answer was lost. */
    private ChainDefinition checked(Optional<ChainDefinition> present, DefineChainRequest request) {
        ChainDefinition wanted = request.wanted();
        if (!present.equals(Optional.ofNullable(request.expected())) && !present.equals(Optional.of(wanted))) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "another command has changed " + wanted.id() + " in the meantime",
                    "Run this command again.");
        }
        ChainChanges.requireAllowed(definitions.accepted().chains().values(), wanted);
        return wanted;
    }
}
