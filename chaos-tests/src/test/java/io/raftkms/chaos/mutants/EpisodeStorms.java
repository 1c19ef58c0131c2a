package io.raftkms.chaos.mutants;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.Mutants.Ending;
import io.raftkms.chaos.mutants.Mutants.Finding;
import io.raftkms.chaos.run.Liveness.Breach;
import io.raftkms.chaos.run.StormRun;
import io.raftkms.chaos.run.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * The storms of {@code suites/storm} with new seeds, whose random schedules consist of episodes. A mutant goes through
 * storms until one fails. The sound signer goes through one storm.
 */
@NullMarked
final class EpisodeStorms extends Trial {
    /** Any number of signatures may pass, because chance decides when the faults meet. */
    private static final Limit LIMIT = new Limit(Integer.MAX_VALUE, Duration.ofMinutes(20));

    private static final String OPTIONS = "--seconds 20 --rate 10 --small-logs no --turbulence no";
    private static final int SEEDS = 1_000_000;

    private final String options;

    /** @param kind the options that choose the members, their changes and the episodes */
    EpisodeStorms(String name, String kind) {
        super(name, "The members go through random storms: " + kind + " " + OPTIONS + ".", LIMIT);
        options = kind + " " + OPTIONS;
    }

    @Override
    Ending run(Program program, String variant, List<Edit> edits) throws Exception {
        Path classes = Workplace.create();
        try {
            return storms(new ChangedBuild(program).with(edits, classes), edits.isEmpty());
        } finally {
            Workplace.remove(classes);
        }
    }

    private Ending storms(Program build, boolean sound) throws Exception {
        long begin = System.nanoTime();
        List<Finding> findings = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        int signatures = 0;
        int refusals = 0;
        Duration took;
        do {
            int seed = new Random().nextInt(SEEDS);
            Path directory = Workplace.create();
            String[] arguments = ("--seed " + seed + " " + options).split(" ");
            Verdict verdict =
                    StormRun.of(build, directory, System.err, arguments).run(directory.resolve("bundle"));
            took = Duration.ofNanos(System.nanoTime() - begin);
            signatures += verdict.judgement().signatures();
            refusals += verdict.judgement().refusals().size();
            notes.add("seed " + seed);
            for (String fault : verdict.faults()) {
                findings.add(new Finding(finder(fault, verdict.liveness()), fault, signatures));
            }
            if (sound && !verdict.passed()) {
                System.out.println("kept: " + directory);
            } else {
                Workplace.remove(directory);
            }
        } while (!sound && findings.isEmpty() && took.compareTo(LIMIT.time()) < 0);
        return new Ending(findings, notes, signatures, refusals, took);
    }

    private static String finder(String fault, List<Breach> breaches) {
        return breaches.stream()
                .filter(breach -> breach.what().equals(fault))
                .map(breach -> switch (breach.kind()) {
                    case FINAL_EXIT -> Finding.FINAL_EXIT;
                    case NO_SIGNATURE -> Finding.NO_SIGNATURE;
                })
                .findFirst()
                .orElse("storm");
    }
}
