package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.faults.Schedule.Storm;
import io.raftkms.chaos.faults.Schedule.Storm.Pace;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import io.raftkms.chaos.faults.Turbulence;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Checker.Hearing;
import io.raftkms.chaos.judge.Checker.Violation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.MajorityCheck.Blackout;
import io.raftkms.chaos.run.Options.Host;
import io.raftkms.chaos.run.Run.Distance;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.run.Verdict.Bundle;
import io.raftkms.chaos.validators.Driver.Tally;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A long run in chapters, each with its {@link ChapterKind}. After a chapter all members are killed, some majority shows
 * what it knows, and the nodes get their answers and rest. The observations of the chapter are then read once and packed.
 * Only a few digests of each vote stay in memory, so all chapters can be judged together.
 *
 * <p>{@code chaos-tests/suites/soak} has the options. Exit code 0 only if everything held; 2 for wrong arguments.
 */
public final class Soak {
    private static final String USAGE =
            "usage: [--minutes M] [--seed S] [--profile P] [--honest N] [--hostile N] [--rate R]"
                    + " [--pause SECONDS] [--chapter SECONDS] [--out DIR] [--workplace DIR] [--commit TEXT]";
    private static final String DEFAULTS =
            "--minutes 40 --profile lan --honest 2 --hostile 2 --rate 25 --pause 4 --chapter 300 --commit unknown";
    private static final int SIGNATURES_BEFORE = 20;
    private static final int WATCH_MILLIS = 100;

    /** How the faults of a chapter follow one another. Chapters take turns. All of them end with every member killed. */
    private enum ChapterKind {
        /**
         * Faults follow one another and overlap, on top of {@link Turbulence}. All are healed, and members and nodes have recovered, when all members
         * are killed.
         */
        STORM,
        /**
         * The same, but all members are killed in the middle of it. This shows what a member released alone while it was
         * cut off or half dead.
         */
        CUT_SHORT,
        /** A fault begins only when the last one has no more effect, so that nodes feel one fault at a time. */
        ONE_BY_ONE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /**
     * What a long run does, and where.
     *
     * @param plan with a schedule of all faults of the run
     * @param minutes of faults; checks take extra time
     * @param chapter time after which everything is judged
     * @param commit of the program
     * @param began as ISO 8601
     * @param machine processors and system
     */
    record SoakPlan(Plan plan, int minutes, Duration chapter, String commit, String began, String machine) {
        /**
         * The schedule of each chapter, with times from the begin of the chapter. A fault belongs to the chapter in which
         * it begins.
         */
        List<Schedule> chapters() {
            List<Schedule> chapters = new ArrayList<>();
            Duration end = Duration.ofMinutes(minutes);
            for (Duration from = Duration.ZERO; from.compareTo(end) < 0; from = from.plus(chapter)) {
                Duration begin = from;
                Duration until = from.plus(chapter);
                chapters.add(new Schedule(plan.schedule().entries().stream()
                        .filter(entry ->
                                entry.at().compareTo(begin) >= 0 && entry.at().compareTo(until) < 0)
                        .map(entry -> entry.at(entry.at().minus(begin)))
                        .toList()));
            }
            return chapters;
        }
    }

    private final SoakPlan soak;
    private final Path directory;
    private final Run run;
    private final Chronicle chronicle;
    private final Ongoing ongoing;
    private final Progress progress;

    private Soak(SoakPlan soak, Path directory, Run run, Ongoing ongoing, Progress progress) {
        this.soak = soak;
        this.directory = directory;
        this.run = run;
        this.ongoing = ongoing;
        this.progress = progress;
        chronicle = new Chronicle(run.observer().nowNanos(), run::isHonest);
    }

    public static void main(String[] arguments) throws Exception {
        Options.run(USAGE, DEFAULTS, arguments, Soak::run);
    }

    private static boolean run(Options options) throws Exception {
        SoakPlan soak = plan(options);
        Path report = options.newDirectory("--out", "target/soak-" + soak.plan().seed());
        System.out.println("again: " + soak.plan().again());
        return options.inWorkplace(directory -> {
            SoakResult result = Run.with(
                    Program.find(),
                    soak.plan(),
                    directory,
                    LoopKind.NEW,
                    seen -> {},
                    run -> run(soak, directory, run, report.resolve("bundle")));
            Files.createDirectories(report);
            result.write(report);
            result.violations().forEach(found -> System.out.println("VIOLATION: " + found));
            result.slow().forEach(slow -> System.out.println("slow: every member was ready only " + slow));
            System.out.println("longest wait of a node while a majority was up: " + result.longestWaitMillis() + " ms");
            System.out.println(
                    "signatures checked " + result.signaturesChecked() + ", released early " + result.releasedEarly());
            if (!result.brokeOff().isEmpty()) {
                System.out.println("BROKE OFF: " + result.brokeOff());
            }
            System.out.printf(
                    Locale.ROOT,
                    "signed %d, conflicts refused %d, lost %d, faults %d, slow recoveries %d, violations %d; %s%n",
                    result.signatures(),
                    result.conflicts(),
                    result.lost(),
                    result.faults().size(),
                    result.slow().size(),
                    result.violations().size(),
                    report.resolve(SoakResult.FILE));
            return result.passed();
        });
    }

