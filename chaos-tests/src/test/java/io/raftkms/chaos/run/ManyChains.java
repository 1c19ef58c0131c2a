package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.TestCluster;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures one cluster with more and more chains: {@code ManyChains CHAINS...}. {@code chaos-tests/benchmarks/chains} names
 * the limits. Exit code 0 only if all of them hold.
 */
public final class ManyChains {
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(1);
    private static final double RATIO_LIMIT = 1.5;
    private static final long MEGABYTES_LIMIT = 200;

    private static final int HEIGHTS = 400;
    private static final int COMMAND_RUNS = 3;
    private static final String FIRST = "bench-1";

    /**
     * @param prevote the median
     * @param commands the slowest run of each command
     * @param megabytes VmRSS of the largest member
     */
    private record Figures(int chains, Duration prevote, Map<String, Duration> commands, long megabytes) {}

    private final TestCluster cluster;
    private final ChainsLoad load;
    private int spares;

    private ManyChains(TestCluster cluster, ChainsLoad load) {
        this.cluster = cluster;
        this.load = load;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        List<Integer> sizes =
                Stream.of(arguments).map(Integer::valueOf).sorted().toList();
        Program program = Program.find();
        Path directory = Workplace.create();
        System.out.printf(
                "chains: %s, %d processors, %d signatures a second, homes and logs in %s%n",
                program.runtime(), Runtime.getRuntime().availableProcessors(), ChainsLoad.RATE, directory);
        List<Figures> all = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        Path key = ConsensusKey.generate(directory.resolve(FIRST + ".json")).file();
        try (ChainsLoad load = new ChainsLoad();
                TestCluster cluster = TestCluster.create(program, directory, FIRST, List.of(load.listen(FIRST)), key)) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "end-processes"));
            cluster.start();
            cluster.enrolNewChain();
            cluster.onLeader("chain", "adopt", "--yes");
            ManyChains benchmark = new ManyChains(cluster, load);
            for (int size : sizes) {
                all.add(benchmark.measure(size));
                print(all);
            }
            if (!load.lost().isEmpty()) {
                failures.add(load.lost().size() + " requests got no signature; the first: "
                        + load.lost().get(0));
            }
        }
        failures.addAll(beyondLimits(all));
        failures.forEach(failure -> System.out.println("FAILED  " + failure));
        if (failures.isEmpty()) {
            Workplace.remove(directory);
        }
        System.exit(failures.isEmpty() ? 0 : 1);
    }

    private Figures measure(int chains) throws IOException, InterruptedException, ExecutionException {
        while (load.chains() < chains) {
            String id = "bench-" + (load.chains() + 1);
            cluster.onLeader(adding(id, load.listen(id)));
            cluster.onLeader("chain", "take-over", id, "--new-chain", "--no-wait");
        }
        load.warmUp(HEIGHTS);
        Duration prevote = load.signWhile(done -> done < HEIGHTS);
        FutureTask<Map<String, Duration>> commands = new FutureTask<>(this::timeCommands);
        new Thread(commands, "commands").start();
        load.signWhile(done -> !commands.isDone());
        long megabytes = 0;
        for (long process : cluster.processes().values()) {
            megabytes = Math.max(megabytes, residentMegabytes(process));
        }
        return new Figures(chains, prevote, commands.get(), megabytes);
    }

    /** Runs every command on a follower. Spare chains come and go, so the number of chains stays the same. */
    private Map<String, Duration> timeCommands() throws IOException, InterruptedException {
        Stopwatch watch = new Stopwatch(cluster.other(cluster.awaitLeader()), new LinkedHashMap<>());
        for (int run = 0; run < COMMAND_RUNS; run++) {
            String whole = "spare-" + ++spares;
            String split = whole + "-split";
            String renamed = whole + "-renamed";
            watch.time("add", adding(whole, unusedAddress()));
            watch.time("add --threshold 2", adding(split, unusedAddress(), "--threshold", "2"));
            watch.member().command("chain", "take-over", whole, "--new-chain", "--no-wait");
            watch.time("list", "chain", "list");
            watch.time("show", "chain", "show", whole);
            watch.time("set", "chain", "set", whole, "--max-height", "1000");
            String exported = watch.time("export", "chain", "export");
            Path changed = Files.writeString(
                    cluster.place().resolve("chains.toml"),
                    exported.replace("max_height = \"1000\"", "max_height = \"2000\""));
            watch.time("apply", "chain", "apply", changed.toString(), "--yes");
            watch.time("push", "chain", "push", "--yes");
            watch.time("adopt", "chain", "adopt", "--yes");
            watch.time("rename", "chain", "rename", whole, renamed, "--new-chain", "--yes", "--out", stateOf(whole));
            watch.time("remove", "chain", "remove", renamed, "--yes", "--out", stateOf(renamed));
            watch.time("remove", "chain", "remove", split);
        }
        return watch.slowest();
    }

    /** Runs commands on a member, and keeps the longest time under each name. */
    private record Stopwatch(Member member, Map<String, Duration> slowest) {
        String time(String name, String... words) throws IOException, InterruptedException {
            long began = System.nanoTime();
            String output = member.command(words);
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            slowest.merge(name, took, (one, other) -> one.compareTo(other) > 0 ? one : other);
            return output;
        }
    }

    /** Generates a key, and returns the command that adds a chain with it. */
    private String[] adding(String id, String validator, String... options) throws IOException {
        Path key = ConsensusKey.generate(cluster.place().resolve(id + ".json")).file();
        return Stream.concat(
                        Stream.of("chain", "add", id, "--key", key.toString(), "--validator", validator, "--yes"),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private String stateOf(String id) {
        return cluster.place().resolve(id + "-state.json").toString();
    }

    private static String unusedAddress() {
        return "tcp://127.0.0.1:" + FreePorts.take();
    }

    private static long residentMegabytes(long process) throws IOException {
        String line = Files.readAllLines(Path.of("/proc/" + process + "/status")).stream()
                .filter(one -> one.startsWith("VmRSS:"))
                .findFirst()
                .orElseThrow();
        return Long.parseLong(line.replaceAll("\\D", "")) / 1024;
    }

    private static List<String> beyondLimits(List<Figures> all) {
        List<String> failures = new ArrayList<>();
        Figures previous = all.get(0);
        for (Figures one : all) {
            String with = "with " + one.chains() + " chains, ";
            one.commands().forEach((name, took) -> {
                if (took.compareTo(COMMAND_LIMIT) >= 0) {
                    failures.add(with + "chain " + name + " takes " + took.toMillis() + " ms");
                }
            });
            if (ratio(one, all.get(0)) > RATIO_LIMIT) {
                failures.add(with + "a prevote takes more than " + RATIO_LIMIT + " times as long");
            }
            if (one.megabytes() >= MEGABYTES_LIMIT) {
                failures.add(with + "a member has " + one.megabytes() + " MB");
            }
            if (one.megabytes() * previous.chains() > previous.megabytes() * one.chains()) {
                failures.add(with + "memory has grown faster than the number of chains");
            }
            previous = one;
        }
        return failures;
    }

    private static double ratio(Figures one, Figures base) {
        return (double) one.prevote().toNanos() / base.prevote().toNanos();
    }

    private static void print(List<Figures> all) {
        Figures base = all.get(0);
        System.out.println();
        row("chains", all, one -> String.valueOf(one.chains()));
        System.out.println("|---".repeat(all.size() + 1) + "|");
        row(
                "prevote, p50",
                all,
                one -> String.format(Locale.ROOT, "%.1f ms", one.prevote().toNanos() / 1e6));
        row("ratio", all, one -> String.format(Locale.ROOT, "%.2f", ratio(one, base)));
        row("memory of the largest member (VmRSS)", all, one -> one.megabytes() + " MB");
        for (String name : base.commands().keySet()) {
            row("`chain " + name + "`", all, one -> one.commands().get(name).toMillis() + " ms");
        }
    }

    private static void row(String title, List<Figures> all, Function<Figures, String> cell) {
        System.out.println(all.stream().map(cell).collect(Collectors.joining(" | ", "| " + title + " | ", " |")));
    }
}
