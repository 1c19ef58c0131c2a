package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RenameReport;
import io.raftkms.signer.admin.api.RenameRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.definitions.Definitions;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.marks.exit.RenameRule;
import io.vertx.ext.web.Router;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Gives {@link RenameRule} this member's facts. Changes nothing. */
public final class MovePlans implements RouteGroup {
    private final ClusterMember member;
    private final Definitions definitions;
    private final Function<String, ResolvedChain> chains;

    public MovePlans(ClusterMember member, Definitions definitions, Function<String, ResolvedChain> chains) {
        this.member = member;
        this.definitions = definitions;
        this.chains = chains;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.PLAN_RENAME, request -> CompletableFuture.completedFuture(rename(request)));
    }

    private RenameReport rename(RenameRequest request) {
        if (request.oldId() == null || request.newId() == null) {
            throw new CommandException(MessageCode.USAGE, "a chain id is missing");
        }
        definitions.requireChangeable();
        LedgerState ledger = member.ledger();
        AcceptedDefinitions accepted = definitions.accepted();
        ChainDefinition old = accepted.chain(request.oldId())
                .orElseThrow(() -> new CommandException(
                        MessageCode.DEFINITION_REFUSED, "the cluster defines no chain " + request.oldId()));
        ChainChanges.requireNoRotation(old);
        ResolvedChain target = chains.apply(request.newId());
        boolean inFile = target.definition().isEmpty()
                && target.keys().stream().anyMatch(key -> !key.publicKey().hex().equals(old.publicKey()));
        return Arguments.usage(
                new RenameRule(request, old, accepted.chain(request.newId()), inFile, ledger.keys())::report);
    }
}
