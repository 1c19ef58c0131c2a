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
import java.util.Objects;
import java.util.Set;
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
 * @param group equal for problems that differ only in their subject and details. A screen shows the first of each group
 * @param concern the {@link Concern#word}, which decides the verdict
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
        Problem.Subject subject,
        String group,
        String concern) {
    private static final Map<String, ProblemCode> CODES = Stream.<ProblemCode[]>of(
                    ChainState.values(), ProblemKind.values(), MessageCode.values())
            .flatMap(Arrays::stream)
            .collect(Collectors.toUnmodifiableMap(ProblemCode::word, code -> code));

    /** Screens put {@code member} before the cause, and these causes name it themselves. */
    private static final Set<ProblemCode> NAME_THE_MEMBER =
            Set.of(ProblemKind.MEMBER_LACKS_KEY, ProblemKind.CHAIN_NOT_LOADED);

    /** For a problem that does not keep a chain from signing. */
    public static ProblemReport of(Problem problem) {
        return of(problem, Concerns.ofWarning(problem));
    }

    /** Detectors can share a code, so the advice tells their problems apart. Advice for a relay names its host. */
    static ProblemReport of(Problem problem, Concern concern) {
        return of(
                problem,
                concern,
                null,
                null,
                problem.subject().relay() == null ? problem.advice().words() : "");
    }

    /**
     * For the problem that keeps a chain from signing.
     *
     * @param variant differs between problems that must not form a group despite equal codes and commands
     */
    public static ProblemReport of(
            Problem problem, Concern concern, @Nullable String chainId, @Nullable String state, String variant) {
        boolean namesMember = NAME_THE_MEMBER.contains(problem.code());
        int group = Objects.hash(
                concern.word(),
                state,
                problem.code().word(),
                namesMember ? problem.subject().member() : null,
                problem.advice().remedies().stream().map(Remedy::command).toList(),
                problem.code() == ProblemKind.UNKNOWN ? RelaySentences.shape(problem) : variant);
        String general = problem.code() instanceof MessageCode message
                ? message.toDo()
                : "read the member's log (journalctl -u raftkms), and run: " + Remedy.named("doctor");
        return new ProblemReport(
                concern.severity().name(),
                chainId,
                state,
                namesMember ? null : problem.subject().member(),
                problem.cause(),
                problem.next().isBlank() ? general : problem.next(),
                RemedyReport.of(problem.advice()),
                problem.code().word(),
                problem.subject(),
                Integer.toHexString(group),
                concern.word());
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

    /** The cause, after the member that has the problem. */
    public String title() {
        return (member == null ? "" : "member " + member + ": ") + cause;
    }

    public Verdict severity() {
        return Verdict.valueOf(verdict);
    }
}
