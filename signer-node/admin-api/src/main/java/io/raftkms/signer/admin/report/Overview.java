package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Verdict;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What {@code status} shows, and what {@code top} and the web UI begin with: the verdict, and only what is wrong. It is a
 * pure function of a report, so a command can judge the report of an older member. The JSON form is final: fields may be
 * added, but never changed or removed.
 *
 * @param verdict the name of the worst {@link Verdict} among the problems; {@code OK} without a problem
 * @param headline the verdict, and how many chains sign
 * @param cluster who leads, how many members answer, and how many may fail
 * @param signing how many chains sign
 * @param total how many chains are expected to sign, paused ones included
 * @param problems the worst first
 */
public record Overview(
        String verdict, String headline, String cluster, long signing, long total, List<ProblemReport> problems) {
    static Overview of(ClusterReport report) {
        List<ChainStatus> chains = report.chains();
        List<ProblemReport> problems = new Problems(report, chains).all();
        Verdict verdict = problems.isEmpty() ? Verdict.OK : problems.get(0).severity();
        ChainSummary count = ChainSummary.of(report, chains);
        return new Overview(
                verdict.name(),
                verdict + ": " + signing(report, count, chains) + leftOut(chains),
                cluster(report),
                count.signing(),
                count.total(),
                problems);
    }

    /** Whether the verdict would be {@code OK}, except that the members are still testing a connection. */
    public static boolean awaitsFirstProbes(ClusterReport report) {
        return Problems.unproven(report)
                .filter(problem -> of(report).problems().contains(problem))
                .isPresent();
    }

    /** Whether two members answer, but are not known to reach each other over Raft. */
    public static boolean lacksRaftCalls(ClusterReport report) {
        return Problems.unproven(report).isPresent();
    }

    public Verdict severity() {
        return Verdict.valueOf(verdict);
    }

    private static String signing(ClusterReport report, ChainSummary count, List<ChainStatus> chains) {
        if (count.total() == 0) {
            // Without a leader, a member may not have the log that defines the chains.
            return report.leader() == null
                    ? "member " + report.self() + " does not know yet which chains should sign"
                    : "no chain is set up to sign";
        }
        if (count.total() > 1) {
            return count.signing() + " of " + count.total() + " chains sign";
        }
        ChainStatus only = chains.stream()
                .filter(chain -> chain.chainState().expected())
                .findFirst()
                .orElseThrow();
        return only.chainId() + (only.signs() ? " signs at " + only.position() : " does not sign");
    }

    /** The chains that are not counted, and are no problem: {@code (2 prepared, 1 moved out)}. */
    private static String leftOut(List<ChainStatus> chains) {
        String counts = Stream.of(ChainState.PREPARED, ChainState.MOVED_OUT)
                .flatMap(state -> {
                    long count = chains.stream()
                            .filter(chain -> chain.chainState() == state)
                            .count();
                    return count == 0 ? Stream.empty() : Stream.of(count + " " + state.label());
                })
                .collect(Collectors.joining(", "));
        return counts.isEmpty() ? "" : " (" + counts + ")";
    }

    private static String cluster(ClusterReport report) {
        String answering = report.answering().size() + " of " + report.members().size() + " members answer";
        if (report.leader() == null) {
            return "member " + report.self() + " hears no leader, " + answering;
        }
        int spare = new Tolerance(report).mayFail();
        return "member " + report.leader() + " leads, " + answering + ", " + (spare > 0 ? spare : "none") + " may fail";
    }
}
