package io.raftkms.signer.cli.status;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.Overview;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.cli.console.Paragraph;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text of {@code status}, which is also the top of {@code top}. Of each {@linkplain ProblemReport#group group} of problems, the
 * first is shown. A group that loses votes now always has its advice and all its chains. Other groups that do not fit a given
 * number of rows are cut to one row, and then only counted.
 */
final class OverviewText {
    /** The 80 columns of a standard terminal, less the last column, which is lost when the rest of a line is erased. */
    private static final int WIDTH = 79;

    private static final String INDENT = "  ";

    private final Overview overview;
    private final Map<String, ChainStatus> chains;

    OverviewText(ClusterReport report, Overview overview) {
        this.overview = overview;
        this.chains = report.chains().stream().collect(Collectors.toMap(ChainStatus::chainId, chain -> chain));
    }

    List<String> head() {
        Stream<String> nextUpgrade = chains.values().stream()
                .filter(chain -> chain.upgrade() != null)
                .min(Comparator.comparing(chain -> chain.upgrade().inMs(), Comparator.nullsLast(Long::compare)))
                .map(chain ->
                        "next: " + chain.chainId() + ", " + chain.upgrade().sentence())
                .stream();
        return Stream.concat(Stream.of(overview.headline(), overview.cluster()), nextUpgrade)
                .toList();
    }

    /** Begins with an empty line, unless nothing is wrong. The worst problem is shown in full, even if it is longer. */
    List<String> problems(int mostRows) {
        List<List<ProblemReport>> groups = groups();
        List<String> lines = new ArrayList<>();
        int shown = 0;
        for (; shown < groups.size(); shown++) {
            List<String> block = block(groups.get(shown));
            int left = groups.size() - shown - 1;
            int reserved = left == 0 ? 0 : Math.min(left, 3) + 2;
            boolean mayFold = shown > 0 && groups.stream().skip(shown).noneMatch(this::losesVotes);
            if (mayFold && rows(lines) + rows(block) + reserved > mostRows) {
                break;
            }
            lines.addAll(block);
        }
        if (shown < groups.size()) {
            lines.add("");
            for (; shown < groups.size() && rows(lines) + 1 < mostRows; shown++) {
                lines.add(brief(groups.get(shown)));
            }
            int hidden = groups.stream().skip(shown).mapToInt(List::size).sum();
            lines.add((hidden == 0 ? "" : "And " + hidden + " more. ") + "For all problems and advice, run "
                    + Remedy.named("status --json"));
        }
        return lines;
    }

    private boolean losesVotes(List<ProblemReport> group) {
        ChainStatus chain = chains.get(group.getFirst().chainId());
        return chain == null ? group.getFirst().severity() == Verdict.DOWN : chain.losesVotes();
    }

    private static int rows(List<String> lines) {
        return lines.stream()
                .mapToInt(line -> 1 + Math.max(0, line.length() - 1) / (WIDTH + 1))
                .sum();
    }

    private List<List<ProblemReport>> groups() {
        return List.copyOf(overview.problems().stream()
                .collect(Collectors.groupingBy(ProblemReport::group, LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    private List<String> block(List<ProblemReport> group) {
        ProblemReport first = group.getFirst();
        List<String> lines = new ArrayList<>(List.of(""));
        if (first.chainId() == null) {
            lines.addAll(wrapped("", title(first)));
        } else {
            lines.add(title(first));
            lines.addAll(wrapped(INDENT, first.cause()));
        }
        lines.addAll(wrapped(INDENT, "to do: " + first.next()));
        if (group.size() > 1) {
            lines.addAll(wrapped(INDENT, others(group)));
        }
        return lines;
    }

    private String title(ProblemReport problem) {
        if (problem.chainId() != null) {
            return problem.chainId() + ": "
                    + Objects.requireNonNull(chains.get(problem.chainId())).label();
        }
        return problem.title();
    }

    private String brief(List<ProblemReport> group) {
        String more = group.size() == 1 ? "" : " (and " + (group.size() - 1) + " more)";
        String title = title(group.getFirst());
        int room = WIDTH - more.length();
        return (title.length() <= room
                        ? title
                        : Paragraph.wrap(title, room - 4, "", "").getFirst() + " ...")
                + more;
    }

    /** {@code likewise 39 more: juno-1, osmosis-1, ...}: one row, unless the chains lose votes. */
    private String others(List<ProblemReport> group) {
        StringBuilder line = new StringBuilder("likewise " + (group.size() - 1) + " more");
        String separator = ": ";
        List<String> names = group.stream()
                .skip(1)
                .flatMap(other -> name(other.subject(), group.getFirst().subject()).stream())
                .distinct()
                .toList();
        // Problems that differ in several subjects, such as relay and member, cannot each be named by one word.
        if (group.getFirst().chainId() == null && names.size() < group.size() - 1) {
            return line.toString();
        }
        for (String name : names) {
            if (!losesVotes(group) && INDENT.length() + line.length() + name.length() + ", , ...".length() > WIDTH) {
                return line + separator + "...";
            }
            line.append(separator).append(name);
            separator = ", ";
        }
        return line.toString();
    }

    /** What tells a problem from the first of its group. */
    private static Optional<String> name(Problem.Subject own, Problem.Subject first) {
        return unless(own.chain(), first.chain())
                .or(() -> unless(own.relay(), first.relay()))
                .or(() -> unless(own.member(), first.member()).map(member -> "member " + member));
    }

    private static Optional<String> unless(String name, String shown) {
        return Optional.ofNullable(name).filter(own -> !own.equals(shown));
    }

    private static List<String> wrapped(String indent, String text) {
        return Paragraph.wrap(text, WIDTH, indent, indent + INDENT);
    }
}
