package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.history.Operation.Result;
import io.raftkms.chaos.run.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The program behind {@code chaos-tests/suites/histories}, whose header describes the options. */
public final class Histories {
    static final String REPLAYS = "chaos-tests/histories";

    private static final String USAGE =
            "usage: histories [--seed N,...] [--count K] [--replay PATH,...] [--parallel P] [--released CHECKOUT]";
    /** A known failure can depend on the order of threads, so it gets several runs to show itself. */
    private static final int TRIES = 3;
    /** An operation that was tried this often must have succeeded once. */
    private static final int ENOUGH_TRIES = 12;

    private final Program program = Program.find();
    private final Program first;
    private final Set<String> known = new HashSet<>();
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final PrintStream out;

    private Histories(Options options, PrintStream out) throws IOException {
        this.out = out;
        first = options.given("--released").map(Path::of).map(Program::of).orElse(program);
        if (hasSeeds(options)) {
            read(program.home().resolve(REPLAYS)).values().forEach(history -> known.addAll(history.fails()));
        }
    }

    public static void main(String[] arguments) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Options.run(
                USAGE, "--count 1 --parallel 1", arguments, options -> new Histories(options, System.out).run(options));
    }

    /** The replays in a file or a directory, by name. */
    static Map<String, History> read(Path path) throws IOException {
        if (!Files.exists(path)) {
            throw new IllegalArgumentException(path + " does not exist");
        }
        Map<String, History> replays = new TreeMap<>();
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(file -> !file.endsWith("README.md"))
                    .toList()) {
                replays.put(file.getFileName().toString(), History.parse(Files.readString(file)));
            }
        }
        return replays;
    }

    static String countOf(Operation operation, Result result) {
        return "step: " + operation + " " + result;
    }

    private static Map<String, History> chosen(Options options) throws IOException {
        Map<String, History> histories = new LinkedHashMap<>();
        if (hasSeeds(options)) {
            for (String from : options.given("--seed")
                    .orElseGet(() -> String.valueOf(options.seed()))
                    .split(",", -1)) {
                LongStream.iterate(Long.parseLong(from), seed -> seed + 1)
                        .limit(options.number("--count"))
                        .forEach(seed -> histories.put("seed-" + seed, History.of(seed)));
            }
        }
        if (options.given("--replay").isPresent()) {
            for (String path : options.text("--replay").split(",", -1)) {
                histories.putAll(read(Path.of(path)));
            }
        }
        return histories;
    }

    private static boolean hasSeeds(Options options) {
        return options.given("--seed").isPresent() || options.given("--replay").isEmpty();
    }

    private boolean run(Options options) throws Exception {
        List<Callable<Boolean>> runs = new ArrayList<>();
        chosen(options).forEach((name, history) -> runs.add(() -> passes(name, history)));
        out.println(runs.size() + " histories on " + program.runtime());
        int passed = 0;
        for (Future<Boolean> run :
                Executors.newFixedThreadPool(options.number("--parallel")).invokeAll(runs)) {
            passed += run.get() ? 1 : 0;
        }
        int failed = runs.size() - passed + printCounts();
        out.println("histories: " + passed + " passed, " + failed + " failed");
        return failed == 0;
    }

    private boolean passes(String name, History history) throws Exception {
        for (int run = 0; run < TRIES; run++) {
            long begun = System.nanoTime();
            Path directory = Workplace.create();
            Replay replay = new Replay(history, first, program, directory);
            Journal journal = replay.run();
            journal.counts().forEach((what, count) -> counts.merge(what, count, Integer::sum));
            List<Finding> findings = journal.findings();
            boolean expected = findings.stream().allMatch(finding -> isExpected(finding, history));
            StringBuilder report = new StringBuilder("%-7s %s, %d s: %s%n"
                    .formatted(
                            findings.isEmpty() ? "ok" : expected ? "known" : "FAILED",
                            name,
                            Duration.ofNanos(System.nanoTime() - begun).toSeconds(),
                            history.layoutLine()));
            for (Finding finding : findings) {
                report.append(("fails " + finding.signature()).indent(8));
                report.append(
                        isExpected(finding, history) ? "" : finding.detail().indent(12));
            }
            if (!expected) {
                Path kept = keep(name, directory, replay);
                report.append((replay.text() + "The transcript and the logs are in " + kept
                                + ". To replay: chaos-tests/suites/histories --replay " + kept.resolve(name))
                        .indent(8));
            }
            Workplace.remove(directory);
            out.print(report);
            if (!findings.isEmpty() || history.fails().isEmpty()) {
                return expected;
            }
        }
        out.println("FAILED  " + name
                + " passes now. Delete its `fails` line, and move it to chaos-tests/histories/fixed.");
        return false;
    }

    /** Two double signatures look alike, so a known one excuses no other history. */
    private boolean isExpected(Finding finding, History history) {
        return history.fails().contains(finding.signature())
                || (finding.check() != Check.SAFETY && known.contains(finding.signature()));
    }

    private Path keep(String name, Path directory, Replay replay) throws IOException {
        Path kept = Files.createDirectories(
                        program.home().resolve("target/histories").resolve(name))
                .toRealPath();
        Workplace.remove(kept);
        Workplace.copy(directory, kept);
        Files.writeString(kept.resolve(name), replay.text());
        return kept;
    }

    /** Returns the number of operations that were often tried and never succeeded. */
    private int printCounts() {
        int never = 0;
        out.printf("%-28s %5s %8s %8s%n", "operation", "done", "refused", "skipped");
        for (Operation operation : Operation.values()) {
            int done = take(operation, Result.DONE);
            int refused = take(operation, Result.REFUSED);
            int skipped = take(operation, Result.SKIPPED);
            boolean onlyRefused = done == 0 && refused >= ENOUGH_TRIES;
            never += onlyRefused ? 1 : 0;
            if (done + refused + skipped > 0) {
                out.printf(
                        "%-28s %5d %8d %8d%s%n",
                        Words.of(operation), done, refused, skipped, onlyRefused ? "  FAILED: never succeeded" : "");
            }
        }
        counts.forEach((what, count) -> out.printf("%6d  %s%n", count, what));
        return never;
    }

    private int take(Operation operation, Result result) {
        return Objects.requireNonNullElse(counts.remove(countOf(operation, result)), 0);
    }
}
