package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolRequest;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.ImportRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RaiseRequest;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.marks.plan.Claims;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.Planned;
import io.vertx.ext.web.Router;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The calls with which members of 0.4.0 set a mark, for a rolling upgrade from that release. Delete this class, its routes
 * and their requests when the upgrade floor has passed 0.4.0.
 */
@NullMarked
final class PreviousRelease {
    /** A command waits fifteen seconds for the leader of that release. */
    private static final Duration LIMIT = Duration.ofSeconds(15);

    private PreviousRelease() {}

    /** A follower of 0.4.0 has asked its questions and found its ground. The gate judges the rest. */
    static void addRoutes(Router router, BiFunction<SubmitRequest, Boolean, CompletableFuture<EnrolmentReport>> gate) {
        AdminRoutes.postTellingForwarded(
                router, AdminRoute.INIT, (request, forwarded) -> gate.apply(of(request), forwarded));
        AdminRoutes.postTellingForwarded(
                router, AdminRoute.IMPORT, (request, forwarded) -> gate.apply(of(request), forwarded));
        AdminRoutes.postTellingForwarded(
                router,
                AdminRoute.RAISE,
                (request, forwarded) -> gate.apply(of(request), forwarded).thenApply(EnrolmentReport::asRaise));
    }

    private static SubmitRequest of(EnrolRequest request) {
        boolean hasPosition = request.height() != null || request.round() != null || request.step() != null;
        if (request.initialHeight() != null && hasPosition) {
            throw new CommandException(MessageCode.USAGE, "use either --new-chain or --height, not both");
        }
        Enrolment enrolment = Arguments.usage(() -> request.initialHeight() != null
                ? new Enrolment.NewChain(request.initialHeight())
                : Claims.floor(Arguments.position(request.height(), request.round(), request.step())));
        return planned(SubmitRequest.of(request.chainId(), request.publicKey(), new Claim.FirstMark(enrolment)), true);
    }

    private static SubmitRequest of(ImportRequest request) {
        if (request.dryRun() || (request.file() == null && request.chainHeight() == null)) {
            throw new CommandException(
                    MessageCode.USAGE, "an import needs a state file or a height, and is no dry run");
        }
        Claim.NewMark claim = request.file() == null
                ? new Claim.ChainHeight(Optional.of(request.chainHeight()))
                : new Claim.FromFiles(List.of(new SignerFile("", request.file())), request.raise());
        PlanRequest intent = SubmitRequest.of(
                        request.chainId(), request.publicKey(), claim, Statement.OLD_SIGNER_STOPPED)
                .intent()
                .statingIf(request.neverUsedElsewhere(), Statement.NEVER_USED_ELSEWHERE);
        return planned(new SubmitRequest(intent, null), !request.nodeConfirms());
    }

    private static SubmitRequest of(RaiseRequest request) {
        HeightRoundStep floor =
                Arguments.usage(() -> Arguments.position(request.height(), request.round(), request.step()));
        PlanRequest intent = SubmitRequest.of(
                        request.chainId(), request.publicKey(), new Claim.HigherMark(Optional.of(floor)))
                .intent()
                // That follower has compared the height with the chain, and cannot pass an override on.
                .stating(Set.of(Statement.ACCEPT_HALT))
                .statingIf(request.chainWaits(), Statement.CHAIN_WAITS)
                .statingIf(request.operatorsWord() != null, Statement.IGNORE_RPC);
        return new SubmitRequest(
                intent,
                new Observation(
                        true,
                        0,
                        LedgerReport.Mark.of(floor),
                        request.chainWaits(),
                        request.operatorsWord(),
                        null,
                        null));
    }

    private static SubmitRequest planned(SubmitRequest request, boolean hasRpc) {
        return new SubmitRequest(
                request.intent(),
                new Observation(hasRpc, 0, LedgerReport.Mark.of(HeightRoundStep.ZERO), false, null, null, null));
    }

    /** Has a leader of 0.4.0 carry out what this member's gate has cleared. Fails with {@code NOT_THE_LEADER} if it declines. */
    static CompletableFuture<?> submit(
            ClusterMember member, MemberId leader, Intent intent, Planned planned, Gate.Cleared cleared) {
        String id = intent.chainId();
        String key = intent.key().publicKey().hex();
        Command first = cleared.commands().getFirst();
        Optional<RaiseRequest> raise = Optional.of(cleared.commands().getLast())
                .filter(last -> last instanceof Command.Raise command
                        && (command.chainWaits() || !(intent.claim() instanceof Claim.FromFiles)))
                .map(last -> (Command.Raise) last)
                .map(last -> RaiseRequest.of(id, key, last.floor().at(), last.chainWaits())
                        .onWord(cleared.operatorsWord()));
        CompletableFuture<?> enrolled;
        if (raise.isPresent() && cleared.commands().size() == 1) {
            enrolled = CompletableFuture.completedFuture(null);
        } else {
            switch (intent.claim()) {
                case Claim.FromFiles given -> {
                    byte[] file = planned.file().orElseThrow().content();
                    ImportRequest request = new ImportRequest(
                            id, key, file, false, given.mayRaise(), intent.has(Statement.NEVER_USED_ELSEWHERE));
                    enrolled = CommandForwarding.ask(member, leader, AdminRoute.IMPORT, request, LIMIT);
                }
                case Claim.ChainHeight _ -> {
                    // That release takes only whole heights here, so a position within a height needs a raise.
                    HeightRoundStep at = planned.result().orElseThrow().mark().position();
                    boolean nodeConfirms = first instanceof Command.Enrol enrol && !enrol.withoutFile();
                    ImportRequest request = ImportRequest.withoutFile(id, key, at.nextHeight() - 1, nodeConfirms);
                    enrolled = CommandForwarding.ask(member, leader, AdminRoute.IMPORT, request, LIMIT);
                    raise = Optional.of(RaiseRequest.of(id, key, at, false)).filter(_ -> !at.endsHeight());
                }
                case Claim.FirstMark _, Claim.HigherMark _, Claim.Resumption _, Claim.Inheritance _ -> {
                    Enrolment enrolment = ((Command.Enrol) first).enrolment();
                    HeightRoundStep at = enrolment.mark();
                    EnrolRequest request = switch (enrolment) {
                        case Enrolment.NewChain(long initialHeight) -> EnrolRequest.newChain(id, key, initialHeight);
                        case Enrolment.Floor _ ->
                            new EnrolRequest(
                                    id,
                                    key,
                                    null,
                                    at.height(),
                                    at.round(),
                                    at.step().toString());
                    };
                    enrolled = CommandForwarding.ask(member, leader, AdminRoute.INIT, request, LIMIT);
                }
            }
        }
        return raise.<CompletableFuture<?>>map(request -> enrolled.thenCompose(
                        _ -> CommandForwarding.ask(member, leader, AdminRoute.RAISE, request, LIMIT)))
                .orElse(enrolled);
    }
}
