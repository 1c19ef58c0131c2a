package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Nemesis.FaultKind;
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
import io.raftkms.chaos.run.Liveness.Breach;
import io.raftkms.chaos.run.Liveness.BreachException;
import io.raftkms.chaos.run.MajorityCheck.Blackout;
import io.raftkms.chaos.run.Run.Cast;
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
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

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
                    + " [--raw-bytes N] [--members 3|4|5] [--small-logs yes|no] [--changes yes|no]"
                    + " [--turbulence yes|no] [--faults NAME,...] [--bundle DIR] [--workplace DIR]";
    private static final String DEFAULTS = "--seconds 60 --honest 1 --hostile 0 --distance lan --rate 50 --raw-bytes 0";
    private static final Duration SIGNATURE = Duration.ofSeconds(60);
    private static final int SIGNATURES_BEFORE = 20;
    private static final List<FaultKind> FAULTS = Stream.<FaultKind>concat(
                    Stream.of(Fault.values()), Stream.of(Episode.values()))
            .toList();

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
            schedule = Schedule.parse(
                    Files.readString(Files.exists(named) ? named : Path.of(script.get())), StormRun::fault);
        } else {
            List<FaultKind> faults =
                    options.given("--faults").map(StormRun::faults).orElse(FAULTS);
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

    private static List<FaultKind> faults(String names) {
        List<FaultKind> named = Stream.of(names.split(",")).map(StormRun::fault).toList();
        return FAULTS.stream().filter(named::contains).toList();
    }

    private static FaultKind fault(String name) {
        return FAULTS.stream()
                .filter(fault -> fault.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no fault " + name));
    }

    /**
     * Runs the plan and judges the run. A failed run leaves a bundle.
     *
     * @param bundle directory for that bundle; must not exist
     */
    public Verdict run(Path bundle) throws IOException, InterruptedException, MalformedException {
        List<Place> places = Place.apart(kind.members());
        Cast cast = new Cast(places, kind.sharing(), true);
        return Run.with(program, plan, cast, directory, LoopKind.NEW, seen -> {}, run -> {
            Bundle traces = new Bundle(bundle, plan, List.of(run.observations()), run.members());
            try (LogActivity activity = new LogActivity(run.members())) {
                Program build = kind.smallLogs() ? SmallLogs.build(program, directory.resolve("build")) : program;
                run.members().members().forEach(member -> member.become(build));
                run.members().bePatient(Run.STUCK);
                run.begin(SIGNATURES_BEFORE);
                Liveness liveness = new Liveness(run, new FinalExits(program.home()), kind.threshold(), out);
                MemberChanges changes = new MemberChanges(liveness, program, build, places, plan.seed(), out);
                Verdict verdict = underFire(run, liveness, changes);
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
    private void play(Run run, Liveness liveness, MemberChanges changes, List<PastFault> events)
            throws IOException, InterruptedException {
        Episodes episodes = new Episodes(run, liveness, changes, out);
        Function<Schedule.Entry, Nemesis> faults = entry -> entry.fault() instanceof Episode episode
                ? episodes.nemesis(episode, entry)
                : liveness.exits().watching(entry.fault(), run.nemesis(entry), run.members());
        Storm storm = new Storm(faults, run.observer()::nowNanos, event -> {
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
            liveness.requireSignature("after the faults");
            changes.finish();
        }
    }

    /** Cuts the power of all members. A bare majority must then know every signature, and sign again. */
    private static void blackOut(Run run, Liveness liveness, List<String> faults)
            throws IOException, InterruptedException {
        Blackout blackout = new Blackout(run);
        blackout.begin();
        faults.addAll(blackout.askMajority(liveness.quorum()));
        blackout.admitNodes();
        liveness.requireSignature("by a bare majority after the final power loss");
        blackout.startTheRest();
    }

    private Verdict underFire(Run run, Liveness liveness, MemberChanges changes)
            throws IOException, InterruptedException, MalformedException {
        List<PastFault> events = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        List<Breach> breaches;
        long calm = Long.MAX_VALUE;
        try {
            play(run, liveness, changes, events);
            out.printf(
                    Locale.ROOT,
                    "all worked again after %d ms%n",
                    run.calmDown().toMillis());
            calm = run.observer().nowNanos();
            blackOut(run, liveness, faults);
            breaches = liveness.finalExits();
        } catch (BreachException halted) {
            breaches = halted.breaches();
        } catch (ConditionTimeoutException stuck) {
            breaches = liveness.finalExits();
            if (breaches.isEmpty()) {
                throw stuck;
            }
        }
        run.nodes().stop(SIGNATURE);
        breaches.forEach(breach -> faults.add(breach.what()));
        return judge(run, events, calm, faults, breaches);
    }

    /**
     * @param calm when everything worked again after the schedule
     * @param faults what was found so far; the judge's findings are added
     */
    private Verdict judge(Run run, List<PastFault> events, long calm, List<String> faults, List<Breach> breaches)
            throws IOException, InterruptedException, MalformedException {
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
                breaches,
                run.nodes().attacks());
    }
}
