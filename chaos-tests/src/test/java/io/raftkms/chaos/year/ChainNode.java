package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.HttpPage.HttpGet;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A validator node of a {@link TestChain}: its home, its process, its commands and its RPC. */
final class ChainNode {
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final int STARTS = 5;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final int rpcPort = FreePorts.take();
    private final int p2pPort = FreePorts.take();
    private final Path binary;
    private final String name;
    private final String rpcHost;
    private final Path home;
    private final Path log;
    private String signer = "";
    private volatile ChildProcess process;

    /**
     * @param directory for the home and the log, which are named after the node
     * @param rpcHost the address on which RPC listens
     */
    ChainNode(Path binary, Path directory, String name, String rpcHost) {
        this.rpcHost = rpcHost;
        this.binary = binary;
        this.name = name;
        this.home = directory.resolve(name);
        this.log = directory.resolve(name + ".log");
    }

    /**
     * Writes the node's settings; all others keep their defaults.
     *
     * @param blockTime the pause after each block
     * @param peer the {@link #peerAddress} that this node dials; empty for none
     * @param settings lines for the head of config.toml
     */
    void configure(Duration blockTime, String peer, String settings) throws IOException {
        // A node with more than two thirds of the power commits alone, within milliseconds. With this gossip pause
        // its peer usually has the precommit before the block, and so votes for nil. It is still in time for the
        // commit.
        Files.writeString(
                home.resolve("config/config.toml"),
                settings
                        + """
                moniker = "%s"
                log_level = "*:error,privval:info,x/slashing:info,x/evidence:info"
                [rpc]
                laddr = "tcp://%s:%d"
                pprof_laddr = ""
                [p2p]
                laddr = "tcp://127.0.0.1:%d"
                persistent_peers = "%s"
                pex = false
                flush_throttle_timeout = "10ms"
                addr_book_strict = false
                allow_duplicate_ip = true
                [consensus]
                timeout_propose = "%dms"
                timeout_commit = "%dms"
                peer_gossip_sleep_duration = "100ms"
                [tx_index]
                indexer = "null"
                """.formatted(
                                name, rpcHost, rpcPort, p2pPort, peer, blockTime.toMillis(), blockTime.toMillis()));
    }

    String peerAddress(String nodeId) {
        return nodeId + "@127.0.0.1:" + p2pPort;
    }

    Path applicationSettings() {
        return home.resolve("config/app.toml");
    }

    Path genesis() {
        return home.resolve("config/genesis.json");
    }

    Path keyFile() {
        return home.resolve("config/priv_validator_key.json");
    }

    Path stateFile() {
        return home.resolve("data/priv_validator_state.json");
    }

    String rpc() {
        return "http://" + rpcHost + ":" + rpcPort;
    }

    int rpcPort() {
        return rpcPort;
    }

    /** Sets priv_validator_laddr from the next start on; empty for the node's own key file. */
    void signBy(String address) {
        signer = address;
    }

    /**
     * Starts the node and waits until its RPC answers. The node exits if no signer connects within 3 s, so it is started
     * again, as its unit would do.
     *
     * @param options of the command {@code start}
     */
    void start(String... options) throws IOException {
        List<String> command = command("start", "--priv_validator_laddr=" + signer);
        command.addAll(List.of(options));
        for (int i = 0; i < STARTS; i++) {
            process = ChildProcess.start(name, command, log);
            Waiting.until("RPC of node " + name, () -> !process.isAlive() || height() >= 0);
            if (process.isAlive()) {
                return;
            }
        }
        throw new IllegalStateException("node " + name + " exited " + STARTS + " times");
    }

    void stop() {
        if (process != null) {
            process.close();
        }
    }

    void restart() throws IOException {
        stop();
        start();
    }

    /** The running process, or the last one. */
    ChildProcess process() {
        return process;
    }

    /** Runs a command of the node's program with this home, and returns its output. The command must succeed. */
    String run(String... words) throws IOException, InterruptedException {
        return execute(command(words));
    }

    /** Like {@link #run}, for arguments that a shell has to split. More words may follow them. */
    String runPasted(String arguments, List<String> more) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of("sh", "-c", "exec \"$0\" " + arguments + " \"$@\""));
        line.addAll(command(more.toArray(String[]::new)));
        return execute(line);
    }

    private String execute(List<String> line) throws IOException, InterruptedException {
        Path output = Files.createTempFile(home.getParent(), "output", "");
        Path errors = Files.createTempFile(home.getParent(), "errors", "");
        Process command = new ProcessBuilder(line)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            if (!command.waitFor(Waiting.LIMIT.toMillis(), TimeUnit.MILLISECONDS) || command.exitValue() != 0) {
                throw new IOException(String.join(" ", line) + " failed:\n" + Files.readString(errors));
            }
            return Files.readString(output).strip();
        } finally {
            command.destroyForcibly();
            Files.delete(output);
            Files.delete(errors);
        }
    }

    private List<String> command(String... words) {
        List<String> command = new ArrayList<>(List.of(binary.toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("--home", home.toString()));
        return command;
    }

    /** The height of the node's newest block. */
    long height() throws IOException, InterruptedException {
        return call("/status").at("/sync_info/latest_block_height").asLong();
    }

    /** Whether block sync is over. Only then does the node ask for signatures. */
    boolean inConsensus() throws IOException, InterruptedException {
        return !call("/status").at("/sync_info/catching_up").asBoolean(true);
    }

    /** Returns the result of an RPC call. */
    JsonNode call(String path) throws IOException, InterruptedException {
        JsonNode answer =
                JSON.readTree(HttpGet.of(http, URI.create(rpc() + path), CALL).body());
        if (answer.has("error")) {
            throw new IOException(path + ": " + answer.path("error"));
        }
        return answer.path("result");
    }

    boolean hasLogged(String text) throws IOException {
        return Files.readString(log).contains(text);
    }

    void dump(PrintStream out) {
        if (process != null) {
            out.println("---- node " + name + (process.isAlive() ? " (running)" : " (stopped)") + ", end of " + log);
            process.logTail(15).lines().forEach(line -> out.println(line.substring(0, Math.min(line.length(), 400))));
        }
    }
}
