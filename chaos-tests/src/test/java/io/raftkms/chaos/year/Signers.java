package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.HttpPage.HttpGet;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.run.Relays;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Our validator's three members, and the operator's work on them. With {@code RAFTKMS_RELAYS=yes} the node has a relay,
 * and with {@code RAFTKMS_THRESHOLD=2} the members have shares.
 */
final class Signers implements AutoCloseable {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final String PROGRAM = "raftkms ";
    private static final String RELAY = "node";
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * A chain's line in {@code cluster status --json}.
     *
     * @param state empty if the status has no line for the chain
     * @param next the advice, with its command last
     * @param healthy whether the cluster as a whole is healthy
     */
    record Line(String state, String cause, String next, boolean healthy) {
        /** The same line after the operator has looked up the chain's newest block. */
        Line withHeight(long newest) {
            return new Line(state, cause, next.replace("--height HEIGHT", "--height " + newest), healthy);
        }

        static Line of(String status, String chainId) throws IOException {
            return of(JSON.readTree(status), chainId);
        }

        static Line of(JsonNode all, String chainId) {
            for (JsonNode chain : all.path("chains")) {
                if (chain.path("chain_id").asString().equals(chainId)) {
                    return new Line(
                            chain.path("state").asString(),
                            chain.path("cause").asString(""),
                            chain.path("next").asString(""),
                            all.at("/health/healthy").asBoolean());
                }
            }
            return new Line("", "", "", all.at("/health/healthy").asBoolean());
        }
    }

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Place> places = Place.onLoopback();
    private final String address = "tcp://127.0.0.1:" + FreePorts.take();
    private final Program program;
    private final Path directory;
    private volatile ProcessCluster cluster;
    private volatile ChildProcess relay;

    Signers(Program program, Path directory) {
        this.program = program;
        this.directory = directory;
    }

