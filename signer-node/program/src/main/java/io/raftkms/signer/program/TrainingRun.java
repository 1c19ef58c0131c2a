package io.raftkms.signer.program;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.simulator.BenchReport;
import io.raftkms.signer.simulator.FirstSignature;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.OneNodeLoad;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A training run for the JVM, not for operators: starts three members and a relay in this process, lets them sign
 * for a simulated validator node, and moves leadership. The JVM thus loads the classes that a member, a
 * relay and the commands need, and the launcher puts these classes into an archive.
 */
@NullMarked
public final class TrainingRun {
    private static final String CHAIN = "cosmoshub-4";
    private static final String RELAY = "training";
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final long HEIGHTS = 3;
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Duration TRANSFER = Duration.ofSeconds(15);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Environment environment = Environment.ofProcess();
    private final StringWriter relaySaid = new StringWriter();
    private final Path home;

    private TrainingRun(Path home) {
        this.home = home;
    }

    /**
     * Does the training run and ends the process.
     *
     * @param arguments a directory for the home, which must not exist yet; the caller removes it
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        new TrainingRun(Path.of(arguments[0]).toAbsolutePath()).run();
        // StartCommand's hooks stop the members.
        System.exit(0);
    }

    private void run() throws IOException, InterruptedException {
        ProcessCommandLine.run("version");
        ProcessCommandLine.run("--help");
        ProcessCommandLine.run("relay", "--help");
        String member = startMembers();

        NodeSettings node =
                NodeSettings.defaults("training", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CHAIN);
        FirstSignature first = new FirstSignature(_ -> {});
        try (SimulatedValidator validator =
                new SimulatedValidator(node, first, environment.random(), environment.clock())) {
            InetSocketAddress address = (InetSocketAddress) validator.listen(Duration.ZERO);
            startRelay(member, address.getPort());
            validator.refreshPublicKey();
            if (validator.publicKey() == null) {
                throw new IOException("the relay did not answer the node: " + relaySaid);
            }
            new OneNodeLoad(validator, first, new BenchReport.Asked(CHAIN, 1, HEIGHTS, 0, 0), environment.clock())
                    .run(_ -> {});
            // Otherwise a new leader would load these classes from the jars while votes wait.
            // On a slow disk no member may take over, and the archive is still useful.
            Poller.SYSTEM.start(TRANSFER, RETRY).until(() -> execute("cluster", "transfer", "-c", member) == 0);
            // With the steps that a command takes under sudo. The verdict does not matter.
            ProcessCommandLine.run("status", "-c", member);
            ProcessCommandLine.run("status", "--json", "-c", member);
            ProcessCommandLine.run("status", "-c", home.resolve("relay").toString());
        }
    }

    /** Returns the first member's configuration file. */
    private String startMembers() throws IOException {
        Iterator<Integer> ports = FreePorts.take(3 * MEMBERS.size()).iterator();
        List<String> init = new ArrayList<>(List.of("cluster", "init", "--out", home.toString()));
        for (String name : MEMBERS) {
            init.add("--member=" + name + "=127.0.0.1:" + ports.next() + "," + ports.next() + ",http=" + ports.next());
        }
        command(init.toArray(String[]::new));
        List<Path> files = MEMBERS.stream()
                .map(name -> home.resolve(name).resolve(HomeLayout.CONFIGURATION))
                .toList();
        for (Path file : files) {
            // The host may be slow, busy or short of temporary space.
            Files.writeString(
                    file,
                    Files.readString(file).replace("profile = \"lan\"", "profile = \"continent\"")
                            + "\n[disk]\nfloor_free_mb = 0\n");
            StringWriter said = new StringWriter();
            Thread member = DaemonThreads.start("member", () -> execute(said, "start", "-c", file.toString()));
            // One at a time, because a start sets up the process's logging and its filter for deserialization.
            Path socket = file.resolveSibling("data/admin.sock");
            Poller.SYSTEM.start(LIMIT).until(() -> Files.exists(socket) || !member.isAlive());
            if (!Files.exists(socket)) {
                throw new IOException("the member of " + file + " did not start: " + said);
            }
        }
        return files.getFirst().toString();
    }

    private void startRelay(String member, int validator) throws IOException {
        Path relay = home.resolve("relay");
        String key = home.resolve("consensus.key").toString();
        command("softsign", "keygen", key);
        String invitation = repeat("cluster", "relay", "invite", RELAY, "-c", member);
        String created = command(printed("relay init ", invitation, "--out", relay.toString()));
        repeat(printed("cluster relay admit ", created, "-c", member));
        int http = FreePorts.take(1).getFirst();
        // The relay's own port is no node, but a failed read loads the RPC client too.
        repeat(
                "chain",
                "add",
                CHAIN,
                "--key",
                key,
                "--relay",
                RELAY + ":" + validator + ",rpc=" + http,
                "--yes",
                "-c",
                member);
        repeat("state", "init", "--chain-id", CHAIN, "--new-chain", "-c", member);
        Path configuration = relay.resolve("relay.toml");
        String text = Files.readString(configuration, StandardCharsets.UTF_8)
                .replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:" + http + "\"\n");
        Files.writeString(configuration, text, StandardCharsets.UTF_8);
        DaemonThreads.start("relay", () -> execute(relaySaid, "relay", "-c", configuration.toString()));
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
    private String repeat(String... arguments) throws IOException {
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

    private int execute(String... arguments) {
        return execute(new StringWriter(), arguments);
    }

    private int execute(StringWriter said, String... arguments) {
        return Program.commandLine(environment, arguments)
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute(arguments);
    }
}
