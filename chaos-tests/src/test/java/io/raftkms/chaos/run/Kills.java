package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Cluster.LedgerView;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Schedule.Victim;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Durability;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Judgement.Spread;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.Run.Distance;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.run.Run.Released;
import io.raftkms.chaos.run.Strikes.Pulse;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Kills and stops members of one cluster under the requests of one node, round after round, and judges all rounds at the
 * end. As a program, {@code Kills ROUNDS [KIND...]}, it runs that many rounds for every kind of kill, or for those that
 * are named, each kind on a cluster of its own. SIGTERM, where nothing is left to chance, gets a quarter of the rounds.
 * Exit code 0 only if all passed.
 */
public final class Kills {
    /** At this rate, a request is on its way at about every other kill. */
    private static final int RATE = 100;

    /** A height has three requests. */
    private static final long HEIGHT_MICROS = 3 * 1_000_000 / RATE;

    private static final Duration MINUTE = Duration.ofSeconds(60);

    enum Kind {
        KILL_LEADER("kill -9 of the leader", Fault.KILL, Victim.LEADER),
        KILL_LINK_HOLDER("kill -9 of the member with the link", Fault.KILL, Victim.HOLDER),
        KILL_BOTH("kill -9 of a leader with the link", Fault.KILL, Victim.LEADER),
        STOP_LEADER("SIGTERM of the leader", Fault.STOP, Victim.LEADER);

        private final String text;
        private final Fault fault;
        private final Victim victim;

