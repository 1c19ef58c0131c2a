package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.HttpPage.HttpGet;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.year.Signers.Line;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;

/**
 * Three members and a relay on loopback, which lose their majority and are recovered as the manual says. The new members
 * have the names and ports of the old ones, and the relay is never restarted.
 */
public final class RecoveredCluster implements AutoCloseable {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final String RELAY = "node";

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<MemberPorts> ports = MemberPorts.take(NAMES.size());
    private final List<ChildProcess> members = new CopyOnWriteArrayList<>();
    private final List<ChildProcess> started = new CopyOnWriteArrayList<>();
    private final Program program;
    private final Path directory;
    private Path homes;

    public RecoveredCluster(Program program, Path directory) {
        this.program = program;
        this.directory = directory;
        this.homes = directory.resolve("old");
    }

    /** Starts a cluster without a chain, and its relay. */
    public void create() throws IOException, InterruptedException {
        run(List.of("cluster", "init"), homeOptions());
        for (String name : NAMES) {
            // The members share the processors with the nodes.
            Signers.replace(configuration(name), "profile = \"lan\"\n", "profile = \"continent\"\nwarm_up = false\n");
        }
        startMembers();
        String created =
                run(Printed.command("relay init ", onFollower("cluster", "relay", "invite", RELAY)), relayHome());
        onFollower(Printed.command("cluster relay admit ", created).toArray(String[]::new));
        Path relay = directory.resolve("relay/relay.toml");
        Signers.replace(relay, "[relay]\n", "[relay]\nhttp = \"127.0.0.1:" + FreePorts.take() + "\"\n");
        start("relay", "relay", relay);
    }

    /**
     * Adds a chain behind the relay, and takes it over before its first block.
     *
     * @param rpcPort a port, or {@code off}
     */
    public void addNewChain(String id, Path key, int port, String rpcPort, String... options)
            throws IOException, InterruptedException {
        List<String> add = new ArrayList<>(List.of("chain", "add", id, "--yes", "--key", key.toString()));
        add.addAll(List.of(
                "--relay", RELAY + ":" + port, rpcPort.equals("off") ? "--no-relay-rpc" : "--relay-rpc=" + rpcPort));
        add.addAll(List.of(options));
        onFollower(add.toArray(String[]::new));
        onFollower("chain", "take-over", id, "--new-chain", "--no-wait");
    }

    /** Destroys b and c, stops a, and returns the configuration of a. */
    public Path loseMajority() throws IOException, InterruptedException {
        for (int i = 1; i < NAMES.size(); i++) {
            members.get(i).kill9();
            Workplace.remove(homes.resolve(NAMES.get(i)));
        }
        members.get(0).close();
        members.clear();
        return configuration(NAMES.get(0));
    }

    /** Creates and starts the new members, and moves the relay. */
    public void recover(Path keyBackups) throws IOException, InterruptedException {
        List<String> recover = new ArrayList<>(List.of("cluster", "recover", "--keys", keyBackups.toString()));
        recover.addAll(List.of("--survivor", homes.resolve(NAMES.get(0)).toString()));
        recover.addAll(List.of("--old-ca", homes.resolve("ca/ca.pem").toString()));
        NAMES.forEach(name -> recover.addAll(List.of("--fenced", name + "=ended by the test")));
        homes = directory.resolve("new");
        String steps = run(recover, homeOptions());
        startMembers();
        run(Printed.command("relay init ", steps), relayHome());
    }

    /** Runs {@code state recover}, and returns the outcome by chain id. */
    public Map<String, String> bringBack(String... options) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("state", "recover", "--yes", "--json"));
        words.addAll(List.of(options));
        Map<String, String> outcomes = new TreeMap<>();
        for (JsonNode chain : TestChain.JSON
                .readTree(onFollower(words.toArray(String[]::new)))
                .path("chains")) {
            outcomes.merge(
                    chain.path("chain_id").asString(),
                    chain.path("outcome").asString(),
                    (first, second) -> first + "," + second);
        }
        return outcomes;
    }

    /** Waits until the status advises a command with all these words for the chain. */
    public void awaitAdvice(String id, String... words) {
        Waiting.until(
                "the advice " + List.of(words) + " for " + id,
                () -> Line.of(status(), id),
                line -> List.of(words).stream().allMatch(line.next()::contains));
    }

    /** Runs a command, which must succeed, on a member that does not lead. */
    public String onFollower(String... words) throws IOException, InterruptedException {
        boolean firstLeads =
                TestChain.JSON.readTree(status()).path("leader").asString().equals(NAMES.get(0));
        return run(
                List.of(words),
                List.of("-c", configuration(NAMES.get(firstLeads ? 1 : 0)).toString()));
    }

    private void startMembers() throws IOException {
        for (String name : NAMES) {
            members.add(start(homes.getFileName() + "-" + name, "start", configuration(name)));
        }
        Waiting.until(
                "a leader, and every member",
                () -> TestChain.JSON.readTree(status()),
                status -> status.path("leader").isString()
                        && status.path("members").findValues("reachable").stream()
                                .allMatch(JsonNode::asBoolean));
    }

    private ChildProcess start(String name, String command, Path configuration) throws IOException {
        ChildProcess process = ChildProcess.start(
                name, program.serving(command, "-c", configuration.toString()), directory.resolve(name + ".log"));
        started.add(process);
        return process;
    }

    private String status() throws IOException, InterruptedException {
        return HttpGet.of(http, URI.create("http://127.0.0.1:" + ports.get(0).http() + "/api/status"), Waiting.LIMIT)
                .body();
    }

    private List<String> homeOptions() {
        List<String> options = new ArrayList<>(List.of("--out", homes.toString()));
        for (int i = 0; i < NAMES.size(); i++) {
            options.addAll(List.of("--member", ports.get(i).argument(NAMES.get(i))));
        }
        return options;
    }

    private List<String> relayHome() {
        return List.of("--out", directory.resolve("relay").toString());
    }

    private Path configuration(String name) {
        return homes.resolve(name).resolve("raftkms.toml");
    }

    private String run(List<String> command, List<String> options) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(command);
        words.addAll(options);
        return program.mustRun(Waiting.LIMIT, words.toArray(String[]::new));
    }

    /** Prints the end of each running process's log. */
    public void dump(PrintStream out) {
        started.forEach(
                process -> out.println("---- " + process.log() + "\n" + process.logTail(process.isAlive() ? 20 : 3)));
    }

    @Override
    public void close() {
        started.forEach(ChildProcess::close);
    }
}
