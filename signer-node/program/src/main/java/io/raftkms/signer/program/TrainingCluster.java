package io.raftkms.signer.program;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The homes of three members and a relay, for a training run. Every key in them is created for the run. */
@NullMarked
final class TrainingCluster {
    static final List<String> MEMBERS = List.of("a", "b", "c");

    private static final String RELAY = "training";
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Environment environment = Environment.ofProcess();
    private final Path home;

    /** The steps of a training run. */
    interface Steps {
        void run() throws IOException, InterruptedException, ExecutionException;
    }

    /** Halts the process if the steps fail, because the hooks of the members in this process would exit with 0. */
    static void runOrHalt(Steps steps) {
        boolean done = false;
        try {
            steps.run();
            done = true;
        } catch (IOException | InterruptedException | ExecutionException | RuntimeException e) {
            System.err.println("the training run failed: " + e);
        } finally {
            if (!done) {
                Runtime.getRuntime().halt(1);
            }
        }
    }

    /** @param home must not exist yet */
    TrainingCluster(Path home) throws IOException {
        this.home = home;
        Iterator<Integer> ports = FreePorts.take(3 * MEMBERS.size()).iterator();
        List<String> init = new ArrayList<>(List.of("cluster", "init", "--out", home.toString()));
        for (String name : MEMBERS) {
            init.add("--member=" + name + "=127.0.0.1:" + ports.next() + "," + ports.next() + ",http=" + ports.next());
        }
        command(init.toArray(String[]::new));
        for (String name : MEMBERS) {
            // The host may be slow, busy or short of temporary space.
            Files.writeString(
                    member(name),
                    Files.readString(member(name)).replace("profile = \"lan\"", "profile = \"continent\"")
                            + "\n[disk]\nfloor_free_mb = 0\n");
        }
    }

    /** A member's configuration file. */
    Path member(String name) {
        return home.resolve(name).resolve(HomeLayout.CONFIGURATION);
    }

    /** The configuration file of the member that takes the commands. */
    String first() {
        return member(MEMBERS.getFirst()).toString();
    }

    /** The relay's configuration file. */
    Path relay() {
        return home.resolve("relay/relay.toml");
    }

    /**
     * Starts a member in this process, and waits for it: a start sets up the process's logging and its filter for
     * deserialization, so two starts must not overlap.
     */
    void startHere(String name) throws IOException {
        Thread member = runHere("start", "-c", member(name).toString());
        awaitStart(name, member::isAlive);
    }

    /** Runs a member or relay in this process. Its errors go to standard error. */
    Thread runHere(String... arguments) {
        return DaemonThreads.start(
                arguments[0], () -> Program.commandLine(environment, arguments).execute(arguments));
    }

    void awaitStart(String name, BooleanSupplier isAlive) throws IOException {
        Path socket = member(name).resolveSibling("data/admin.sock");
        Poller.SYSTEM.start(LIMIT).until(() -> Files.exists(socket) || !isAlive.getAsBoolean());
        if (!Files.exists(socket)) {
            throw new IOException("member " + name + " did not start");
        }
    }

    /** Creates and admits the relay, and returns its HTTP port. */
    int addRelay() throws IOException {
        String invitation = repeat("cluster", "relay", "invite", RELAY, "-c", first());
        String created = command(printed(
                "relay init ", invitation, "--out", home.resolve("relay").toString()));
        repeat(printed("cluster relay admit ", created, "-c", first()));
        int http = FreePorts.take(1).getFirst();
        Files.writeString(
                relay(),
                Files.readString(relay()).replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:" + http + "\"\n"));
        return http;
    }

    /** Adds a chain with a new key, and returns its node, which listens for the relay. */
    SimulatedValidator addChain(String chainId, boolean extensions, int rpcPort, Observer observer) throws IOException {
        NodeSettings settings = NodeSettings.defaults(
                        "training", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), chainId)
                .withExtensions(extensions);
        SimulatedValidator node = new SimulatedValidator(settings, observer, environment.random(), environment.clock());
        int port = ((InetSocketAddress) node.listen(Duration.ZERO)).getPort();
        String key = home.resolve(chainId + ".key").toString();
        command("softsign", "keygen", key);
        String link = RELAY + ":" + port + ",rpc=" + rpcPort;
        repeat("chain", "add", chainId, "--key", key, "--relay", link, "--yes", "-c", first());
        repeat("state", "init", "--chain-id", chainId, "--new-chain", "-c", first());
        return node;
    }

    static void awaitSigner(SimulatedValidator node) throws IOException, InterruptedException {
        node.refreshPublicKey();
        if (node.publicKey() == null) {
            throw new IOException("the relay did not answer the node of " + node.chainId());
        }
    }

    /** The command that an earlier one has printed, with one more option. */
    private static String[] printed(String beginning, String output, String option, String value) throws IOException {
        Matcher line = Pattern.compile("raftkms (" + beginning + RELAY + "( --\\S+ \\S+)+)")
                .matcher(output);
        if (!line.find()) {
            throw new IOException("no command " + beginning + "in: " + output);
        }
        return Stream.concat(Stream.of(line.group(1).split(" ")), Stream.of(option, value))
                .toArray(String[]::new);
    }

    /** Repeats a command until the cluster can carry it out. */
    String repeat(String... arguments) throws IOException {
        Poller.Wait wait = Poller.SYSTEM.start(LIMIT, RETRY);
        while (true) {
            try {
                return command(arguments);
            } catch (IOException failed) {
                if (!wait.again()) {
                    throw failed;
                }
            }
        }
    }

    private String command(String... arguments) throws IOException {
        StringWriter said = new StringWriter();
        if (execute(said, arguments) != 0) {
            throw new IOException(String.join(" ", arguments) + ": " + said);
        }
        return said.toString();
    }

    int execute(String... arguments) {
        return execute(new StringWriter(), arguments);
    }

    private int execute(StringWriter said, String... arguments) {
        return Program.commandLine(environment, arguments)
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute(arguments);
    }
}