    /** Makes the homes as the guide says, and starts members and relay. The key is not enrolled yet. */
    void prepare(String chainId, Path key, String rpc) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(ConsensusKey.sharing());
        if (Relays.WANTED) {
            options.addAll(List.of("--relay", RELAY));
        }
        cluster = ProcessCluster.create(program, directory, chainId, List.of(address), key, places, options);
        // The members share the processors with the nodes, so short election timeouts would cause needless elections.
        cluster.distance("continent");
        for (Member member : cluster.members()) {
            replace(member.configuration(), "[[chain]]\n", "[[chain]]\nrpc = \"" + rpc + "\"\n");
        }
        cluster.start();
        if (Relays.WANTED) {
            replace(relayConfiguration(), "[relay]\n", "[relay]\nhttp = \"127.0.0.1:0\"\n");
            restartRelay();
        }
        cluster.awaitLeader();
    }

    /** The node's priv_validator_laddr. */
    String address() {
        return address;
    }

    /** Runs a command, which must succeed, on the leader. */
    String run(String... words) {
        return cluster.onLeader(words);
    }

    /** Waits until the chain is in this state and the cluster is healthy, and returns the chain's line. */
    Line await(String chainId, String state) {
        return await(chainId, state, "");
    }

    /** @param advice a text that the line's advice must contain */
    Line await(String chainId, String state, String advice) {
        String what = "state " + state + " of " + chainId + " on a healthy cluster, with advice \"" + advice + "\"";
        Predicate<Line> wanted = line ->
                line.healthy() && line.state().equals(state) && line.next().contains(advice);
        // The member serves the same JSON, so the command's process starts only when it is worth it.
        URI page = URI.create("http://127.0.0.1:" + places.get(0).ports().http() + "/api/status");
        return Waiting.until(
                what,
                () -> {
                    Line served = Line.of(HttpGet.of(http, page, CALL).body(), chainId);
                    return wanted.test(served) ? Line.of(status("--json"), chainId) : served;
                },
                wanted);
    }

    /** Waits until the status shows this standing with x/slashing, and returns the chain's field {@code slashing}. */
    JsonNode awaitStanding(String standing) {
        URI page = URI.create("http://127.0.0.1:" + places.get(0).ports().http() + "/api/status");
        return Waiting.until(
                "the standing " + standing,
                () -> JSON.readTree(HttpGet.of(http, page, CALL).body()).at("/chains/0/slashing"),
                slashing -> slashing.path("standing").asString().equals(standing));
    }

    private String status(String... options) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("cluster", "status"));
        words.addAll(List.of(options));
        return cluster.members().get(0).attempt(words.toArray(String[]::new)).output();
    }

    /**
     * Runs the command that the status advises, exactly as it is printed.
     *
     * @param options what the operator adds, such as {@code --yes}
     */
    void follow(Line line, String... options) throws IOException, InterruptedException {
        int command = line.next().lastIndexOf(PROGRAM);
        if (command < 0) {
            throw new IllegalStateException("the status advises no command: " + line);
        }
        // The command may write a file into its working directory.
        List<String> words = new ArrayList<>(List.of("env", "--chdir=" + directory));
        words.addAll(program.serving(
                line.next().substring(command + PROGRAM.length()).split(" ")));
        words.addAll(List.of(options));
        try (ChildProcess advised = ChildProcess.start("the advised command", words, directory.resolve("advice.log"))) {
            if (advised.awaitExit(Waiting.LIMIT) != 0) {
                throw new IllegalStateException("the advice failed: " + line + "\n" + advised.logTail(10));
            }
        }
    }

    /** Restarts one member after the other, and then the relay, as an upgrade of raftkms does. */
    void restartInTurn(Runnable afterEach) throws IOException, InterruptedException {
        for (Member member : cluster.members()) {
            member.stop();
            member.start();
            cluster.awaitReady(Waiting.LIMIT);
            afterEach.run();
        }
        if (Relays.WANTED) {
            restartRelay();
        }
    }

    /** Refreshes the shares, if the members have shares. */
    void refreshShares() {
        if (ConsensusKey.threshold().isPresent()) {
            Waiting.until(
                    "a spare share",
                    () -> JSON.readTree(status("--json"))
                            .at("/tolerance/may_fail")
                            .asInt(),
                    spare -> spare > 0);
            run("cluster", "shares", "refresh");
        }
    }

    /** Changes the chain's id in every configuration. */
    void changeChainId(String oldId, String newId) throws IOException, InterruptedException {
        for (Member member : cluster.members()) {
            replace(member.configuration(), quoted(oldId), quoted(newId));
            member.command("reload");
        }
        if (Relays.WANTED) {
            String ca = cluster.homes().resolve("ca").toString();
            String file = relayConfiguration().toString();
            String issued = directory.resolve("relay-" + newId + ".pem").toString();
            Path request = Files.writeString(
                    directory.resolve("relay.csr"), mustRun("cluster", "cert", "request", "--print", "-c", file));
            mustRun(
                    "cluster",
                    "cert",
                    "renew",
                    "--ca",
                    ca,
                    "--relay",
                    RELAY,
                    "--chain-id",
                    newId,
                    "--request",
                    request.toString(),
                    "--out",
                    issued);
            replace(relayConfiguration(), quoted(oldId), quoted(newId));
            mustRun("cluster", "cert", "install", issued, "-c", file);
            restartRelay();
        }
    }

    private static String quoted(String text) {
        return '"' + text + '"';
    }

    /** Writes a priv_validator_key.json from a member's key file, or from the shares of as many members as needed. */
    void writeKey(Path target) throws IOException, InterruptedException {
        if (ConsensusKey.threshold().isEmpty()) {
            mustRun("softsign", "export", secret(cluster.members().get(0), "*-consensus.key"), target.toString());
            return;
        }
        List<String> words = new ArrayList<>(List.of("softsign", "combine", "--out", target.toString()));
        int threshold = Integer.parseInt(ConsensusKey.threshold().orElseThrow());
        for (Member member : cluster.members().subList(0, threshold)) {
            words.add(secret(member, "*-consensus.share"));
        }
        mustRun(words.toArray(String[]::new));
    }

    private static String secret(Member member, String glob) throws IOException {
        try (var files = Files.newDirectoryStream(member.configuration().resolveSibling("secrets"), glob)) {
            return files.iterator().next().toString();
        }
    }

    private String mustRun(String... words) throws IOException, InterruptedException {
        return program.mustRun(Waiting.LIMIT, words);
    }

    private Path relayConfiguration() {
        return cluster.homes().resolve("relay/relay.toml");
    }

    private void restartRelay() throws IOException {
        if (relay != null) {
            relay.close();
        }
        relay = ChildProcess.start(
                "relay",
                program.serving("relay", "-c", relayConfiguration().toString()),
                directory.resolve("relay.log"));
    }

    static void replace(Path file, String what, String with) throws IOException {
        String text = Files.readString(file);
        if (!text.contains(what)) {
            throw new IllegalStateException("no " + what.strip() + " in " + file);
        }
        Files.writeString(file, text.replace(what, with));
    }

    /** Prints the end of every log, and the status. */
    void dump(PrintStream out) throws IOException, InterruptedException {
        if (cluster == null) {
            return;
        }
        cluster.dump(out);
        if (relay != null) {
            out.println("---- relay, end of " + relay.log() + "\n" + relay.logTail(25));
        }
        out.println("---- cluster status\n" + status());
    }

    @Override
    public void close() {
        if (relay != null) {
            relay.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }
}