    private static SoakPlan plan(Options options) {
        long seed = options.seed();
        int minutes = options.number("--minutes");
        Plan plan = new Plan(
                seed,
                Schedule.random(
                        seed,
                        Duration.ofMinutes(minutes),
                        EnumSet.allOf(Fault.class),
                        Duration.ofSeconds(options.number("--pause"))),
                options.number("--honest"),
                options.number("--hostile"),
                Distance.valueOf(options.text("--profile").toUpperCase(Locale.ROOT)),
                options.number("--rate"),
                0,
                options.without("--commit", "--out", "--workplace").line("chaos-tests/suites/soak"));
        return new SoakPlan(
                plan,
                minutes,
                Duration.ofSeconds(options.number("--chapter")),
                options.text("--commit"),
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                Host.text());
    }

    /**
     * Runs until all chapters are over or something is broken.
     *
     * @param bundle directory for the traces in that case, and after a slow recovery; must not exist
     */
    private static SoakResult run(SoakPlan soak, Path directory, Run run, Path bundle)
            throws IOException, InterruptedException {
        Ongoing ongoing = new Ongoing();
        ScheduledExecutorService watches =
                Executors.newScheduledThreadPool(run.members().names().size());
        try (Progress progress = new Progress(run.nodes(), ongoing, System.out)) {
            run.begin(SIGNATURES_BEFORE);
            Soak playing = new Soak(soak, directory, run, ongoing, progress);
            Chronicle chronicle = playing.chronicle;
            for (String member : run.members().names()) {
                Runnable watch = chronicle.outages.restartWatch(run.members(), member, run.observer()::nowNanos);
                watches.scheduleWithFixedDelay(watch, 0, WATCH_MILLIS, TimeUnit.MILLISECONDS);
            }
            try {
                playing.play();
            } catch (IOException | MalformedException | RuntimeException failed) {
                // What was seen until then still gets its report.
                chronicle.brokeOff(failed.toString());
            }
            SoakResult result = chronicle.result(soak, run.observer().nowNanos());
            List<String> reasons = chronicle.goesOn() ? result.slow() : chronicle.faults();
            if (!chronicle.goesOn() || !reasons.isEmpty()) {
                new Bundle(bundle, soak.plan(), playing.files(), run.members()).leave(String.join("\n", reasons));
            }
            return result;
        } finally {
            watches.shutdownNow();
        }
    }

    private void play() throws IOException, InterruptedException, MalformedException {
        List<Schedule> chapters = soak.chapters();
        Hearing hearing = run.judge().hearing();
        for (int i = 0; i < chapters.size() && chronicle.goesOn(); i++) {
            ChapterKind kind = ChapterKind.values()[i % ChapterKind.values().length];
            progress.at((i + 1) + " of " + chapters.size() + ", " + kind);
            List<PastFault> events = new ArrayList<>();
            try {
                underFire(kind, chapters.get(i), soak.plan().seed() + i, events);
            } catch (IOException | RuntimeException failed) {
                // What was seen until then is judged all the same.
                chronicle.brokeOff(failed.toString());
            }

            progress.at("judging");
            Path written = file(i);
            run.observer().continueIn(file(i + 1));
            ObservationFiles.forEach(written, seen -> {
                hearing.see(seen);
                run.durability().see(seen);
                chronicle.see(seen);
            });
            chronicle.closeChapter(events, kind == ChapterKind.ONE_BY_ONE);
            chronicle.violated(
                    hearing.violations().stream().map(Violation::text).toList());
            chronicle.judged(run.durability().judge());
            chronicle.violated(run.nodes().badReplies());
            if (!run.nodes().faults().equals(run.nodes().badReplies())) {
                chronicle.brokeOff("a validator node ended: " + run.nodes().faults());
            }
            // Kept for other judges, at a tenth of its size.
            ObservationFiles.pack(written, packed(written));
            Files.delete(written);
            if (i + 1 < chapters.size()) {
                run.nodes().wake();
            }
        }
    }

