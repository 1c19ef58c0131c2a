package io.raftkms.chaos.interop;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.faults.Network;
import io.raftkms.chaos.faults.Network.Conditions;
import io.raftkms.chaos.interop.Chain.NodeRpc;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A chain of four equal validators, and a fifth node that takes the place of the first one: the key moves from {@link
 * #OLD} to {@link #NEW}. The new node reaches the others through a proxy, so that it can be cut off or slow.
 */
final class Validators implements AutoCloseable {
    /** The node that has the key at first. */
    static final int OLD = 0;
    /** Another validator, at the same site as the new node. */
    static final int NEIGHBOUR = 1;

    static final int NEW = 4;

    private static final int VALIDATORS = 4;
    /** Where the other validators listen; the new node dials them at 127.0.0.1. */
    private static final String BOUND = "127.0.3.1";

    private static final String CHAIN_ID = "raftkms-moves";
    private static final Duration COMMAND = Duration.ofSeconds(60);
    private static final Duration FIRST_BLOCK = Duration.ofMinutes(2);

    private record Node(String id, int p2pPort, NodeHome home, NodeRpc rpc, Path log) {}

    private final List<Node> nodes = new ArrayList<>();
    private final ChildProcess[] running = new ChildProcess[VALIDATORS + 1];
    private boolean ended;
    private final Network network = Network.among(accepted -> Optional.of("new"), new Random(1));

    Validators(Path binary, Path directory) throws IOException, InterruptedException {
        Path made = directory.resolve("made");
        must(List.of(
                binary.toString(),
                "testnet",
                "--v",
                String.valueOf(VALIDATORS),
                "--n",
                "1",
                "--node-dir-prefix",
                "n",
                "--o",
                made.toString()));
        for (int i = 0; i <= VALIDATORS; i++) {
            Path home = Files.createDirectories(directory.resolve("n" + i)).resolve("home");
            Files.move(made.resolve("n" + i), home);
            editGenesis(home.resolve("config/genesis.json"));
            int rpcPort = FreePorts.take();
            nodes.add(new Node(
                    must(List.of(binary.toString(), "show-node-id", "--home", home.toString())),
                    FreePorts.take(),
                    new NodeHome(binary, home, rpcPort),
                    new NodeRpc(rpcPort, CHAIN_ID),
                    directory.resolve("n" + i + ".log")));
        }
        for (int i = 0; i <= VALIDATORS; i++) {
            configure(i);
        }
        for (int i = 1; i < VALIDATORS; i++) {
            network.proxy(name(i), nodes.get(i).p2pPort(), InetAddress.getByName(BOUND));
        }
    }

    private static String must(List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("rk-node", "");
        try (ChildProcess process = ChildProcess.start("node", command, output)) {
            if (process.awaitExit(COMMAND) != 0) {
                throw new IllegalStateException(command + " failed:\n" + process.logTail(20));
            }
            return Files.readString(output).strip();
        } finally {
            Files.delete(output);
        }
    }

    private static void editGenesis(Path file) throws IOException {
        ObjectMapper json = new ObjectMapper();
        ObjectNode genesis = (ObjectNode) json.readTree(file.toFile());
        Files.writeString(file, genesis.put("chain_id", CHAIN_ID).toPrettyString());
    }

    private void configure(int number) throws IOException {
        Node node = nodes.get(number);
        // The old node and the new one have one key, and are not to know each other.
        String peers = IntStream.range(number == NEW ? 1 : 0, VALIDATORS)
                .filter(other -> other != number)
                .mapToObj(nodes::get)
                .map(other -> other.id() + "@" + (number == NEW ? "127.0.0.1" : BOUND) + ":" + other.p2pPort())
                .collect(Collectors.joining(","));
        boolean asksSigner = number == OLD || number == NEW;
        node.home()
                .configure(Map.ofEntries(
                        Map.entry("proxy_app", "\"kvstore\""),
                        Map.entry(
                                "priv_validator_laddr",
                                asksSigner ? "\"unix://" + node.home().socket() + "\"" : "\"\""),
                        Map.entry(
                                "rpc.laddr", "\"tcp://127.0.0.1:" + node.home().rpcPort() + "\""),
                        Map.entry("p2p.laddr", "\"tcp://" + BOUND + ":" + node.p2pPort() + "\""),
                        Map.entry("p2p.persistent_peers", "\"" + peers + "\""),
                        Map.entry("p2p.persistent_peers_max_dial_period", "\"1s\""),
                        Map.entry("p2p.pex", "false"),
                        Map.entry("p2p.addr_book_strict", "false"),
                        Map.entry("p2p.allow_duplicate_ip", "true"),
                        Map.entry("consensus.timeout_commit", "\"1s\"")));
    }

    private static String name(int number) {
        return "n" + number;
    }

    static String chainId() {
        return CHAIN_ID;
    }

    NodeHome home(int number) {
        return nodes.get(number).home();
    }

    /** Starts nodes and waits until each has this block. One that found no signer in time ends, and is started again. */
    void start(long height, int... numbers) throws IOException {
        for (int number : numbers) {
            start(number);
        }
        Awaitility.await("block " + height).atMost(FIRST_BLOCK).until(() -> {
            boolean all = true;
            for (int number : numbers) {
                if (!running[number].isAlive()) {
                    start(number);
                }
                all &= height(number) >= height;
            }
            return all;
        });
    }

    private synchronized void start(int number) throws IOException {
        if (ended) {
            throw new IllegalStateException("the chain has ended");
        }
        Node node = nodes.get(number);
        running[number] = node.home().start(node.log());
    }

    void kill(int number) throws InterruptedException {
        running[number].kill9();
    }

    /** The newest block of a node; 0 if it does not answer. */
    long height(int number) throws InterruptedException {
        return nodes.get(number).rpc().height();
    }

    void awaitHeight(int number, long height) {
        Awaitility.await("block " + height + " of node " + number)
                .atMost(FIRST_BLOCK)
                .until(() -> height(number) >= height);
    }

    /** Whether a validator with a key file has signed this precommit, or one above it. */
    boolean hasPrecommitted(int number, long height) throws IOException {
        try {
            JsonNode state =
                    new ObjectMapper().readTree(home(number).stateFile().toFile());
            long at = state.path("height").asLong();
            return at > height || at == height && state.path("step").asInt() == 3;
        } catch (JacksonException halfWritten) {
            return false;
        }
    }

    /** Ends the new node's connections to all others, until {@link #joinNew}. */
    void cutNewOff() throws IOException {
        for (int i = 1; i < VALIDATORS; i++) {
            network.leave(name(i), true);
        }
    }

    void joinNew() throws IOException {
        for (int i = 1; i < VALIDATORS; i++) {
            network.comeBack(name(i));
        }
    }

    /** From its next connections on, everything between the new node and the others takes this much longer. */
    void slowNewDown(Duration oneWay) {
        Conditions slow = Conditions.slow(oneWay, Duration.ZERO);
        for (int i = 1; i < VALIDATORS; i++) {
            network.route("new", name(i)).usually(slow);
            network.route(name(i), "new").usually(slow);
        }
    }

    /** Ends every node. None is started after that. */
    synchronized void endAll() {
        ended = true;
        for (ChildProcess process : running) {
            if (process != null) {
                process.terminate();
            }
        }
        for (ChildProcess process : running) {
            if (process != null) {
                process.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        endAll();
        network.close();
    }
}
