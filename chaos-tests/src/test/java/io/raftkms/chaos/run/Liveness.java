package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Schedule.Victim;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Checker.Hearing;
import io.raftkms.chaos.judge.Judgement.Spread;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.Options.Host;
import io.raftkms.chaos.run.Run.Distance;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.run.Strikes.Pulse;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Measures the table of failover times, with rounds of one event on one cluster with one node, and with either accept
 * loop; {@code chaos-tests/benchmarks/liveness} has the options. Exit code 0 if all rounds were completed and nothing
 * was signed twice, whatever their times; 2 for wrong arguments.
 */
public final class Liveness {
    private static final String USAGE = "usage: [--rounds N] [--events E,E] [--loops new,old] [--rate R] [--out FILE]";
    private static final String DEFAULTS = "--rounds 20 --events all --loops new,old --rate 100";
    /** Longer than any event here should take: the logs of such a run are kept. */
    private static final Duration WORTH_A_LOOK = Duration.ofSeconds(10);

    /** A row of the table: what happens, and which times are the goal for the median and for the longest. */
    enum Event {
        LEADER_KILLED("leader crash (kill -9), another member holds the link", Fault.KILL, Victim.LEADER, 600, 1500),
        LEADER_WITH_LINK_KILLED("leader crash (kill -9), it holds the link", Fault.KILL, Victim.LEADER, 600, 1500),
        HOLDER_KILLED("follower that holds the link crashes", Fault.KILL, Victim.HOLDER, 400, 800),
        /** The command moves leadership, and there is no fault. */
        TRANSFER("planned transfer", null, Victim.LEADER, 100, 400),
        HOLDER_CUT("follower that holds the link is cut off from the leader", Fault.CUT, Victim.HOLDER, 2000, 2000),
        LEADER_FROZEN("leader frozen while another member holds the link", Fault.FREEZE, Victim.LEADER, 1200, 2000),
        /** The host falls silent, also towards the node. */
        HOLDER_VANISHED("host of the link holder dies silently", Fault.VANISH, Victim.HOLDER, 5100, 5100),
        /** 3x timeout.max + RTT. */
        REGION("leader crash, profile `region`", Fault.KILL, Victim.LEADER, 1810, 1810),
        /** 4x timeout.max + RTT. */
        CONTINENT("leader crash, profile `continent`", Fault.KILL, Victim.LEADER, 4060, 4060);

        private final String text;
        private final Fault fault;
        private final Victim victim;
        private final Duration median;
        private final Duration worst;

        Event(String text, Fault fault, Victim victim, int medianMillis, int worstMillis) {
            this.text = text;
            this.fault = fault;
            this.victim = victim;
            median = Duration.ofMillis(medianMillis);
            worst = Duration.ofMillis(worstMillis);
        }

