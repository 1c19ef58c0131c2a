package io.raftkms.signer.service.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.api.EnrolRequest;
import io.raftkms.signer.service.api.EnrolmentReport;
import io.raftkms.signer.service.api.FailureReport;
import io.raftkms.signer.service.api.ImportRequest;
import io.raftkms.signer.service.api.RaiseRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * Answer of {@code AdminRoute.PLAN}: a {@link Planned} in JSON. Without a failure, a question or a call, the intent is
 * fulfilled.
 *
 * @param result what the mark would be; may be null if there is a failure
 * @param file the path of the state file that counts; null if there is none
 * @param failure why the intent is refused, or has to wait
 * @param waits whether the failure may go away by itself
 * @param calls what to submit, in this order
 */
public record PlanReport(
        List<String> notes,
        EnrolmentReport result,
        String file,
        FailureReport failure,
        boolean waits,
        Question question,
        List<Call> calls) {
    /** A {@link Plan.Ask}. */
    public record Question(String statement, long height) {}

    /** A command, as the body of a route that the leaders of all releases serve. Exactly one field is set. */
    public record Call(EnrolRequest enrol, ImportRequest importing, RaiseRequest raise) {}

    public static PlanReport of(Intent intent, Planned planned) {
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
                plan instanceof Plan.Submit submit ? calls(intent, planned, submit.commands()) : List.of());
    }

    private static List<Call> calls(Intent intent, Planned planned, List<Command> commands) {
        String publicKey = intent.key().publicKey().hex();
        boolean waits = intent.has(Statement.CHAIN_WAITS);
        if (commands.get(commands.size() - 1) instanceof Command.Raise last
                && (waits || intent.claim() instanceof Claim.HigherMark)) {
            Call raise = new Call(
                    null,
                    null,
                    RaiseRequest.of(intent.chainId(), publicKey, last.floor().at(), waits));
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
            return new Call(
                    null,
                    new ImportRequest(
                            id, publicKey, file.content(), false, given.mayRaise(), unused, file.handedOverTo()),
                    null);
        }
        Enrolment enrolment =
                command instanceof Command.Unseal unseal ? unseal.floor() : ((Command.Enrol) command).enrolment();
        HeightRoundStep at = enrolment.mark();
        if (intent.claim() instanceof Claim.ChainHeight) {
            return new Call(null, ImportRequest.withoutFile(id, publicKey, at.height(), false), null);
        }
        EnrolRequest request = enrolment instanceof Enrolment.NewChain chain
                ? new EnrolRequest(id, publicKey, chain.initialHeight(), null, null, null)
                : new EnrolRequest(
                        id, publicKey, null, at.height(), at.round(), at.step().toString());
        return new Call(request, null, null);
    }
}
