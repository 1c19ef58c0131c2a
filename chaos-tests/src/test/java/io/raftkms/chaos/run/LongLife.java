package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.run.ChainsLoad.Times;
import io.raftkms.chaos.run.Options.EndsWithUs;
import io.raftkms.signer.simulator.ChainDriver.Pace;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Follows a cluster with a relay at the rate of real chains, and then restarts its processes under that load. {@code
 * chaos-tests/benchmarks/long-life} has the options and the limits. Exit code 0 only if all limits hold.
 */
public final class LongLife {
    private static final String USAGE =
            "usage: [--chains N] [--minutes M] [--speed N] [--signatures N] [--workplace DIR]";
    private static final String DEFAULTS = "--chains 40 --minutes 60 --speed 1 --signatures 0";

    private static final long MEGABYTES_LIMIT = 450;
    private static final Duration RELAY_LIMIT = Duration.ofSeconds(3);

    /** Two votes in each block of six seconds. */
    private static final double SIGNATURES_A_SECOND = 2 / 6.0;

    private static final int ROWS = 6;
    private static final Duration COMPILING = Duration.ofSeconds(30);
    private static final Duration READY = Duration.ofMinutes(2);
    private static final String FIRST = "bench-1";
    private static final String RELAY = "r";

    private final Program program;
    private final ProcessCluster cluster;
    private final Relays relays;
    private final ChainsLoad load;
    private final List<String> failures = new ArrayList<>();

    private LongLife(Program program, ProcessCluster cluster, Relays relays, ChainsLoad load) {
        this.program = program;
        this.cluster = cluster;
        this.relays = relays;
        this.load = load;
    }

    public static void main(String[] arguments) throws Exception {
        Options.run(USAGE, DEFAULTS, arguments, options -> options.inWorkplace(directory -> run(options, directory)));
    }

    private static boolean run(Options options, Path directory) throws Exception {
        Program program = Program.find();
        try (ChainsLoad load = new ChainsLoad()) {
            String node = load.listen(FIRST);
            Path key = ConsensusKey.generate(directory.resolve(FIRST + ".json")).file();
            try (ProcessCluster cluster = ProcessCluster.create(program, directory, FIRST, List.of(node), key);
                    Relays relays = new Relays(program, cluster);
                    EndsWithUs ends = new EndsWithUs(() -> {
                        relays.close();
                        cluster.close();
                    })) {
                LongLife life = new LongLife(program, cluster, relays, load);
                life.start(node, options.number("--chains"));
                if (options.number("--signatures") > 0) {
                    life.signBackToBack(options.number("--signatures"));
                    return life.report();
                }
                life.age(Duration.ofMinutes(options.number("--minutes")), options.number("--speed"));
                life.restartMembers();
                life.restartRelay();
                return life.report();
            }
        }
    }

    private void start(String firstNode, int chains) throws IOException, InterruptedException {
        cluster.warmUp();
        cluster.start();
        cluster.enrolNewChain();
        relays.invite(RELAY);
        relays.start();
        cluster.onLeader("chain", "adopt", "--yes");
        cluster.onLeader(
                "chain", "set", FIRST, "--no-validator", "--no-relay-rpc", "--relay", relayTo(firstNode), "--yes");
        for (int number = 2; number <= chains; number++) {
            String id = "bench-" + number;
            Path key =
                    ConsensusKey.generate(cluster.place().resolve(id + ".json")).file();
            String relay = relayTo(load.listen(id));
            cluster.onLeader("chain", "add", id, "--key", key.toString(), "--relay", relay, "--no-relay-rpc", "--yes");
            cluster.onLeader("chain", "take-over", id, "--new-chain", "--no-wait");
        }
        load.warmUp(0);
        System.out.println("| load | prevote, p50 | p99 | longest signature | elections | largest member (VmRSS) |");
        System.out.println("|---".repeat(6) + "|");
    }

    private static String relayTo(String node) {
        return RELAY + ":" + URI.create(node).getPort();
    }

    private void age(Duration total, int speed) throws IOException, InterruptedException {
        for (int row = 1; row <= ROWS && !total.isZero(); row++) {
            signFor(total.dividedBy(ROWS), speed, "until minute " + total.toMinutes() * row / ROWS);
        }
    }

    /** A height has a proposal, a prevote and a precommit. */
    private void signBackToBack(int signatures) throws IOException, InterruptedException {
        for (int row = 1; row <= ROWS; row++) {
            long term = term();
            Times times = load.sign(Pace.backToBack(), heights -> 3 * heights * ROWS < signatures);
            row("until signature " + signatures * row / ROWS, times, term() - term, 0);
        }
    }

    /** Each member first follows and then leads while its compiler shares one core with it. */
    private void restartMembers() throws IOException, InterruptedException, ExecutionException {
        List<Member> members = cluster.members();
        for (Member member : members) {
            int core = members.indexOf(member) % Runtime.getRuntime().availableProcessors();
            if (cluster.awaitLeader() == member) {
                cluster.transferTo(cluster.other(member));
            }
            signDuring(member.name() + " restarts on one core", 0, () -> {
                member.stop();
                member.start(List.of("taskset", "-c", String.valueOf(core)));
                cluster.awaitReady(READY);
                return null;
            });
            signDuring(member.name() + " becomes the leader", 1, () -> {
                cluster.transferTo(member);
                return null;
            });
            signFor(COMPILING, 1, member.name() + " leads");
        }
    }

    private void restartRelay() throws IOException, InterruptedException, ExecutionException {
        Times times = signDuring("the relay restarts", 0, () -> {
            relays.restartAs(program);
            load.awaitSigners();
            return null;
        });
        if (times.longest().compareTo(RELAY_LIMIT) > 0) {
            failures.add("a signature waited " + times.longest().toMillis() + " ms for the relay");
        }
    }

    private Pace pace(int speed) {
        return Pace.perSecond(load.chains() * SIGNATURES_A_SECOND * speed);
    }

    private void signFor(Duration time, int speed, String title) throws IOException, InterruptedException {
        long term = term();
        long end = System.nanoTime() + time.toNanos();
        row(title, load.sign(pace(speed), done -> System.nanoTime() < end), term() - term, 0);
    }

    private Times signDuring(String title, long plannedElections, Callable<Void> work)
            throws IOException, InterruptedException, ExecutionException {
        long term = term();
        FutureTask<Void> task = new FutureTask<>(work);
        new Thread(task, "restarts").start();
        Times times = load.sign(pace(1), done -> !task.isDone());
        task.get();
        row(title, times, term() - term, plannedElections);
        return times;
    }

    private long term() throws IOException {
        return cluster.awaitLeader().read("/api/status").required("term").asLong();
    }

    private void row(String title, Times times, long elections, long plannedElections) throws IOException {
        long megabytes = cluster.largestMegabytes();
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f ms | %.1f ms | %d ms | %d | %d MB |%n",
                title,
                times.prevote(0.5).toNanos() / 1e6,
                times.prevote(0.99).toNanos() / 1e6,
                times.longest().toMillis(),
                elections,
                megabytes);
        if (elections > plannedElections) {
            failures.add(title + ": " + (elections - plannedElections) + " elections that nobody asked for");
        }
        if (megabytes > MEGABYTES_LIMIT) {
            failures.add(title + ": a member has " + megabytes + " MB");
        }
    }

    private boolean report() {
        load.lost().forEach(loss -> failures.add("lost: " + loss));
        failures.forEach(failure -> System.out.println("FAILED  " + failure));
        return failures.isEmpty();
    }
}
