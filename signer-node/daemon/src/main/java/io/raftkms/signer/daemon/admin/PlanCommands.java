package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainSelection;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.admin.report.KeyReadiness;
import io.raftkms.signer.admin.report.MembersReport;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.plan.Facts;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.PlanMessages;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Brings an operator's intent to the {@link Gate}. The asked member plans, so the operator's RPC addresses have to be
 * reachable only from its host. The leader judges the same intent again, and carries it out.
 */
public final class PlanCommands implements RouteGroup {
    private final ClusterMember member;
    private final ClusterView view;
    private final LedgerCommands ledger;
    private final Function<String, ResolvedChain> chains;
    private final ShownPositions shown;

    public PlanCommands(
            ClusterMember member,
            ClusterView view,
            LedgerCommands ledger,
            Function<String, ResolvedChain> chains,
            ShownPositions shown) {
        this.member = member;
        this.view = view;
        this.ledger = ledger;
        this.chains = chains;
        this.shown = shown;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.PLAN, this::plan);
        AdminRoutes.postTellingForwarded(router, AdminRoute.SUBMIT, this::submit);
        AdminRoutes.postTellingForwarded(router, AdminRoute.SUBMIT_RAISE, (request, forwarded) -> {
            if (!request.onlyRaises()) {
                throw new CommandException(MessageCode.USAGE, "this route only raises a mark");
            }
            return submit(request, forwarded);
        });
        PreviousRelease.addRoutes(router, this::submit);
    }

    CompletableFuture<PlanReport> plan(PlanRequest request) {
        boolean onlyRaises = request.wanted().claim() instanceof Claim.HigherMark;
        if (member.self().isWitness() && !onlyRaises && !request.dryRun()) {
            // The leader enforces this. Here it spares the operator the questions.
            throw new CommandException(
                    MessageCode.WITNESS_REFUSED,
                    "the leader does not accept this command from the witness "
                            + member.self().name());
        }
        if (request.wanted().takeOver()
                && request.publicKey() == null
                && chains.apply(request.chainId()).isRemoved()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    request.chainId() + " was removed",
                    Advice.of(
                            "To use the chain again, run: ",
                            Remedy.run("chain add").with(request.chainId(), "--key", Placeholder.KEY_FILE)));
        }
        Intent intent = Arguments.usage(() -> PlanMessages.intent(request, key(request)));
        return facts(request, intent.key(), otherLeader().map(MemberId::name))
                .thenCompose(facts -> ledger.planning().plan(intent, facts))
                .thenApply(PlanMessages::report);
    }

    /**
     * Fails with {@link CommandException}. A follower gets here only if the leader has not taken the call.
     *
     * @param forwarded whether the call has come from another member
     */
    CompletableFuture<EnrolmentReport> submit(SubmitRequest submission, boolean forwarded) {
        PlanRequest request = submission.intent();
        Optional<MemberId> other = otherLeader().filter(_ -> !forwarded);
        if (request.dryRun()) {
            throw new CommandException(MessageCode.USAGE, "a dry run cannot be submitted");
        }
        if (submission.cleared() == null && !(request.nodes().rpc().isEmpty() && request.found() == null)) {
            // Any member can forward a raise, and must not make the leader call an address or keep a position.
            throw new CommandException(MessageCode.USAGE, "an intent with nodes or found files needs a plan first");
        }
        if (other.isEmpty() || !ledger.hasKey(request.chainId(), request.publicKey())) {
            ledger.requireLeader();
        }
        KeyId key = ledger.key(request.chainId(), request.publicKey());
        Intent intent = Arguments.usage(() -> PlanMessages.intent(request, key));
        Optional<String> remoteLeader = other.or(
                        () -> Optional.of(member.self()).filter(_ -> forwarded))
                .map(MemberId::name);
        Observation seen = submission.cleared();
        CompletableFuture<Facts> facts = seen == null
                ? facts(request, key, remoteLeader)
                : CompletableFuture.completedFuture(
                        ledger.facts(key, remoteLeader).after(seen));
        return facts.thenCompose(known -> ledger.planning().plan(intent, known)).thenCompose(planned -> {
            CompletableFuture<?> done = planned.unattended()
                    .requireCleared()
                    .map(cleared -> other.isPresent()
                            ? PreviousRelease.submit(member, other.get(), intent, planned, cleared)
                            : ledger.submit(key, cleared))
                    .orElse(CompletableFuture.completedFuture(null));
            return done.thenApply(_ -> planned.result().orElseThrow().with(planned.unchecked()));
        });
    }

    private Optional<MemberId> otherLeader() {
        return view.leader().filter(leader -> !leader.equals(member.self()));
    }

    /** The request's own files count from now on, also if the command is refused or the operator declines them. */
    private CompletableFuture<Facts> facts(PlanRequest request, KeyId key, Optional<String> remoteLeader) {
        RpcAddresses given = Arguments.usage(() -> addresses(request.nodes()));
        Optional<ShownPosition> own = highestShown(request, key);
        Facts facts = ledger.planning().facts(key, given, () -> holders(key), () -> ledger.nodes(key), remoteLeader);
        return shown.exchange(ShownPosition.OfKey.of(key, own.filter(_ -> !request.dryRun())))
                .thenApply(all -> facts.showing(
                        ShownPosition.highest(Stream.concat(own.stream(), Stream.ofNullable(all.highest()))),
                        shown.horcrux(all)));
    }

    private static Optional<ShownPosition> highestShown(PlanRequest request, KeyId key) {
        List<SignerFile> files = request.wanted().claim() instanceof Claim.FromFiles given ? given.files() : List.of();
        return ShownPosition.highest(Stream.concat(
                Stream.ofNullable(request.found()),
                files.stream().flatMap(file -> ShownPosition.in(file, key).stream())));
    }

    private static RpcAddresses addresses(PlanRequest.Nodes nodes) {
        return new RpcAddresses(
                nodes.rpc().stream().map(URI::create).toList(),
                nodes.authorities().stream()
                        .map(ExtraAuthorities::ofPem)
                        .reduce(ExtraAuthorities.NONE, ExtraAuthorities::and));
    }

    /** A takeover can name a key that this member lacks, or has not opened yet. The holders then show that. */
    private KeyId key(PlanRequest request) {
        if (request.publicKey() != null && request.wanted().takeOver()) {
            return new KeyId(request.chainId(), ConsensusPublicKey.ofHex(request.publicKey()));
        }
        return ledger.configuredOrEnrolled(request.chainId(), request.publicKey());
    }

    private Holders holders(KeyId key) {
        MembersReport members =
                view.members(new ChainSelection(Set.of(key.chainId()))).join();
        return new KeyReadiness(members, key, chains.apply(key.chainId()).definition()).holders();
    }
}
