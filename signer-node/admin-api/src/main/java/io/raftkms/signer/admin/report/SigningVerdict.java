package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RemedyReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Whether every chain signs, as the JSON field {@code verdict} has it. Alarms rely on this meaning; {@link ChainSummary}
 * is what people see.
 *
 * @param signing whether every chain signs that is expected to; not one whose signatures RPC shows to be lost
 * @param headline a few words, for a small screen: {@code SIGNING: CHAIN at POSITION} or {@code NOT SIGNING: CAUSE}
 * @param cause the whole cause for the first chain that does not sign; null while votes are signed
 * @param next the command that helps, or what to look at; null while votes are signed
 * @param warnings what is wrong on single members or links although votes are signed, one sentence each
 * @param warningRemedies the steps of those warnings that have any
 */
public record SigningVerdict(
        boolean signing,
        String headline,
        String cause,
        String next,
        List<String> warnings,
        List<WarningRemedies> warningRemedies) {
    /** The lines of these warnings have only the cause. */
    private static final Set<ProblemCode> BRIEF =
            Set.of(ProblemKind.UNKNOWN, ProblemKind.RELAY_SILENT, ProblemKind.DRILL, ProblemKind.NO_SPARE);

    /** @param warning one of {@link #warnings} */
    public record WarningRemedies(String warning, List<RemedyReport> remedies) {}

    /** {@code SIGNING: CHAIN at POSITION}, or {@code NOT SIGNING: CAUSE: COMMAND}. */
    public String sentence() {
        return signing ? headline : "NOT SIGNING: " + cause + ": " + next;
    }

    static SigningVerdict of(ClusterReport report) {
        List<ChainStatus> expected = report.assessment().due();
        Optional<Problem> trouble = expected.isEmpty()
                ? Optional.of(ChainSummary.ofNone(report))
                : expected.stream()
                        .filter(chain -> !chain.signs())
                        .min(Assessment.MOST_URGENT)
                        .map(ChainStatus::why);
        List<Advice> found =
                report.assessment().warnings().map(SigningVerdict::line).toList();
        List<String> warnings = found.stream().map(Advice::sentence).toList();
        List<WarningRemedies> remedies = found.stream()
                .filter(warning -> !warning.remedies().isEmpty())
                .map(warning -> new WarningRemedies(warning.sentence(), RemedyReport.of(warning)))
                .toList();
        String positions = ChainSummary.firstOf(expected.stream()
                .map(chain -> chain.chainId() + " at " + chain.position())
                .toList());
        return trouble.map(why -> new SigningVerdict(
                        false, "NOT SIGNING: " + why.headline(), why.cause(), why.next(), warnings, remedies))
                .orElseGet(() -> new SigningVerdict(true, "SIGNING: " + positions, null, null, warnings, remedies));
    }

    static Advice line(Problem warning) {
        List<Remedy> steps = warning.advice().remedies();
        return BRIEF.contains(warning.code())
                ? Advice.of(warning.cause())
                        .then(steps.stream().filter(step -> !step.optional()).toList())
                : Advice.of(warning).then(steps);
    }
}
