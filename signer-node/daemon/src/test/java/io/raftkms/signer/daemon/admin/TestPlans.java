package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.MemberPlaceBuilder;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.marks.plan.Claims;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;

/** The plan and submit routes of one member, as its own socket serves them. A refusal is a {@link CommandException}. */
@NullMarked
record TestPlans(PlanCommands commands) {
    private static final String CHAIN = "chain-1";

    /**
     * The other members answer the plan's questions from now on.
     *
     * @param directory the member's data directory
     */
    static TestPlans of(FakeMember member, LedgerCommands ledger, Path directory) {
        MemberPlace place = new MemberPlaceBuilder().entryVersion(1).build();
        byte[] facts = AdminJson.bytes(new MemberFactsBuilder("1").place(place).build());
        List.of(FakeMember.B, FakeMember.C).forEach(other -> member.answerStatus(other, facts));
        return new TestPlans(new PlanCommands(
                member,
                TestLedger.view(member, List::of),
                ledger,
                id -> new ResolvedChain(id, Optional.empty(), Optional.empty(), List.of(), List.of()),
                new ShownPositions(member, directory, Runnable::run, Clock.systemUTC())));
    }

    static SubmitRequest newChain(long initialHeight) {
        return SubmitRequest.newChain(CHAIN, null, initialHeight);
    }

    static SubmitRequest init(HeightRoundStep at, Statement... stated) {
        return SubmitRequest.of(CHAIN, null, new Claim.FirstMark(Claims.floor(at)), stated);
    }

    static SubmitRequest raise(long height, Statement... stated) {
        return SubmitRequest.of(CHAIN, null, new Claim.HigherMark(Optional.of(HeightRoundStep.endOf(height))), stated);
    }

    /** After the old signer was stopped. */
    static SubmitRequest importing(byte[] file, boolean mayRaise) {
        return SubmitRequest.of(CHAIN, null, files(file, mayRaise), Statement.OLD_SIGNER_STOPPED);
    }

    static Claim.FromFiles files(byte[] file, boolean mayRaise) {
        return new Claim.FromFiles(List.of(new SignerFile("", file)), mayRaise);
    }

    /** A node's state file after a precommit, without the signature. */
    static byte[] stateFile(long height) {
        return ("{\"height\":\"" + height + "\",\"round\":0,\"step\":3}").getBytes(StandardCharsets.UTF_8);
    }

    EnrolmentReport submit(SubmitRequest request) {
        return joined(commands.submit(request, false));
    }

    PlanReport plan(PlanRequest request) {
        return joined(commands.plan(request));
    }

    EnrolmentReport dryRun(SubmitRequest request) {
        PlanReport plan = plan(request.intent().dryRunIf(true));
        if (plan.failure() != null) {
            throw plan.failure().toException();
        }
        return Optional.ofNullable(plan.result()).orElseThrow();
    }

    static <T> T joined(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof CommandException refusal ? refusal : failed;
        }
    }
}
