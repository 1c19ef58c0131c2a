package io.raftkms.chaos.reports;

import io.raftkms.chaos.judge.Judgement.Spread;
import io.raftkms.chaos.reports.SoakResult.FaultEffect;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One page about several runs. A directory beside it, with the same name, has the picture and the figures of each run.
 * {@code chaos-tests/suites/report} runs it as {@code ReportPage PAGE RUN...}.
 */
public final class ReportPage {
    private static final int LONGEST = 10;

    private final List<SoakResult> runs;

    public ReportPage(List<SoakResult> runs) {
        this.runs = List.copyOf(runs);
    }

    public static void main(String[] arguments) throws Exception {
        if (arguments.length < 2) {
            System.err.println("usage: PAGE RUN [RUN ...]");
            System.exit(2);
        }
        List<SoakResult> runs = new ArrayList<>();
        for (String run : List.of(arguments).subList(1, arguments.length)) {
            runs.add(SoakResult.read(Path.of(run)));
        }
        Path page = Path.of(arguments[0]);
        new ReportPage(runs).write(page);
        System.out.println(page + ": " + runs.size() + " runs");
    }

    /** Writes the page, the pictures and the figures. */
    public void write(Path page) throws IOException {
        String name = page.getFileName().toString().replaceFirst("\\.md$", "");
        Path pictures = Files.createDirectories(page.toAbsolutePath().resolveSibling(name));
        for (SoakResult run : runs) {
            Files.writeString(pictures.resolve(picture(run)), new TimeLine(run).svg());
            // With these figures the page can be made again, with other runs or other words.
            run.writeTo(pictures.resolve("seed-" + run.seed() + ".json"));
        }
        Files.writeString(page, text(name));
    }

    private static String picture(SoakResult run) {
        return "seed-" + run.seed() + ".svg";
    }

    /**
     * The text of the page.
     *
     * @param pictures the directory of the pictures
     */
    String text(String pictures) {
        StringBuilder text = new StringBuilder("""
                # Long runs under faults

                Written by `chaos-tests/suites/report` from what `chaos-tests/suites/soak` left.

                | seed | commit | profile | faults | signatures released | conflicts refused | other refusals | of honest nodes | votes lost | checks by killing all | violations |
                |---|---|---|---|---|---|---|---|---|---|---|
                """);
        runs.forEach(run -> text.append(String.format(
                Locale.ROOT,
                "| %d | %s | %s | %d in %d min | %d | %d | %d | %d | %d | %d | %d |%n",
                run.seed(),
                run.commit(),
                run.profile(),
                run.faults().size(),
                run.minutes(),
                run.signatures(),
                run.conflicts(),
                run.refusals(),
                run.honestRefused(),
                run.lost(),
                run.checks().size(),
                run.violations().size())));
        text.append("""

                A gap is the longest time that any honest node waited for one answer while the fault lasted or until it was over; *recovered after* is the time from its end until every node had
                a signature again. Most faults come over each other, so that what a node felt may be of several; a vote that was lost is counted with every fault that was on. What was on when all members were
                killed at the end of a chapter is counted, and has no times. Honest nodes are refused where a hostile one of the same key had something else signed, or something above.

                In every third chapter a fault waited until nothing of the one before was felt any more: those are *alone*. Of two or of all three members there is no majority until they are back. A node of the old accept
                loop (v0.34, v0.37.0-10, v0.38.0-5) waits 3 s more for each parked connection that has died: `links = "leader"` spares it that.
                """);
        if (runs.size() > 1) {
            List<FaultEffect> all =
                    runs.stream().flatMap(run -> run.faults().stream()).toList();
            text.append("\n## All runs together\n\n")
                    .append(byFault(all))
                    .append('\n')
                    .append(alone(runs));
        }
        runs.forEach(run -> text.append('\n').append(section(run, pictures + "/" + picture(run))));
        return text.toString();
    }