    /**
     * Runs the faults of a chapter, and kills all members. When this returns, a majority has shown what it knows, all
     * members run, and no node waits for an answer.
     *
     * @param seed of the chapter's turbulence
     */
    private void underFire(ChapterKind kind, Schedule schedule, long seed, List<PastFault> events)
            throws IOException, InterruptedException {
        Storm storm = new Storm(
                entry -> ongoing.noting(entry, run.nemesis(entry)),
                run.observer()::nowNanos,
                events::add,
                soak.chapter());
        Blackout blackout = new Blackout(run);
        AtomicLong killed = new AtomicLong();
        Storm.Interruption killAll = () -> {
            progress.at("killing all");
            killed.set(run.observer().nowNanos());
            blackout.begin();
        };
        switch (kind) {
            case STORM -> {
                try (Turbulence turbulence =
                        Turbulence.begin(run.targets(), seed, run.nodes()::signed, chronicle.outages::note)) {
                    storm.run(schedule, Pace.fromNow());
                }
                chronicle.recovered("a storm", run.calmDown());
                killAll.run();
            }
            case CUT_SHORT -> {
                try (Turbulence turbulence =
                        Turbulence.begin(run.targets(), seed, run.nodes()::signed, chronicle.outages::note)) {
                    storm.run(schedule, Pace.fromNow(), killAll);
                }
            }
            case ONE_BY_ONE -> {
                long end = System.nanoTime() + soak.chapter().toNanos();
                for (Schedule.Entry entry : schedule.entries()) {
                    if (System.nanoTime() < end) {
                        storm.run(new Schedule(List.of(entry.at(Duration.ZERO))), Pace.fromNow());
                        chronicle.recovered(entry.fault() + " of " + entry.victim(), run.calmDown());
                    }
                }
                killAll.run();
            }
        }
        chronicle.violated(blackout.end());
        chronicle.checked(killed.get(), run.observer().nowNanos());
        List<String> waiting = run.nodes().rest(Run.STUCK);
        if (!waiting.isEmpty()) {
            throw new ConditionTimeoutException("still without an answer: " + waiting);
        }
    }

    /** The observations of a chapter, counted from 0. */
    private Path file(int chapter) {
        return chapter == 0 ? run.observations() : directory.resolve("observations-" + (chapter + 1) + ".jsonl");
    }

    private static Path packed(Path file) {
        return file.resolveSibling(file.getFileName() + ObservationFiles.PACKED);
    }

    /** Every file of observations that may exist when something fails. */
    private List<Path> files() {
        List<Path> files = new ArrayList<>();
        for (int chapter = 0; chapter <= soak.chapters().size(); chapter++) {
            files.addAll(List.of(file(chapter), packed(file(chapter))));
        }
        return files;
    }

    /** Faults that have begun and are not healed yet. Other threads may read them. */
    static final class Ongoing {
        private final Map<Long, String> now = new ConcurrentSkipListMap<>();
        private final AtomicLong begun = new AtomicLong();

        /** Returns the same fault, which is listed here while it lasts. */
        Nemesis noting(Schedule.Entry entry, Nemesis nemesis) {
            long number = begun.incrementAndGet();
            String name = entry.fault().name().toLowerCase(Locale.ROOT) + " ";
            return new Nemesis() {
                @Override
                public String begin() throws IOException, InterruptedException {
                    now.put(number, name + entry.victim().name().toLowerCase(Locale.ROOT));
                    String on = nemesis.begin();
                    now.put(number, name + on);
                    return on;
                }

                @Override
                public void heal() throws IOException, InterruptedException {
                    nemesis.heal();
                    now.remove(number);
                }
            };
        }

        long begun() {
            return begun.get();
        }

        /** The present faults, for people. */
        @Override
        public String toString() {
            return now.isEmpty() ? "nothing" : String.join(", ", now.values());
        }
    }

    /**
     * Prints a line every half minute: how long the run has lasted, how the nodes' requests ended, and which faults are
     * on.
     */
    private static final class Progress implements AutoCloseable {
        private static final int EVERY_SECONDS = 30;
        private static final int MINUTE = 60;

        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "progress");
            thread.setDaemon(true);
            return thread;
        });
        private final long begin = System.nanoTime();
        private final Nodes nodes;
        private final Ongoing ongoing;
        private final PrintStream out;
        private volatile String doing = "";
        private long signed;

        Progress(Nodes nodes, Ongoing ongoing, PrintStream out) {
            this.nodes = nodes;
            this.ongoing = ongoing;
            this.out = out;
            timer.scheduleAtFixedRate(this::tell, EVERY_SECONDS, EVERY_SECONDS, TimeUnit.SECONDS);
        }

        /** Sets what the run is doing from now on, and prints a line. */
        void at(String what) {
            doing = what;
            tell();
        }

        private synchronized void tell() {
            Tally tally = nodes.tally();
            long seconds = Duration.ofNanos(System.nanoTime() - begin).toSeconds();
            out.printf(
                    Locale.ROOT,
                    "%3d:%02d  %-16s signed %d (%d more), refused %d, lost %d, faults %d; now: %s%n",
                    seconds / MINUTE,
                    seconds % MINUTE,
                    doing,
                    tally.signed(),
                    tally.signed() - signed,
                    tally.refused(),
                    tally.lost(),
                    ongoing.begun(),
                    ongoing);
            signed = tally.signed();
        }

        @Override
        public void close() {
            timer.shutdownNow();
        }
    }
}
