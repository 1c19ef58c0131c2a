package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.year.Signers.Line;
import io.raftkms.chaos.year.TestChain.Precommit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Shows that no single host stops a validator with two nodes and three members: {@code LostHosts --simd PROGRAM --rules
 * FILE [--healthy-seconds N] [--block-ms N] [--build DIRECTORY]}. Exit code 0 only if Prometheus fires no alert while all
 * hosts run, and the loss and return of each host cost at most one block. A failed check does not end the run.
 */
public final class LostHosts {
    private static final List<String> OPTIONS =
            List.of("--simd", "--rules", "--healthy-seconds", "--block-ms", "--build");
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final int BLOCKS_WHILE_DOWN = 6;
    private static final int BLOCKS_AFTER_RETURN = 2;

    private final List<MemberPorts> ports = MemberPorts.take(MEMBERS.size());
    private final Program program;
    private final Path directory;
    private final Duration blockTime;
    private final ProcessCluster cluster;
    private final SdkChain chain;
    private final List<NodeHost> hosts;
    private final Prometheus prometheus;
    private int passed;
    private int failed;

    private LostHosts(Map<String, String> options, Path directory) {
        Path simd = Path.of(options.get("--simd"));
        this.program = options.containsKey("--build") ? Program.of(Path.of(options.get("--build"))) : Program.find();
        this.directory = directory;
        this.blockTime = Duration.ofMillis(Long.parseLong(options.getOrDefault("--block-ms", "5000")));
        this.cluster = ProcessCluster.of(program, directory, "");
        this.chain = new SdkChain(simd, directory, "standby-1", "127.0.0.1");
        this.hosts = List.of(
                new NodeHost(program, directory, "val-1", chain.ours()),
                new NodeHost(program, directory, "val-2", new ChainNode(simd, directory, "second", "127.0.0.1")));
        this.prometheus = new Prometheus(directory, Path.of(options.get("--rules")));
    }

    public static void main(String[] arguments) throws IOException {
        Map<String, String> options = Year.options(OPTIONS, arguments);
        Duration healthy = Duration.ofSeconds(Long.parseLong(options.getOrDefault("--healthy-seconds", "600")));
        Path directory = Workplace.create();
        LostHosts run = new LostHosts(options, directory);
        Runtime.getRuntime().addShutdownHook(new Thread(run::end, "end-processes"));
        try {
            run.play(healthy);
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace(System.out);
            run.failed++;
        }
        if (run.failed == 0) {
            run.end();
            Workplace.remove(directory);
        } else {
            run.hosts.forEach(host -> host.dump(System.out));
            run.cluster.dump(System.out);
            System.out.println("logs and homes are kept in " + directory);
        }
        System.out.println("year: " + run.passed + " passed, " + run.failed + " failed");
        System.exit(run.failed == 0 ? 0 : 1);
    }

    private void play(Duration healthy) throws IOException, InterruptedException {
        System.out.println(
                "year: " + program.runtime() + ", two nodes, " + blockTime.toMillis() + " ms between blocks");
        startCluster();
        startChain();
        stayHealthy(healthy);
        for (NodeHost host : hosts) {
            lose(host);
        }
        List<Member> left = new ArrayList<>(cluster.members());
        while (!left.isEmpty()) {
            // The loss of the leader costs the most, so each member is killed as the leader if it can be.
            Member leader = cluster.awaitLeader();
            Member member = left.contains(leader) ? leader : left.get(0);
            left.remove(member);
            lose(member, member.equals(leader) ? "the leader " : "the follower ");
        }
        List<String> warnings = warnings(status());
        check(warnings.isEmpty(), "warnings after the return of all hosts: " + warnings);
        SdkChain.Standing standing = chain.standing();
        check(
                standing.evidence().isEmpty() && standing.jailedUntil().equals(Instant.EPOCH),
                "no evidence and no jail: " + standing);
    }

    private void startCluster() throws IOException, InterruptedException {
        List<String> init = new ArrayList<>(
                List.of("cluster", "init", "--out", cluster.homes().toString()));
        for (int i = 0; i < MEMBERS.size(); i++) {
            init.addAll(List.of("--member", ports.get(i).argument(MEMBERS.get(i))));
        }
        program.mustRun(Waiting.LIMIT, init.toArray(String[]::new));
        for (int i = 0; i < MEMBERS.size(); i++) {
            String name = MEMBERS.get(i);
            Member member = cluster.join(
                    name, cluster.homes().resolve(name), ports.get(i).http());
            // The members share the processors with the nodes.
            Signers.replace(
                    member.configuration(), "profile = \"lan\"\n", "profile = \"continent\"\nwarm_up = false\n");
        }
        cluster.start();
        Waiting.until("a healthy cluster", () -> status().at("/health/healthy").asBoolean());
        for (NodeHost host : hosts) {
            host.admit(cluster.members().get(0));
        }
    }

