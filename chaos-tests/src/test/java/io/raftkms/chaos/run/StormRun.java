package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.faults.Schedule.Storm;
import io.raftkms.chaos.faults.Schedule.Storm.Pace;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import io.raftkms.chaos.faults.Turbulence;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Durability;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.MajorityCheck.Blackout;
import io.raftkms.chaos.run.Run.Distance;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.run.Verdict.Bundle;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs processes on this machine under a schedule of faults, and judges them by what an observer saw. As a program it has
 * the options of {@code chaos-tests/suites/storm}; exit code 0 only if everything held, 2 for wrong arguments.
 *
 * @param kind what happens besides the schedule
 * @param directory empty, and with a short path, because unix sockets are created below it
 * @param out faults are printed here
 */
public record StormRun(Program program, Plan plan, StormKind kind, Path directory, PrintStream out) {
    private static final String USAGE =
            "usage: [--seed S] [--seconds N] [--script NAME] [--honest N] [--hostile N] [--distance D] [--rate R]"
                    + " [--raw-bytes N] [--members 3|5] [--small-logs yes|no] [--changes yes|no]"
                    + " [--turbulence yes|no] [--faults NAME,...] [--bundle DIR] [--workplace DIR]";
    private static final String DEFAULTS = "--seconds 60 --honest 1 --hostile 0 --distance lan --rate 50 --raw-bytes 0";
    private static final Duration SIGNATURE = Duration.ofSeconds(60);
    private static final int SIGNATURES_BEFORE = 20;

    /** A storm that has only the faults of its schedule. */
    public StormRun(Program program, Plan plan, Path directory, PrintStream out) {
        this(program, plan, StormKind.PLAIN, directory, out);
    }

    /** The storm of {@code suites/storm} with these options, such as {@code --seed 7 --seconds 30}. */
    public static StormRun of(Program program, Path directory, PrintStream out, String... options) throws IOException {
        return of(program, directory, out, Options.parse(USAGE, DEFAULTS, options));
    }

    public static void main(String[] arguments) throws Exception {
        Options.run(USAGE, DEFAULTS, arguments, StormRun::run);
    }

    private static boolean run(Options options) throws Exception {
        Path bundle = options.newDirectory("--bundle", "target/chaos-bundle");
        Program program = Program.find();
        return options.inWorkplace(directory -> {
            StormRun storm = of(program, directory, System.out, options);
            System.out.println("again: " + storm.plan().again());
            System.out.print(storm.plan().schedule().script());
            Verdict verdict = storm.run(bundle);
            System.out.print(verdict.text());
            System.out.println(verdict.passed() ? "all of it held" : "NOT all of it held; " + bundle);
            return verdict.passed();
        });
    }

    private static StormRun of(Program program, Path directory, PrintStream out, Options options) throws IOException {
        long seed = options.seed();
        Schedule schedule;
        Optional<String> script = options.given("--script");
        if (script.isPresent()) {
            Path named = program.home().resolve("chaos-tests/schedules").resolve(script.get());
            schedule = Schedule.parse(Files.readString(Files.exists(named) ? named : Path.of(script.get())));
        } else {
            Set<Fault> faults = options.given("--faults").map(StormRun::faults).orElse(EnumSet.allOf(Fault.class));
            schedule = Schedule.random(seed, Duration.ofSeconds(options.number("--seconds")), faults);
        }
        StormKind kind = (script.isPresent() ? StormKind.PLAIN : StormKind.drawn(seed)).overriddenBy(options);
        Plan plan = new Plan(
                seed,
                schedule,
                options.number("--honest"),
                options.number("--hostile"),
                Distance.valueOf(options.text("--distance").toUpperCase(Locale.ROOT)),
                options.number("--rate"),
                options.number("--raw-bytes"),
                options.without("--bundle", "--workplace").line("chaos-tests/suites/storm"));
        return new StormRun(program, plan, kind, directory, out);
    }

