package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Verdict;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What {@code status} shows, and what {@code top} and the web UI begin with: the verdict, and only what is wrong. It is a
 * pure function of a report. The JSON form is final: fields may be
 * added, but never changed or removed.
 *
 * @param verdict the name of the worst {@link Verdict} among the problems; {@code OK} without a problem
 * @param headline the verdict, and how many chains sign
 * @param cluster who leads, how many members answer, and how many may fail
 * @param signing how many chains sign
 * @param total how many chains are expected to sign, paused ones included
 * @param problems the worst first
 * @param unwatched on how many of the expected chains the leader would notice no missed block, for lack of working RPC
 * @param catchingUp whether the member {@linkplain CatchingUp cannot judge} yet. Both counts are then 0, and that is the only problem
 */
public record Overview(
        String verdict,
        String headline,
        String cluster,
        long signing,
        long total,
        List<ProblemReport> problems,
        long unwatched,
        boolean catchingUp) {
    static Overview of(ClusterReport report) {
        return CatchingUp.of(report).map(why -> unjudged(report, why)).orElseGet(() -> judged(report));
    }

    private static Overview unjudged(ClusterReport report, Problem why) {
        Concern concern = report.leader() == null ? Concern.NO_LEADER : Concern.ATTENTION;
        return new Overview(
                concern.severity().name(),
                concern.severity() + ": " + why.cause(),
                "it does not know yet which chains sign",
                0,
                0,
                List.of(ProblemReport.of(why, concern)),
                0,
                true);
    }

    private static Overview judged(ClusterReport report) {
        Assessment cluster = report.assessment();
        List<ChainStatus> chains = cluster.expected();
        List<ProblemReport> problems = cluster.problems();
        Verdict verdict = problems.isEmpty() ? Verdict.OK : problems.getFirst().severity();
        long signing = chains.stream().filter(ChainStatus::signs).count();
        // Only a leader that answers says what it reads.
        long unwatched = chains.stream()
                .flatMap(chain -> cluster.judge(chain.chainId()).stream())
                .filter(judge ->
                        report.leading().isPresent() && !judge.evidence().isWatched())
                .count();
        return new Overview(
                verdict.name(),
                verdict + ": " + signing(report, chains) + notes(report.chains(), unwatched),
                cluster(report),
                signing,
                chains.size(),
                problems,
                unwatched,
                false);
    }

    public Verdict severity() {
        return Verdict.valueOf(verdict);
    }

    private static String signing(ClusterReport report, List<ChainStatus> chains) {
        if (chains.isEmpty()) {
            // Without a leader, a member may not have the log that defines the chains.
            return report.leader() == null
                    ? "member " + report.self() + " does not know yet which chains should sign"
                    : "no chain is set up to sign";
        }
        if (chains.size() > 1) {
            return ChainSummary.count(chains);
        }
        ChainStatus only = chains.getFirst();
        String verb = only.votesNil() ? " votes only for nil at " : " signs at ";
        return only.chainId() + (only.signs() ? verb + only.position() : " does not sign");
    }

    /** What the verdict does not cover: {@code (1 not watched, 2 prepared, 1 moved out)}. */
    private static String notes(List<ChainStatus> chains, long unwatched) {
        Stream<String> leftOut = Stream.of(ChainState.PREPARED, ChainState.MOVED_OUT)
                .flatMap(state -> {
                    long count = chains.stream()
                            .filter(chain -> chain.chainState() == state)
                            .count();
                    return count == 0 ? Stream.empty() : Stream.of(count + " " + state.label());
                });
        String counts = Stream.concat(Stream.of(unwatched + " not watched").filter(_ -> unwatched > 0), leftOut)
                .collect(Collectors.joining(", "));
        return counts.isEmpty() ? "" : " (" + counts + ")";
    }

    private static String cluster(ClusterReport report) {
        String answering = report.answering().size() + " of " + report.members().size() + " members answer";
        if (report.leader() == null) {
            return "member " + report.self() + " hears no leader, " + answering;
        }
        int spare = report.assessment().tolerance().mayFail();
        return "member " + report.leader() + " leads, " + answering + ", " + (spare > 0 ? spare : "none") + " may fail";
    }
}
