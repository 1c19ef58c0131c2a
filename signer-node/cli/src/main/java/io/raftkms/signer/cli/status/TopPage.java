package io.raftkms.signer.cli.status;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.AnswersReport;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.operator.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * One page of {@code top}: the text of {@code status}, and then tables. A terminal cuts long pages and lines, so each
 * part is limited to a few rows however many chains there are.
 */
final class TopPage {
    private static final int PROBLEM_ROWS = 12;
    private static final int MOST_CHAINS = 10;
    private static final int MOST_LINKS = 12;

    private TopPage() {}

    static List<String> of(ClusterReport report, AnswersReport answers, List<BlockStrip> blocks) {
        OverviewText overview = new OverviewText(report, report.overview());
        List<String> page = new ArrayList<>(overview.head());
        page.add(lastMinute(answers));
        page.addAll(overview.problems(PROBLEM_ROWS));
        List<ChainStatus> chains = report.chains();
        List<ChainStatus> shown = chains.stream().limit(MOST_CHAINS).toList();
        page.add("");
        page.addAll(ChainTable.lines(shown, _ -> List.of()));
        if (chains.size() > shown.size()) {
            page.add(rest(chains.subList(shown.size(), chains.size())));
        }
        if (!blocks.isEmpty()) {
            page.add("");
            page.addAll(BlockRows.of(blocks, MOST_CHAINS));
        }
        page.add("");
        page.addAll(StatusText.members(report));
        page.add("");
        page.addAll(limited(links(chains), MOST_LINKS + 1, "links"));
        return page;
    }

    /** {@code and 190 more: 2 paused, 188 signing}. */
    private static String rest(List<ChainStatus> chains) {
        return chains.stream()
                .collect(Collectors.groupingBy(ChainStatus::chainState, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(state -> state.getValue() + " " + state.getKey().label())
                .collect(Collectors.joining(", ", "and " + chains.size() + " more: ", ""));
    }

    private static List<String> limited(List<String> lines, int most, String what) {
        if (lines.size() <= most) {
            return lines;
        }
        List<String> first = new ArrayList<>(lines.subList(0, most));
        first.add("and " + (lines.size() - most) + " more " + what + "; " + Remedy.named("cluster status")
                + " shows all");
        return first;
    }

    private static List<String> links(List<ChainStatus> chains) {
        Table links = new Table("%-10s %-9s %-12s %-12s %-7s %s", "LINK OF", "STATE", "CHAIN", "HOST", "AWAY", "ASKED");
        for (ChainStatus chain : chains) {
            for (ChainStatus.Link link : chain.links()) {
                String asked = link.lastAsked() == null ? "-" : link.lastAsked();
                links.row(
                        link.holder(),
                        link.state(),
                        chain.chainId(),
                        link.host(),
                        StatusText.away(link),
                        link.lastError() == null ? asked : asked + "  " + link.lastError());
            }
        }
        return links.lines();
    }

    /**
     * How many votes and proposals were signed in the last minute on all members, and how fast: {@code last minute: 21
     * signed, 0 without an answer, p50 7.8 ms, p99 15.0 ms}.
     */
    static String lastMinute(AnswersReport report) {
        List<AnswersReport.Answer> recent = report.members().stream()
                .flatMap(member -> member.answers().stream())
                .filter(answer -> answer.ageMicros() <= TimeUnit.MINUTES.toMicros(1))
                .toList();
        long[] took = recent.stream()
                .filter(AnswersReport.Answer::signed)
                .mapToLong(AnswersReport.Answer::tookMicros)
                .sorted()
                .toArray();
        String counts =
                "last minute: " + took.length + " signed, " + (recent.size() - took.length) + " without an answer";
        return took.length == 0
                ? counts
                : counts
                        + String.format(
                                Locale.ROOT, ", p50 %.1f ms, p99 %.1f ms", millis(took, 0.50), millis(took, 0.99));
    }

    /** The smallest latency that this part of all answers did not exceed. */
    private static double millis(long[] sortedMicros, double part) {
        return sortedMicros[(int) Math.ceil(part * sortedMicros.length) - 1] / 1e3;
    }
}
