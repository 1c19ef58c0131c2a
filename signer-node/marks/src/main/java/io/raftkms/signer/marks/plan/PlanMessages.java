package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolRequest;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.ImportRequest;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanReport.Call;
import io.raftkms.signer.admin.api.PlanReport.Question;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RaiseRequest;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Translates between the planner's types and the messages of the admin API. */
@NullMarked
public final class PlanMessages {
    private PlanMessages() {}

    /** @throws IllegalArgumentException if a value or a name is not valid */
    public static Intent intent(PlanRequest request, KeyId key) {
        return new Intent(
                key,
                request.wanted().claim(),
                request.wanted().takeOver(),
                Stage.valueOf(request.stage()),
                request.stated().stream().map(Statement::valueOf).collect(Collectors.toSet()),
                request.replies().keySet().stream()
                        .collect(Collectors.toMap(Statement::valueOf, request.replies()::get)));
    }

    public static PlanReport report(Intent intent, Planned planned) {
        Plan plan = planned.plan() instanceof Plan.Wait wait ? new Plan.Refuse(wait.reason()) : planned.plan();
        return new PlanReport(
                Stream.concat(
                                planned.notes().stream().map(Advice::sentence),
                                planned.unchecked().stream().map(why -> "note: " + why))
                        .toList(),
                planned.result().orElse(null),
                planned.file().map(SignerFile::path).orElse(null),
                plan instanceof Plan.Refuse refuse ? FailureReport.of(refuse.toException()) : null,
                planned.plan() instanceof Plan.Wait,
                plan instanceof Plan.Ask ask ? new Question(ask.statement().name(), ask.height()) : null,
                plan instanceof Plan.Submit submit ? calls(intent, planned, submit) : List.of());
    }

    private static List<Call> calls(Intent intent, Planned planned, Plan.Submit submit) {
        List<Command> commands = submit.commands();
        String publicKey = intent.key().publicKey().hex();
        boolean waits = intent.has(Statement.CHAIN_WAITS);
        if (commands.get(commands.size() - 1) instanceof Command.Raise last
                && (waits || !(intent.claim() instanceof Claim.FromFiles))) {
            Call raise = Call.toRaise(
                    RaiseRequest.of(intent.chainId(), publicKey, last.floor().at(), waits)
                            .onWord(submit.operatorsWord()));
            return commands.size() == 1 ? List.of(raise) : List.of(enrolment(intent, planned, commands.get(0)), raise);
        }
        return List.of(enrolment(intent, planned, commands.get(0)));
    }

    private static Call enrolment(Intent intent, Planned planned, Command command) {
        String id = intent.chainId();
        String publicKey = intent.key().publicKey().hex();
        if (intent.claim() instanceof Claim.FromFiles given) {
            SignerFile file = planned.file().orElseThrow();
            boolean unused = intent.has(Statement.NEVER_USED_ELSEWHERE);
            return Call.toImport(new ImportRequest(id, publicKey, file.content(), false, given.mayRaise(), unused));
        }
        Enrolment enrolment =
                command instanceof Command.Unseal unseal ? unseal.floor() : ((Command.Enrol) command).enrolment();
        HeightRoundStep at = enrolment.mark();
        if (intent.claim() instanceof Claim.ChainHeight) {
            boolean nodeConfirms = command instanceof Command.Enrol enrol && !enrol.withoutFile();
            return Call.toImport(ImportRequest.withoutFile(id, publicKey, at.nextHeight() - 1, nodeConfirms));
        }
        EnrolRequest request = enrolment instanceof Enrolment.NewChain chain
                ? EnrolRequest.newChain(id, publicKey, chain.initialHeight())
                : new EnrolRequest(
                        id, publicKey, null, at.height(), at.round(), at.step().toString());
        return Call.toEnrol(request);
    }
}
