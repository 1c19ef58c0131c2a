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
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A training run for the JVM, not for operators: makes the home of a single member, starts the member and a relay, lets
 * them sign for a simulated validator node, and stops them. The JVM thus loads the classes that a member, a
 * relay and the commands need, and the launcher puts these classes into an archive.
 */
public final class TrainingRun {
    private static final String CHAIN = "cosmoshub-4";
    private static final String RELAY = "training";
    private static final long HEIGHTS = 3;
    private static final Duration LIMIT = Duration.ofSeconds(120);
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
        // StartCommand's hook stops the member.
        System.exit(0);
    }

    private void run() throws IOException, InterruptedException {
        ProcessCommandLine.run("version");
        ProcessCommandLine.run("--help");
        ProcessCommandLine.run("relay", "--help");
        command("init", home.toString());
        command(
                "softsign",
                "keygen",
                home.resolve("secrets/" + CHAIN + "-consensus.key").toString());
        NodeSettings node =
                NodeSettings.defaults("training", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CHAIN);
        FirstSignature first = new FirstSignature(observation -> {});
        try (SimulatedValidator validator =
                new SimulatedValidator(node, first, environment.random(), environment.clock())) {
            InetSocketAddress address = (InetSocketAddress) validator.listen(Duration.ZERO);
            Path configuration = home.resolve(HomeLayout.CONFIGURATION);
            List<Integer> ports = FreePorts.take(5);
            // The member's own link leads nowhere, so that the relay gets the node.
            configure(configuration, ports);
            DaemonThreads.start("member", () -> execute("start", "-c", configuration.toString()));
            enrol(configuration);
            startRelay(configuration.toString(), address.getPort(), ports.get(4));
            validator.refreshPublicKey();
            if (validator.publicKey() == null) {
                throw new IOException("the relay did not answer the node: " + relaySaid);
            }
            new OneNodeLoad(validator, first, new BenchReport.Asked(CHAIN, 1, HEIGHTS, 0, 0), environment.clock())
                    .run(height -> {});
            // With the steps that a command takes under sudo. The verdict does not matter.
            ProcessCommandLine.run("status", "-c", configuration.toString());
            ProcessCommandLine.run("status", "--json", "-c", configuration.toString());
            ProcessCommandLine.run("status", "-c", home.resolve("relay").toString());
        }
    }

    private static void configure(Path configuration, List<Integer> ports) throws IOException {
        String text = Files.readString(configuration, StandardCharsets.UTF_8)
                .replace("26670", ports.get(0).toString())
                .replace("26671", ports.get(1).toString())
                .replace("26680", ports.get(2).toString())
                .replace("26658", ports.get(3).toString())
                .replace("[cluster]\n", "[cluster]\nwarm_up = false\n");
        Files.writeString(configuration, text, StandardCharsets.UTF_8);
    }

    /** The relay also loads the classes with which members call each other. */
    private void startRelay(String member, int validator, int http) throws IOException {
        Path relay = home.resolve("relay");
        String invitation = command("cluster", "relay", "invite", RELAY, "-c", member);
        String created = printed("relay init ", invitation, "--out", relay.toString());
        printed("cluster relay admit ", created, "-c", member);
        command("chain", "adopt", "--yes", "-c", member);
        command(
                "chain",
                "set",
                CHAIN,
                "--no-validator",
                "--no-relay-rpc",
                "--relay",
                RELAY + ":" + validator,
                "--yes",
                "-c",
                member);
        Path configuration = relay.resolve("relay.toml");
        String text = Files.readString(configuration, StandardCharsets.UTF_8)
                .replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:" + http + "\"\n");
        Files.writeString(configuration, text, StandardCharsets.UTF_8);
        DaemonThreads.start("relay", () -> execute(relaySaid, "relay", "-c", configuration.toString()));
    }

    /** Runs the command that an earlier one has printed, with one more option. */
    private String printed(String beginning, String output, String option, String value) throws IOException {
        Matcher line = Pattern.compile("raftkms (" + beginning + RELAY + "( --\\S+ \\S+)+)")
                .matcher(output);
        if (!line.find()) {
            throw new IOException("no command " + beginning + "in: " + output);
        }
        return command(Stream.concat(Stream.of(line.group(1).split(" ")), Stream.of(option, value))
                .toArray(String[]::new));
    }

    /** Repeats the enrolment until the member has started and leads. */
    private void enrol(Path configuration) throws IOException {
        Poller.Wait wait = Poller.SYSTEM.start(LIMIT, RETRY);
        String[] enrolment = {"state", "init", "-c", configuration.toString(), "--chain-id", CHAIN, "--new-chain"};
        StringWriter said = new StringWriter();
        while (wait.again()) {
            said = new StringWriter();
            if (execute(said, enrolment) == 0) {
                return;
            }
        }
        throw new IOException("the member did not become the leader within " + LIMIT.toSeconds() + " s: " + said);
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
