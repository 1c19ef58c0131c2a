package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.RemedyReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether every chain signs, as the JSON field {@code verdict} has it. Alarms rely on this meaning; {@link ChainSummary}
 * is what people see. The JSON form is final: fields may be added, but never changed or removed.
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
    private static final int MOST_CHAINS = 3;

    /** @param warning one of {@link #warnings} */
    public record WarningRemedies(String warning, List<RemedyReport> remedies) {}

    /** {@code SIGNING: CHAIN at POSITION}, or {@code NOT SIGNING: CAUSE: COMMAND}. */
    public String sentence() {
        return signing ? headline : "NOT SIGNING: " + cause + ": " + next;
    }

    static SigningVerdict of(ClusterReport report) {
        List<ChainEvidence> chains = ChainEvidence.all(report);
        List<ChainStatus> expected = chains.stream()
                .filter(chain -> isExpected(report, chain, chains) || new Inheritance(report, chain).isAwaited())
                .map(chain -> new ChainJudge(report, chain).status())
                .toList();
        Optional<Problem> trouble = expected.isEmpty()
                ? Optional.of(ChainSummary.ofNone(report, report.chains()))
                : expected.stream().filter(chain -> !chain.signs()).findFirst().map(ChainStatus::why);
        List<Advice> found = StatusWarnings.of(report, chains);
        List<String> warnings = found.stream().map(Advice::sentence).toList();
        List<WarningRemedies> remedies = found.stream()
                .filter(warning -> !warning.remedies().isEmpty())
                .map(warning -> new WarningRemedies(warning.sentence(), RemedyReport.of(warning)))
                .toList();
        return trouble.map(why -> new SigningVerdict(
                        false, "NOT SIGNING: " + why.headline(), why.cause(), why.next(), warnings, remedies))
                .orElseGet(() -> new SigningVerdict(true, positions(expected), null, null, warnings, remedies));
    }

    /** Why votes are lost although the cluster is ready for them; empty if none are, or none were asked for. */
    public static Optional<Problem> lost(ClusterReport report) {
        List<ChainEvidence> chains = ChainEvidence.all(report);
        return chains.stream()
                .flatMap(chain -> Stream.of(
                                new NetworkTroubles(report, chain).find(), new RequestTroubles(report, chain).find())
                        .flatMap(Optional::stream)
                        .filter(trouble -> !trouble.canSign() && isExpected(report, chain, chains)))
                .findFirst()
                .map(trouble -> report.complete(trouble.why()));
    }

    /**
     * Nobody waits for a chain that is prepared, or that no member has any more. A chain without an enrolled key is mistyped, or not set up
     * yet, if only a minority has it, or if no node asks for it while its key signs on another chain.
     */
    private static boolean isExpected(ClusterReport report, ChainEvidence chain, List<ChainEvidence> all) {
        if (chain.isDefined()) {
            return !chain.isRemoved()
                    && (!chain.unsealed().isEmpty() || new Inheritance(report, chain).awaitsRecovery());
        }
        if (chain.keys().stream().anyMatch(chain::isHeld)) {
            return true;
        }
        if (!chain.unsealed().isEmpty()
                && report.unusedKeys().stream().noneMatch(key -> key.chainId().equals(chain.id()))) {
            return true;
        }
        boolean signsElsewhere = all.stream()
                .filter(ChainEvidence::signs)
                .flatMap(other -> other.keys().stream())
                .anyMatch(chain::isHeld);
        long having = chain.held().stream()
                .map(ChainEvidence.HeldKey::member)
                .distinct()
                .count();
        long able = report.answering().stream()
                .filter(member -> !member.facts().keys().isEmpty())
                .count();
        return 2 * having > able && (!signsElsewhere || chain.nodeAsks());
    }

    private static String positions(List<ChainStatus> chains) {
        int more = chains.size() - MOST_CHAINS;
        return chains.stream()
                .limit(MOST_CHAINS)
                .map(chain -> chain.chainId() + " at " + chain.position())
                .collect(Collectors.joining(", ", "SIGNING: ", more > 0 ? " and " + more + " more" : ""));
    }
}