    private static Set<Fault> faults(String names) {
        return Stream.of(names.toUpperCase(Locale.ROOT).split(","))
                .map(Fault::valueOf)
                .collect(Collectors.toSet());
    }

    /**
     * Runs the plan and judges the run. A failed run leaves a bundle.
     *
     * @param bundle directory for that bundle; must not exist
     */
    public Verdict run(Path bundle) throws IOException, InterruptedException, MalformedException {
        List<Place> places = Place.apart(kind.members());
        return Run.with(program, plan, places, directory, LoopKind.NEW, seen -> {}, run -> {
            Bundle traces = new Bundle(bundle, plan, List.of(run.observations()), run.members());
            try (LogActivity activity = new LogActivity(run.members())) {
                Program build = kind.smallLogs() ? SmallLogs.build(program, directory.resolve("build")) : program;
                run.members().members().forEach(member -> member.become(build));
                run.members().bePatient(Run.STUCK);
                run.begin(SIGNATURES_BEFORE);
                MemberChanges changes = new MemberChanges(run, program, build, places, plan.seed(), out);
                Verdict verdict = underFire(run, changes);
                String reached = activity.counts().text() + ", " + changes.text() + "\n";
                out.print(reached);
                if (!verdict.passed()) {
                    traces.leave(reached + verdict.text());
                }
                return verdict;
            } catch (IOException | InterruptedException | MalformedException | RuntimeException failed) {
                traces.leave("it did not end: " + failed + "\n");
                throw failed;
            }
        });
    }

    /** Runs the schedule and whatever goes with it. Afterwards all faults are healed, and no change is under way. */
    private List<PastFault> play(Run run, MemberChanges changes) throws IOException, InterruptedException {
        List<PastFault> events = new ArrayList<>();
        Storm storm = new Storm(run::nemesis, run.observer()::nowNanos, event -> {
            events.add(event);
            out.println(event.fault() + " of " + event.on() + " for "
                    + event.lasted().toMillis() + " ms");
        });
        try (changes) {
            if (kind.changes()) {
                changes.begin();
            }
            try (Turbulence turbulence = new Turbulence(run.targets(), plan.seed(), run.nodes()::signed, cut -> {})) {
                if (kind.turbulence()) {
                    turbulence.begin();
                }
                storm.run(plan.schedule(), Pace.fromNow());
            }
            changes.finish();
        }
        return events;
    }

    private Verdict underFire(Run run, MemberChanges changes)
            throws IOException, InterruptedException, MalformedException {
        List<PastFault> events = play(run, changes);
        out.printf(Locale.ROOT, "all worked again after %d ms%n", run.calmDown().toMillis());
        long calm = run.observer().nowNanos();
        Blackout blackout = new Blackout(run);
        blackout.begin();
        List<String> faults = new ArrayList<>(blackout.end());
        run.nodes().stop(SIGNATURE);

        List<Observation> seen = ObservationFiles.read(List.of(run.observations()));
        Judgement judgement = run.judge().judge(seen);
        faults.addAll(run.nodes().faults());
        faults.addAll(judgement.faults());
        Durability durability = run.durability().judge(seen);
        faults.addAll(durability.faults());
        faults.addAll(run.relays().judgeBothSides(run.judge(), seen));
        if (plan.honest() == 1 && plan.hostile() == 0) {
            judgement.refusals().forEach(refused -> faults.add("refused: " + refused));
        }
        if (plan.hostile() > 0 && judgement.refusals().isEmpty()) {
            faults.add("nothing was refused, although a node was hostile");
        }
        if (plan.rawBytes() > 0 && judgement.rawBytes() == 0) {
            faults.add("no raw bytes were signed");
        }
        // The schedule's faults are not charged with what comes from killing all members.
        Predicate<Observation> felt = line -> run.isHonest(line) && line.beginNanos() < calm;
        return new Verdict(
                judgement,
                Optional.of(durability),
                judgement.lost().stream().filter(felt).toList(),
                events,
                Verdict.impacts(events, seen.stream().filter(felt).toList()),
                faults,
                run.nodes().attacks());
    }
}