    /**
     * The part about one run, with a heading of the second level.
     *
     * @param picture path of the time line, from the page
     */
    private static String section(SoakResult run, String picture) {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                """
                ## Seed %d

                Commit %s, %s, %s. %d minutes of faults, %s in all; members of profile `%s`; validator nodes of one key: %d honest (both accept loops in turns), %d hostile, each up to %d
                requests a second. Again: `%s`

                **%d violations.** %d signatures released, %d conflicts refused, %d other requests refused (%d of honest nodes), %d votes lost, %d faults; all members killed %d times, and a majority asked.""",
                run.seed(),
                run.commit(),
                run.began(),
                run.machine(),
                run.minutes(),
                clock(run.seconds()),
                run.profile(),
                run.honest(),
                run.hostile(),
                run.rate(),
                run.again(),
                run.violations().size(),
                run.signatures(),
                run.conflicts(),
                run.refusals(),
                run.honestRefused(),
                run.lost(),
                run.faults().size(),
                run.checks().size()));
        if (run.longestWaitMillis() != null) {
            text.append("\n\nThe longest wait of a node while a majority was up: **"
                    + seconds(Duration.ofMillis(run.longestWaitMillis()))
                    + "**. A slow member counts as up, and a restarted member counts from its first answer.");
        }
        if (!run.brokeOff().isEmpty()) {
            text.append("\n\n**The run broke off:** ").append(run.brokeOff());
        }
        text.append(list("", run.violations()))
                .append(list("Every member was ready only:\n\n", run.slow()))
                .append("\n\n![Signatures a second, waits and faults](" + picture + ")\n\n")
                .append(byFault(run.faults()))
                .append('\n')
                .append(alone(List.of(run)))
                .append(
                        "\nLongest waits:\n\n| node | until | waited | lost | faults meanwhile |\n|---|---|---|---|---|\n");
        run.waits().stream()
                .sorted(Comparator.comparingLong(SoakResult.Pause::lengthMillis).reversed())
                .limit(LONGEST)
                .forEach(wait -> text.append(row(run, wait)));
        return text.toString();
    }

    private static String list(String heading, List<String> lines) {
        return lines.isEmpty()
                ? ""
                : "\n\n" + heading + lines.stream().map(line -> "- " + line).collect(Collectors.joining("\n"));
    }

    private static String row(SoakResult run, SoakResult.Pause wait) {
        String meanwhile = run.faults().stream()
                .filter(felt -> felt.fromMillis() <= wait.toMillis() && felt.toMillis() >= wait.fromMillis())
                .map(felt -> felt.fault() + " of " + felt.on())
                .collect(Collectors.joining(", "));
        return String.format(
                Locale.ROOT,
                "| %s | %s | %s | %s | %s |%n",
                wait.node(),
                clock(Duration.ofMillis(wait.toMillis()).toSeconds()),
                seconds(Duration.ofMillis(wait.lengthMillis())),
                wait.lost() ? "yes" : "",
                meanwhile.isEmpty() ? "none" : meanwhile);
    }

    private static String clock(long seconds) {
        return String.format(Locale.ROOT, "%d:%02d", seconds / 60, seconds % 60);
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1e3);
    }

    /** A table with a row for each kind of fault, for one run or several. */
    private static String byFault(List<FaultEffect> faults) {
        StringBuilder table = new StringBuilder("""
                | fault | times | gap, median | worst | recovered after, median | worst | votes lost |
                |---|---|---|---|---|---|---|
                """);
        Map<String, List<FaultEffect>> kinds =
                faults.stream().collect(Collectors.groupingBy(FaultEffect::fault, TreeMap::new, Collectors.toList()));
        kinds.forEach((kind, felt) -> table.append(row(
                kind,
                felt,
                String.valueOf(felt.stream().mapToLong(FaultEffect::lost).sum()))));
        // A vote that was lost while two faults lasted is counted with both, so the sum would not be a number of votes.
        return table.append(row("**all**", faults, "")).toString();
    }

    private static String row(String kind, List<FaultEffect> faults, String lost) {
        return String.format(
                Locale.ROOT,
                "| %s | %d | %s | %s | %s |%n",
                kind,
                faults.size(),
                medianAndWorst(faults, FaultEffect::gapMillis),
                medianAndWorst(faults, FaultEffect::recoveryMillis),
                lost);
    }

    /** Empty cells if no fault has times of its own. */
    private static String medianAndWorst(List<FaultEffect> faults, ToLongFunction<FaultEffect> millis) {
        Spread times = new Spread(faults.stream()
                .filter(felt -> !felt.cutShort())
                .map(felt -> Duration.ofMillis(millis.applyAsLong(felt)))
                .toList());
        return times.ascending().isEmpty() ? " | " : seconds(times.median()) + " | " + seconds(times.worst());
    }

    /** A fault that came alone, and the run in which it came. */
    private record Alone(SoakResult run, FaultEffect felt) {
        /** The fault, and how many members it hit: that makes all the difference. */
        String kind() {
            int names = felt.on().split(" ", -1).length;
            return felt.fault()
                    + (names > 3 ? "" : List.of(" of one", " of two", " of all").get(names - 1));
        }

        /** The longest wait that overlaps the fault; zero if none was long enough to be kept. */
        Duration gap(LoopKind loop) {
            return Duration.ofMillis(run.waits().stream()
                    .filter(wait -> loop(wait.node()) == loop
                            && wait.fromMillis() <= felt.toMillis()
                            && wait.toMillis() >= felt.fromMillis())
                    .mapToLong(SoakResult.Pause::lengthMillis)
                    .max()
                    .orElse(0));
        }

        /** New and old accept loops take turns among honest nodes, beginning with the new one. */
        private static LoopKind loop(String node) {
            int number = Integer.parseInt(node.substring(node.lastIndexOf('-') + 1));
            return number % 2 == 0 ? LoopKind.NEW : LoopKind.OLD;
        }
    }

    /**
     * A table of the faults that came alone, by the number of members that they hit, with the waits of nodes of either
     * accept loop; empty without such faults.
     */
    private static String alone(List<SoakResult> runs) {
        Map<String, List<Alone>> kinds = runs.stream()
                .flatMap(run -> run.faults().stream()
                        .filter(felt -> felt.alone() && !felt.cutShort())
                        .map(felt -> new Alone(run, felt)))
                .collect(Collectors.groupingBy(Alone::kind, TreeMap::new, Collectors.toList()));
        if (kinds.isEmpty()) {
            return "";
        }
        StringBuilder table = new StringBuilder("""
                | fault alone | times | new accept loop: gap, median | worst | old accept loop: gap, median | worst |
                |---|---|---|---|---|---|
                """);
        kinds.forEach((kind, faults) -> table.append(String.format(
                Locale.ROOT,
                "| %s | %d | %s | %s |%n",
                kind,
                faults.size(),
                gaps(faults, LoopKind.NEW),
                gaps(faults, LoopKind.OLD))));
        return table.toString();
    }

    private static String gaps(List<Alone> faults, LoopKind loop) {
        Spread gaps = new Spread(faults.stream().map(fault -> fault.gap(loop)).toList());
        return Stream.of(gaps.median(), gaps.worst())
                .map(gap -> gap.isZero() ? "< " + seconds(SoakResult.LONG_WAIT) : seconds(gap))
                .collect(Collectors.joining(" | "));
    }
}
