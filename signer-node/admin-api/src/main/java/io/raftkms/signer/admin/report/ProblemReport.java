package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.RemedyReport;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Problem} in JSON. The form is final: fields may be added, but never changed or removed.
 *
 * @param verdict the name of the {@link Verdict} that this problem alone would cause
 * @param chainId the chain that does not sign; null for any other problem, even if its subject is a chain
 * @param state the {@link ChainState#word} of that chain; else null
 * @param member the member that has the problem or reports it; null if there is none
 * @param next what to do; never empty
 * @param remedies the steps of the advice, in order
 * @param code the {@link ProblemCode#word}
 */
@NullMarked
public record ProblemReport(
        String verdict,
        @Nullable String chainId,
        @Nullable String state,
        @Nullable String member,
        String cause,
        String next,
        List<RemedyReport> remedies,
        String code,
        Problem.Subject subject) {
    private static final Map<String, ProblemCode> CODES = Stream.<ProblemCode[]>of(
                    ChainState.values(), ProblemKind.values(), MessageCode.values())
            .flatMap(Arrays::stream)
            .collect(Collectors.toUnmodifiableMap(ProblemCode::word, code -> code));

    public static ProblemReport of(Problem problem) {
        return of(problem, null, null);
    }

    /** For the problem that keeps a chain from signing. */
    public static ProblemReport of(Problem problem, @Nullable String chainId, @Nullable String state) {
        String general = problem.code() instanceof MessageCode message
                ? message.toDo()
                : "read the member's log (journalctl -u raftkms), and run: " + Remedy.named("doctor");
        return new ProblemReport(
                problem.severity().name(),
                chainId,
                state,

                // Screens put this name before the cause, and that cause begins with it.
                problem.code() == ProblemKind.MEMBER_LACKS_KEY
                        ? null
                        : problem.subject().member(),
                problem.cause(),
                problem.next().isBlank() ? general : problem.next(),
                RemedyReport.of(problem.advice()),
                problem.code().word(),
                problem.subject());
    }

    /** Restores a problem from the fields of any report. Another release can send an unknown code, or none. */
    public static Problem read(@Nullable String code, String headline, String cause, Advice advice) {
        ProblemCode known = CODES.getOrDefault(String.valueOf(code), ProblemKind.UNKNOWN);
        return new Problem(known, Verdict.DEGRADED, Problem.Subject.NONE, headline, cause, advice);
    }

    /** A member's problem, as the overview lists it. */
    Problem problem() {
        String shown = MessageCode.COPIED_KEY.word().equals(code) ? "ALARM: " + cause : cause;
        return read(code, shown, shown, RemedyReport.advice(next, remedies))
                .ofChain(subject.chain())
                .ofRelay(subject.relay());
    }

    public Verdict severity() {
        return Verdict.valueOf(verdict);
    }
}
