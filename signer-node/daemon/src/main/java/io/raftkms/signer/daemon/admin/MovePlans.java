package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.GrowthReport;
import io.raftkms.signer.admin.api.GrowthRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.api.RenameReport;
import io.raftkms.signer.admin.api.RenameRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.definitions.Definitions;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.marks.plan.ExitRule;
import io.raftkms.signer.marks.plan.GrowthRule;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.marks.plan.RenameRule;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Gives {@link RenameRule} and {@link GrowthRule} this member's facts. Changes nothing. */
public final class MovePlans implements RouteGroup {
    private final ClusterMember member;
    private final Definitions definitions;
    private final Function<String, ResolvedChain> chains;
    private final Function<KeyId, ExitRule.Home> homes;
    private final Predicate<KeyId> usable;

    /** @param usable whether this member can sign with a key now */
    public MovePlans(
            ClusterMember member,
            Definitions definitions,
            Function<String, ResolvedChain> chains,
            Function<KeyId, ExitRule.Home> homes,
            Predicate<KeyId> usable) {
        this.member = member;
        this.definitions = definitions;
        this.chains = chains;
        this.homes = homes;
        this.usable = usable;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.PLAN_RENAME, request -> CompletableFuture.completedFuture(rename(request)));
        AdminRoutes.post(router, AdminRoute.PLAN_GROWTH, request -> CompletableFuture.completedFuture(growth(request)));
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

    /** Decides about every key before the first is sealed, so that no growth stops halfway. */
    private GrowthReport growth(GrowthRequest request) {
        if (request.keys() == null) {
            throw new CommandException(MessageCode.USAGE, "the keys are missing");
        }
        List<KeyReport> moved = new ArrayList<>();
        List<RecoverRequest.Key> sealed = new ArrayList<>();
        for (KeyState key : member.ledger().keys()) {
            Plan plan = GrowthRule.plan(key, homes.apply(key.key()), usable.test(key.key()), request);
            if (plan instanceof Plan.Refuse refused) {
                throw refused.toException();
            }
            if (plan instanceof Plan.Submit) {
                moved.add(KeyReport.of(key));
            } else if (definitions.accepted().chain(key.key().chainId()).isPresent()) {
                sealed.add(GrowthRule.inheritedSeal(key));
            }
        }
        if (moved.isEmpty()) {
            throw new CommandException(
                    MessageCode.GROWTH_REFUSED,
                    "no key is enrolled, so there is nothing to move; create a new cluster instead");
        }
        return new GrowthReport(moved, sealed);
    }
}