    private void startChain() throws IOException, InterruptedException {
        chain.create(blockTime);
        chain.addNode(hosts.get(1).node(), blockTime);
        Path key = Files.move(chain.ours().keyFile(), directory.resolve("key.json"));
        List<String> add = new ArrayList<>(List.of("chain", "add", chain.id(), "--yes", "--key", key.toString()));
        hosts.forEach(host -> add.add(host.option()));
        Member member = cluster.members().get(0);
        member.command(add.toArray(String[]::new));
        member.command("chain", "take-over", chain.id(), "--new-chain", "--no-wait");
        chain.other().start();
        for (NodeHost host : hosts) {
            host.start();
        }
        chain.firstSigned(chain.awaitOurNode());
        awaitAllHosts();
    }

    private void stayHealthy(Duration time) throws IOException, InterruptedException {
        prometheus.start(
                ports.stream().map(MemberPorts::http).toList(),
                hosts.stream().map(NodeHost::httpPort).toList());
        long first = chain.height();
        long end = System.nanoTime() + time.toNanos();
        List<String> complaints = new ArrayList<>();
        while (System.nanoTime() - end < 0) {
            chain.awaitHeight(chain.height() + 1);
            JsonNode status = status();
            complaints.addAll(warnings(status));
            if (!signs(status)) {
                complaints.add(line(status).toString());
            }
        }
        String healthy = time.toSeconds() + " healthy seconds: ";
        List<String> fired = prometheus.fired();
        check(fired.isEmpty(), healthy + "alerts that fired: " + fired + ", pending: " + prometheus.pending());
        check(
                complaints.isEmpty(),
                healthy + "complaints of the status: "
                        + complaints.stream().distinct().limit(5).toList());
        checkMissed(healthy, first);
        prometheus.close();
    }

    private void lose(NodeHost host) throws IOException, InterruptedException {
        long first = chain.height();
        host.kill();
        chain.awaitHeight(first + BLOCKS_WHILE_DOWN);
        JsonNode status = Waiting.until(
                "a warning about " + host.name(),
                this::status,
                seen -> warnings(seen).stream().anyMatch(warning -> warning.contains(host.name())));
        check(
                signs(status),
                "without " + host.name() + ", the chain is " + line(status).state() + ": " + warnings(status));
        host.start();
        awaitAllHosts();
        checkMissed("the loss of " + host.name() + ": ", first);
    }

    private void lose(Member member, String role) throws IOException, InterruptedException {
        long first = chain.height();
        member.process().kill9();
        chain.awaitHeight(first + BLOCKS_WHILE_DOWN);
        member.start();
        awaitAllHosts();
        checkMissed("the loss of " + role + member.name() + ": ", first);
    }

    /** Waits until any host may fail again. */
    private void awaitAllHosts() throws IOException, InterruptedException {
        for (NodeHost host : hosts) {
            Waiting.until(
                    "the node of " + host.name() + " at the chain's height",
                    () -> host.node().inConsensus() && host.node().height() >= chain.height());
        }
        Waiting.until(
                "a status that signs, with every node and a member to spare",
                this::status,
                status -> signs(status)
                        && connectedNodes(status) == hosts.size()
                        && status.at("/tolerance/may_fail").asInt() > 0);
        chain.awaitHeight(chain.height() + BLOCKS_AFTER_RETURN);
    }

    /** Checks the commits from this height to the newest one that is complete. */
    private void checkMissed(String when, long first) throws IOException, InterruptedException {
        long end = chain.height();
        List<Long> missed = new ArrayList<>();
        for (long height = first; height < end; height++) {
            Precommit precommit = chain.precommit(height);
            if (precommit == Precommit.ABSENT || precommit == Precommit.NOT_IN_SET) {
                missed.add(height);
            }
        }
        check(missed.size() <= 1, when + missed.size() + " of " + (end - first) + " blocks missed " + missed);
    }

    private void check(boolean holds, String measured) {
        System.out.println("year: " + (holds ? "ok: " : "FAILED: ") + measured);
        if (holds) {
            passed++;
        } else {
            failed++;
        }
    }

    private JsonNode status() throws IOException, InterruptedException {
        return TestChain.JSON.readTree(
                cluster.members().get(0).attempt("cluster", "status", "--json").output());
    }

    private boolean signs(JsonNode status) {
        return line(status).state().equals("signing");
    }

    private static long connectedNodes(JsonNode status) {
        return status.at("/chains/0/links").findValuesAsString("state").stream()
                .filter("admitted"::equals)
                .count();
    }

    private Line line(JsonNode status) {
        return Line.of(status, chain.id());
    }

    private static List<String> warnings(JsonNode status) {
        List<String> warnings = new ArrayList<>();
        status.required("verdict").required("warnings").forEach(warning -> warnings.add(warning.asString()));
        return warnings;
    }

    private void end() {
        prometheus.close();
        hosts.forEach(NodeHost::close);
        chain.close();
        cluster.close();
    }
}
