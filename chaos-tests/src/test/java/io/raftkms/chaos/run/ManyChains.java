package io.raftkms.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Measures one cluster with more and more chains: {@code ManyChains CHAINS...}. {@code chaos-tests/benchmarks/chains} names
 * the limits. Exit code 0 only if all of them hold.
 */
public final class ManyChains {
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(1);
    private static final double RATIO_LIMIT = 1.5;
    private static final long MEGABYTES_LIMIT = 200;

    private static final int HEIGHTS = 300;
    private static final int COMMAND_RUNS = 3;
    private static final Duration NODES_DOWN = Duration.ofSeconds(5);
    private static final String FIRST = "bench-1";

    /**
     * @param prevote the median
     * @param busy the share of a processor that the busiest member uses meanwhile
     * @param commands the slowest run of each command
     * @param applyingAll the slower of two runs of {@code chain apply} that change every chain
     * @param megabytes VmRSS of the largest member
     */
    private record Figures(
            int chains,
            Duration prevote,
            double busy,
            Map<String, Duration> commands,
            Duration applyingAll,
            long megabytes) {}

    private final ProcessCluster cluster;
    private final ChainsLoad load;
    private int spares;

    private ManyChains(ProcessCluster cluster, ChainsLoad load) {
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
        try (ChainsLoad load = new ChainsLoad();
                ProcessCluster cluster = signingCluster(program, directory.resolve("1"), load)) {
            ManyChains benchmark = new ManyChains(cluster, load);
            for (int size : sizes) {
                all.add(benchmark.measure(size));
                print(all);
            }
            benchmark.stopNodes();
            lossOf(load).ifPresent(failures::add);
        }
        try (ChainsLoad load = new ChainsLoad();
                ProcessCluster cluster = signingCluster(program, directory.resolve("2"), load)) {
            new ManyChains(cluster, load).adopt(sizes.get(sizes.size() - 1));
            lossOf(load).ifPresent(failures::add);
        }
        failures.addAll(beyondLimits(all));
        failures.forEach(failure -> System.out.println("FAILED  " + failure));
        if (failures.isEmpty()) {
            Workplace.remove(directory);
        }
        System.exit(failures.isEmpty() ? 0 : 1);
    }

