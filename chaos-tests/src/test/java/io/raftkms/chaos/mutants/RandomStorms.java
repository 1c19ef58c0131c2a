package io.raftkms.chaos.mutants;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Durability;
import io.raftkms.chaos.judge.DurabilityCheck;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.Mutants.Ending;
import io.raftkms.chaos.mutants.Mutants.Finding;
import io.raftkms.chaos.run.Run;
import io.raftkms.chaos.run.StormRun;
import io.raftkms.chaos.run.Verdict;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;

/**
 * The storms of {@code suites/storm}, with new seeds and without a schedule for the mutant. A mutant goes through storms
 * until the judge finds a breach of S2. The sound signer goes through one storm.
 */
final class RandomStorms extends Trial {
    /** Any number of signatures may pass, because chance decides when the faults meet. */
    private static final Limit LIMIT = new Limit(Integer.MAX_VALUE, Duration.ofMinutes(20));

    /** No member restarts, and the long election timeouts let a leader outlast slow fsyncs and resets. */
    private static final String OPTIONS =
            "--seconds 120 --honest 2 --hostile 1 --members 3 --changes no --small-logs no"
                    + " --distance continent --faults reset";

    private static final long JUDGED_EVERY_MILLIS = 1_000;
    private static final int SEEDS = 1_000_000;
    private static final PrintStream UNHEARD =
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

    RandomStorms() {
        super("random storms", "Three members go through random storms: " + OPTIONS + ".", LIMIT);
    }

    @Override
    Ending run(Program program, String variant, List<Edit> edits) throws Exception {
        Path classes = Workplace.create();
        try {
            Program build = new ChangedBuild(program).with(edits, classes);
            return edits.isEmpty() ? once(build) : untilCaught(build);
        } finally {
            Workplace.remove(classes);
        }
    }

    private static StormRun newStorm(Program build) throws IOException {
        String options = "--seed " + new Random().nextInt(SEEDS) + " " + OPTIONS;
        return StormRun.of(build, Workplace.create(), UNHEARD, options.split(" "));
    }

    private static Ending once(Program sound) throws Exception {
        long begin = System.nanoTime();
        StormRun storm = newStorm(sound);
        Verdict verdict = storm.run(storm.directory().resolve("bundle"));
        if (verdict.passed()) {
            Workplace.remove(storm.directory());
        } else {
            System.out.println("kept: " + storm.directory());
        }
        int signatures = verdict.judgement().signatures();
        return new Ending(
                verdict.faults().stream()
                        .map(fault -> new Finding("storm", fault, signatures))
                        .toList(),
                List.of("seed " + storm.plan().seed()),
                signatures,
                verdict.judgement().refusals().size(),
                since(begin));
    }

    private static Ending untilCaught(Program mutant) throws Exception {
        long begin = System.nanoTime();
        List<String> notes = new ArrayList<>();
        List<Finding> findings = new ArrayList<>();
        int signatures = 0;
        Duration took = Duration.ZERO;
        while (findings.isEmpty() && took.compareTo(LIMIT.time()) < 0) {
            StormRun storm = newStorm(mutant);
            Judged judged = untilBreach(storm, begin);
            Durability found = judged.found();
            took = judged.after();
            signatures += (int) found.signaturesChecked();
            notes.add("seed " + storm.plan().seed() + ": " + found.text());
            for (Durability.Breach breach : found.breaches()) {
                findings.add(new Finding(Finding.S2, breach.what(), signatures));
            }
            Workplace.remove(storm.directory());
        }
        return new Ending(findings, notes, signatures, 0, took);
    }

    /** @param after the time from the beginning of the first storm until the judge had this result */
    private record Judged(Durability found, Duration after) {}

    /**
     * Judges the storm while it runs, and stops it at the first breach. Otherwise a mutant that refuses to start would
     * hold the storm up until it counts as stuck.
     */
    private static Judged untilBreach(StormRun storm, long begin) throws Exception {
        // An existing directory receives only the report.
        Path bundle = Files.createDirectory(storm.directory().resolve("bundle"));
        FutureTask<Verdict> running = new FutureTask<>(() -> storm.run(bundle));
        Thread thread = new Thread(running, "storm");
        thread.start();
        Optional<DurabilityCheck> check = Optional.empty();
        boolean stopped = false;
        Duration after = since(begin);
        try {
            while (thread.isAlive() && !stopped) {
                thread.join(JUDGED_EVERY_MILLIS);
                if (check.isEmpty()) {
                    check = Run.durabilityIn(storm.directory());
                }
                boolean breached =
                        check.isPresent() && !check.get().judge().breaches().isEmpty();
                after = since(begin);
                stopped = breached || after.compareTo(LIMIT.time()) > 0;
            }
        } finally {
            thread.interrupt();
            thread.join();
        }
        if (!stopped) {
            running.get();
        }
        return new Judged(check.orElseThrow().judge(observations(storm)), after);
    }

    private static List<Observation> observations(StormRun storm) throws IOException, MalformedException {
        return ObservationFiles.read(List.of(storm.directory().resolve(Run.OBSERVATIONS)));
    }

    private static Duration since(long beginNanos) {
        return Duration.ofNanos(System.nanoTime() - beginNanos);
    }
}