        private Distance distance() {
            return switch (this) {
                case REGION -> Distance.REGION;
                case CONTINENT -> Distance.CONTINENT;
                default -> Distance.LAN;
            };
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * The effect of an event on a node with one kind of accept loop.
     *
     * @param gaps one for each round
     * @param lost votes given up in all rounds
     * @param faults what is wrong; empty if every round was completed and the judge found nothing
     */
    record Measured(Event event, LoopKind loop, Spread gaps, long lost, List<String> faults) {
        /** Whether no vote was lost, and the median and the longest gap meet their goals. */
        boolean asAimed() {
            return faults.isEmpty()
                    && lost == 0
                    && !gaps.ascending().isEmpty()
                    && gaps.median().compareTo(event.median) <= 0
                    && gaps.worst().compareTo(event.worst) <= 0;
        }
    }

    private Liveness() {}

    public static void main(String[] arguments) throws Exception {
        Options.run(USAGE, DEFAULTS, arguments, Liveness::run);
    }

    private static boolean run(Options options) throws Exception {
        List<Event> events = options.text("--events").equals("all")
                ? List.of(Event.values())
                : words(options, "--events").map(Event::valueOf).toList();
        List<LoopKind> loops = words(options, "--loops").map(LoopKind::valueOf).toList();
        Program program = Program.find();
        String setUp = Host.text() + "; members: " + program.runtime() + (Relays.WANTED ? ", with a relay" : "");
        List<Measured> measured = new ArrayList<>();
        for (Event event : events) {
            for (LoopKind loop : loops) {
                measured.add(measure(program, event, loop, options));
                // Print the results so far, for readers who do not wait for the end.
                tell(measured, setUp, options);
            }
        }
        List<String> faults = measured.stream()
                .flatMap(one -> one.faults().stream().map(fault -> one.event() + ", " + one.loop() + ": " + fault))
                .toList();
        faults.forEach(fault -> System.out.println("FAULT: " + fault));
        return faults.isEmpty();
    }

    private static Stream<String> words(Options options, String name) {
        return Stream.of(options.text(name).split(",")).map(word -> word.toUpperCase(Locale.ROOT));
    }

    private static Measured measure(Program program, Event event, LoopKind loop, Options options) throws Exception {
        Path directory = Workplace.create();
        Plan plan = Plan.ofOneNode(event.distance(), options.number("--rate"), "chaos-tests/benchmarks/liveness");
        Pulse pulse = new Pulse();
        Measured measured;
        try {
            measured = Run.with(
                    program,
                    plan,
                    directory,
                    loop,
                    pulse::see,
                    run -> rounds(new Strikes(run, pulse), event, loop, options.number("--rounds")));
        } catch (IllegalStateException | ConditionTimeoutException stuck) {
            measured = new Measured(event, loop, new Spread(List.of()), pulse.lost(), List.of(stuck.toString()));
        }
        if (measured.faults().isEmpty() && measured.gaps().worst().compareTo(WORTH_A_LOOK) <= 0) {
            Workplace.remove(directory);
        } else {
            System.out.println("kept: " + directory);
        }
        return measured;
    }

    private static Measured rounds(Strikes strikes, Event event, LoopKind loop, int rounds)
            throws IOException, InterruptedException, MalformedException {
        Run run = strikes.run();
        Pulse pulse = strikes.pulse();
        run.begin(1);
        List<Duration> gaps = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        for (int round = 1; round <= rounds && faults.isEmpty(); round++) {
            try {
                Duration gap = gap(strikes, event);
                // A round without a signature still counts, with the full time that it waited.
                gaps.add(gap);
                if (gap.equals(Strikes.NO_SIGNATURE)) {
                    faults.add("no signature within " + Strikes.NO_SIGNATURE.toMinutes() + " minutes");
                }
                System.out.println("round " + round + " of " + rounds + ", " + event + ", " + loop + ": "
                        + gap.toMillis() + " ms, lost " + pulse.lost());
            } catch (IllegalStateException | ConditionTimeoutException stuck) {
                faults.add("round " + round + ": " + stuck.getMessage());
            }
        }
        run.nodes().stop(Strikes.NO_SIGNATURE);
        Hearing hearing = run.judge().hearing();
        ObservationFiles.forEach(run.observations(), hearing::see);
        faults.addAll(run.nodes().faults());
        if (pulse.refused() > 0) {
            faults.add(pulse.refused() + " requests of the only node were refused");
        }
        hearing.violations().forEach(broken -> faults.add(broken.toString()));
        return new Measured(event, loop, new Spread(gaps), pulse.lost(), faults);
    }

    private static Duration gap(Strikes strikes, Event event) throws IOException, InterruptedException {
        if (event != Event.TRANSFER) {
            strikes.arrange(event == Event.LEADER_WITH_LINK_KILLED);
            return strikes.strike(event.fault, event.victim, struck -> {}).gap();
        }
        // The command is refused if leadership has just moved by itself.
        for (int i = 0; i < Strikes.ARRANGEMENTS; i++) {
            long begin = strikes.arrange(false);
            Member leader = strikes.run().members().awaitLeader();
            String target = strikes.run().members().other(leader).name();
            if (leader.attempt("cluster", "transfer", "--to", target).exitCode() == 0) {
                return strikes.gapSince(begin);
            }
        }
        throw new IllegalStateException("leadership does not go where the command sends it");
    }

    private static void tell(List<Measured> measured, String setUp, Options options) throws IOException {
        String text = table(measured, setUp);
        System.out.print(text);
        if (options.given("--out").isPresent()) {
            Files.writeString(Path.of(options.text("--out")), text);
        }
    }

    /** The measurements as a Markdown table, with a row for each measured event and the set-up above it. */
    static String table(List<Measured> measured, String setUp) {
        StringBuilder text = new StringBuilder(String.format(Locale.ROOT, """
                %s. Pauses are median / worst.

                | event | goal | new accept loop | rounds | lost votes | old accept loop | rounds | lost votes |
                |---|---|---|---|---|---|---|---|
                """, setUp));
        for (Event event : measured.stream().map(Measured::event).distinct().toList()) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %s | %s | %s | %s |%n",
                    event,
                    pair(event.median, event.worst),
                    cells(measured, event, LoopKind.NEW),
                    cells(measured, event, LoopKind.OLD)));
        }
        return text.toString();
    }

    private static String cells(List<Measured> measured, Event event, LoopKind loop) {
        return measured.stream()
                .filter(one -> one.event() == event && one.loop() == loop)
                .findFirst()
                .map(one -> (one.gaps().ascending().isEmpty()
                                ? "none"
                                : pair(one.gaps().median(), one.gaps().worst())
                                        + (one.asAimed() ? "" : " (above goal)"))
                        + " | " + one.gaps().ascending().size() + " | " + one.lost())
                .orElse("| |");
    }

    private static String pair(Duration median, Duration worst) {
        return String.format(Locale.ROOT, "%.2f / %.2f s", median.toMillis() / 1e3, worst.toMillis() / 1e3);
    }
}