        Kind(String text, Fault fault, Victim victim) {
            this.text = text;
            this.fault = fault;
            this.victim = victim;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * One kill, and its effect on the validator node.
     *
     * @param at when, by the clock of the members' logs
     * @param gap the longest time between two signatures, from the last one before the kill to the first one after it
     * @param inFlight whether a request was on its way at the kill, and was answered after it
     */
    record Round(Kind kind, String member, Instant at, Duration gap, boolean inFlight) {}

    /**
     * The result of all rounds against one cluster.
     *
     * @param faults what is wrong; empty if nothing was lost, released early or signed twice, and all ledgers are equal
     */
    record Result(List<Round> rounds, int signatures, List<String> faults) {
        private static Result failed(Exception failed) {
            return new Result(List.of(), 0, List.of(failed.toString()));
        }
    }

    private final Run run;
    private final Strikes strikes;
    private final PrintStream out;
    private final List<String> faults = new ArrayList<>();

    private Kills(Run run, Strikes strikes, PrintStream out) {
        this.run = run;
        this.strikes = strikes;
        this.out = out;
    }

    public static void main(String[] arguments) throws IOException {
        int rounds = Integer.parseInt(arguments[0]);
        List<Kind> named =
                Stream.of(arguments).skip(1).map(Kind::valueOf).distinct().toList();
        Path workplace = Workplace.create();
        Map<Kind, Result> results = new EnumMap<>(Kind.class);
        for (Kind kind : named.isEmpty() ? List.of(Kind.values()) : named) {
            int times = kind == Kind.STOP_LEADER ? Math.max(1, rounds / 4) : rounds;
            Path directory = Files.createDirectory(workplace.resolve(kind.name().toLowerCase(Locale.ROOT)));
            try {
                results.put(
                        kind,
                        run(Program.find().asInProduction(), directory, Collections.nCopies(times, kind), System.out));
            } catch (Exception failed) {
                results.put(kind, Result.failed(failed));
            }
        }
        print(results);
        long passed = results.values().stream()
                .filter(result -> result.faults().isEmpty())
                .count();
        if (passed == results.size() && !Member.VERBOSE) {
            Workplace.remove(workplace);
        } else {
            System.out.println("logs, homes and observations are kept in " + workplace);
        }
        System.out.println("kills: " + passed + " passed, " + (results.size() - passed) + " failed");
        System.exit(passed == results.size() ? 0 : 1);
    }

    private static void print(Map<Kind, Result> results) {
        String format = "%-38s %-6s %6s %10s %10s %10s %10s%n";
        System.out.println();
        System.out.printf(Locale.ROOT, format, "blow", "result", "rounds", "signed", "gap p50", "gap max", "in flight");
        results.forEach((kind, result) -> {
            Spread gaps = new Spread(result.rounds().stream().map(Round::gap).toList());
            System.out.printf(
                    Locale.ROOT,
                    format,
                    kind,
                    result.faults().isEmpty() ? "ok" : "FAILED",
                    result.rounds().size(),
                    result.signatures(),
                    gaps.median().toMillis() + " ms",
                    gaps.worst().toMillis() + " ms",
                    result.rounds().stream().filter(Round::inFlight).count());
            result.faults().forEach(fault -> System.out.println("  " + fault.replace("\n", "\n  ")));
        });
        System.out.println();
    }

    static Result run(Program program, Path directory, List<Kind> kinds, PrintStream out)
            throws IOException, InterruptedException, MalformedException {
        String names = kinds.stream().distinct().map(Kind::name).collect(Collectors.joining(" "));
        Plan plan = Plan.ofOneNode(Distance.LAN, RATE, "RAFTKMS_KILL_BLOWS='" + names + "' chaos-tests/suites/kills");
        Pulse pulse = new Pulse();
        return Run.with(program, plan, directory, LoopKind.NEW, pulse::see, run -> {
            Result result;
            try {
                result = new Kills(run, new Strikes(run, pulse), out).run(kinds);
            } catch (RuntimeException failed) {
                run.members().dump(out);
                result = Result.failed(failed);
            }
            if (!result.faults().isEmpty()) {
                run.members().leaveTraces(plan.again());
            }
            return result;
        });
    }

    private Result run(List<Kind> kinds) throws IOException, InterruptedException, MalformedException {
        run.begin(1);
        List<Round> done = new ArrayList<>();
        for (Kind kind : kinds) {
            Round round = round(kind);
            done.add(round);
            out.printf(
                    "round %d of %d, %s: member %s at %s, gap %d ms%s%n",
                    done.size(),
                    kinds.size(),
                    kind,
                    round.member(),
                    round.at(),
                    round.gap().toMillis(),
                    round.inFlight() ? ", a request was on its way" : "");
        }
        run.members().awaitReady(ProcessCluster.READY);
        run.nodes().stop(MINUTE);
        return judge(done, run.members().awaitEqualLedgers(MINUTE));
    }

    private Round round(Kind kind) throws IOException, InterruptedException {
        strikes.arrange(kind == Kind.KILL_BOTH);
        Map<Member, Long> logged = new HashMap<>();
        for (Member member : run.members().members()) {
            logged.put(member, Files.size(member.log()));
        }
        // A signature has just come. Without this pause, every kill would hit about the same phase of a request.
        TimeUnit.MICROSECONDS.sleep(ThreadLocalRandom.current().nextLong(HEIGHT_MICROS));
        Strikes.Felt felt = strikes.strike(kind.fault, kind.victim, struck -> {
            if (kind.fault == Fault.STOP && !leadershipMoved(struck, logged.get(struck))) {
                faults.add("member " + struck.name() + " stopped before leadership had moved");
            }
        });
        if (felt.gap().equals(Strikes.NO_SIGNATURE)) {
            throw new IllegalStateException("no signature after " + kind);
        }
        return new Round(kind, felt.on(), Instant.EPOCH.plusNanos(felt.atNanos()), felt.gap(), felt.inFlight());
    }

    /**
     * Whether a member that was stopped logged that leadership moved before it ended.
     *
     * @param logged length of its log before that
     */
    private static boolean leadershipMoved(Member stopped, long logged) throws IOException {
        int code = stopped.process().exitCode().orElseThrow();
        if (code != 0) {
            throw new IllegalStateException("member " + stopped.name() + " stopped with exit code " + code);
        }
        byte[] log = Files.readAllBytes(stopped.log());
        return new String(log, (int) logged, log.length - (int) logged, StandardCharsets.UTF_8)
                .contains("leadership moved to");
    }

    private Result judge(List<Round> rounds, LedgerView ledger)
            throws IOException, InterruptedException, MalformedException {
        List<Observation> seen = ObservationFiles.read(List.of(run.observations()));
        Judgement judgement = run.judge().judge(seen);
        Files.writeString(run.observations().resolveSibling("judgement.json"), judgement.json());
        faults.addAll(run.nodes().faults());
        faults.addAll(judgement.faultsOfHonestNodes());
        Durability durability = run.durability().judge(seen);
        out.println(durability.text());
        faults.addAll(durability.faults());
        faults.addAll(run.relays().judgeBothSides(run.judge(), seen));
        long lastAsked = seen.stream().mapToLong(Observation::beginNanos).max().orElse(0);
        judgement.unanswered().stream()
                .filter(open -> open.beginNanos() < lastAsked)
                .forEach(open -> faults.add("never answered: " + open));
        Position highest = Released.of(seen).orElseThrow();
        if (!ledger.covers(highest)) {
            faults.add("released up to " + highest + ", but the ledgers' mark is " + ledger.highest());
        }
        return new Result(rounds, judgement.signatures(), faults);
    }
}