    /** Three running members with one chain, which the cluster defines. */
    private static ProcessCluster signingCluster(Program program, Path directory, ChainsLoad load)
            throws IOException, InterruptedException {
        Path key = ConsensusKey.generate(Files.createDirectory(directory).resolve(FIRST + ".json"))
                .file();
        ProcessCluster cluster = ProcessCluster.create(program, directory, FIRST, List.of(load.listen(FIRST)), key);
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "end-processes"));
        cluster.start();
        cluster.enrolNewChain();
        cluster.onLeader("chain", "adopt", "--yes");
        return cluster;
    }

    private static Optional<String> lossOf(ChainsLoad load) {
        return load.lost().stream()
                .findFirst()
                .map(first -> load.lost().size() + " requests got no signature; the first: " + first);
    }

    private Figures measure(int chains) throws IOException, InterruptedException, ExecutionException {
        growTo(chains);
        load.warmUp(HEIGHTS);
        ProcessorTime time = new ProcessorTime(cluster.processes().values());
        Duration prevote = load.signWhile(done -> done < HEIGHTS);
        double busy = time.ofBusiest();
        Map<String, Duration> commands = whileSigning(this::timeCommands);
        Duration applyingAll = whileSigning(this::timeApplyingAll);
        return new Figures(chains, prevote, busy, commands, applyingAll, cluster.largestMegabytes());
    }

    /** Adds the missing chains from a tmkms.toml, each with a key of its own, and takes them over. */
    private void growTo(int chains) throws IOException, InterruptedException {
        List<String> ids = names("bench-", load.chains() + 1, chains);
        if (ids.isEmpty()) {
            return;
        }
        Path file = Files.writeString(cluster.place().resolve("tmkms.toml"), tables(ids, load));
        Stopwatch watch = onFollower();
        watch.time("add", "chain", "add", "--from", file.toString(), "--yes");
        System.out.printf(
                "%n`chain add --from` with %d chains: %d ms%n",
                ids.size(), watch.longest().toMillis());
        Member leader = cluster.awaitLeader();
        ids.parallelStream()
                .forEach(id -> Awaitility.await("the take-over of " + id)
                        .pollDelay(Duration.ZERO)
                        .pollInSameThread()
                        .atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> {
                            Program.Outcome done = leader.attempt("chain", "take-over", id, "--new-chain", "--no-wait");
                            assertThat(done.exitCode()).as(done.errors()).isZero();
                        }));
    }

    /** Puts further chains into the members' files, and moves them into the cluster. Their keys are not enrolled. */
    private void adopt(int chains) throws IOException, InterruptedException, ExecutionException {
        try (ChainsLoad nodes = new ChainsLoad()) {
            String tables = tables(names("file-", 1, chains), nodes);
            Stopwatch watch = onFollower();
            load.awaitSigners();
            for (Member member : cluster.members()) {
                Files.writeString(member.configuration(), tables, StandardOpenOption.APPEND);
                member.command("reload");
            }
            nodes.awaitSigners();
            whileSigning(() -> watch.time("adopt", "chain", "adopt", "--yes"));
            System.out.printf(
                    "%n`chain adopt` of %d chains: %d ms%n",
                    nodes.chains(), watch.longest().toMillis());
        }
    }

    /** Measures what it costs to dial nodes that are down. */
    private void stopNodes() throws IOException, InterruptedException {
        load.close();
        ProcessorTime time = new ProcessorTime(cluster.processes().values());
        Thread.sleep(NODES_DOWN.toMillis());
        System.out.printf(
                "%nprocessor time of the busiest member while all %d nodes are down: %s%n",
                load.chains(), percent(time.ofBusiest()));
    }

    private static List<String> names(String prefix, int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(n -> prefix + n).toList();
    }

    /** Generates a key and starts a node for each chain, and returns their tables for a tmkms.toml or raftkms.toml. */
    private String tables(List<String> ids, ChainsLoad nodes) throws IOException {
        StringBuilder tables = new StringBuilder();
        for (String id : ids) {
            Path key =
                    ConsensusKey.generate(cluster.place().resolve(id + ".json")).file();
            tables.append("""

                    [[chain]]
                    id = "%1$s"
                    [[validator]]
                    chain_id = "%1$s"
                    addr = "%2$s"
                    secret_key = "secrets/kms-identity.key"
                    [[providers.softsign]]
                    chain_ids = ["%1$s"]
                    key_format = "json"
                    path = "%3$s"
                    """.formatted(id, nodes.listen(id), key));
        }
        return tables.toString();
    }

    private <T> T whileSigning(Callable<T> work) throws InterruptedException, ExecutionException {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, "commands").start();
        load.signWhile(done -> !task.isDone());
        return task.get();
    }

    private Stopwatch onFollower() {
        return new Stopwatch(cluster.other(cluster.awaitLeader()), new LinkedHashMap<>());
    }

    /** Gives every chain a setting that leaves its link alone, and takes it back. */
    private Duration timeApplyingAll() throws IOException, InterruptedException {
        Stopwatch watch = onFollower();
        String exported = watch.member().command("chain", "export");
        for (String text : List.of(exported.replace("[[chain]]\n", "[[chain]]\nshared_key = true\n"), exported)) {
            Path file = Files.writeString(cluster.place().resolve("chains.toml"), text);
            assertThat(watch.time("apply", "chain", "apply", file.toString(), "--yes"))
                    .contains("Changed " + load.chains() + " chain");
        }
        return watch.longest();
    }

    /** Runs every command on a follower. Spare chains come and go, so the number of chains stays the same. */
    private Map<String, Duration> timeCommands() throws IOException, InterruptedException {
        Stopwatch watch = onFollower();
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
            assertThat(watch.time("apply", "chain", "apply", changed.toString(), "--yes"))
                    .contains("Changed 1 chain");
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

        Duration longest() {
            return Collections.max(slowest.values());
        }
    }

    /** The processor time that processes use from now on. */
    private static final class ProcessorTime {
        private final long began = System.nanoTime();
        private final Map<Long, Duration> before;

        ProcessorTime(Collection<Long> processes) {
            before = processes.stream().collect(Collectors.toMap(Function.identity(), ProcessorTime::usedBy));
        }

        /** As a share of one processor. */
        double ofBusiest() {
            long most = before.entrySet().stream()
                    .mapToLong(one -> usedBy(one.getKey()).minus(one.getValue()).toNanos())
                    .max()
                    .orElseThrow();
            return (double) most / (System.nanoTime() - began);
        }

        private static Duration usedBy(long process) {
            return ProcessHandle.of(process)
                    .flatMap(handle -> handle.info().totalCpuDuration())
                    .orElseThrow();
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
        row("processor time of the busiest member", all, one -> percent(one.busy()));
        row("memory of the largest member (VmRSS)", all, one -> one.megabytes() + " MB");
        for (String name : base.commands().keySet()) {
            row("`chain " + name + "`", all, one -> one.commands().get(name).toMillis() + " ms");
        }
        row(
                "`chain apply` that changes every chain",
                all,
                one -> one.applyingAll().toMillis() + " ms");
    }

    private static String percent(double share) {
        return Math.round(100 * share) + " %";
    }

    private static void row(String title, List<Figures> all, Function<Figures, String> cell) {
        System.out.println(all.stream().map(cell).collect(Collectors.joining(" | ", "| " + title + " | ", " |")));
    }
}
