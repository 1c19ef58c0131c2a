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

/**
 * A training run for the JVM, not for operators: makes the home of a single member, starts the member, lets it sign for
 * a simulated validator node, and stops it. If the JVM runs with {@code -XX:ArchiveClassesAtExit}, it leaves an archive
 * of all classes that a member and its commands load. With this archive they start in half the time.
 */
public final class TrainingRun {
    private static final String CHAIN = "cosmoshub-4";
    private static final long HEIGHTS = 3;
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Environment environment = Environment.ofProcess();
    private final Path home;

    private TrainingRun(Path home) {
        this.home = home;
    }

    /**
     * Does the training run and ends the process, since the archive is written when the process ends.
     *
     * @param arguments a directory for the home, which must not exist yet; the caller removes it
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        LogSetup.silence();
        new TrainingRun(Path.of(arguments[0]).toAbsolutePath()).run();
        // StartCommand's hook stops the member.
        System.exit(0);
    }

    private void run() throws IOException, InterruptedException {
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
            takeFreePorts(configuration, address.getPort());
            DaemonThreads.start("member", () -> execute("start", "-c", configuration.toString()));
            enrol(configuration);
            validator.refreshPublicKey();
            new OneNodeLoad(validator, first, new BenchReport.Asked(CHAIN, 1, HEIGHTS, 0, 0), environment.clock())
                    .run(height -> {});
            // With the steps that a command takes under sudo. The verdict does not matter.
            String[] status = {"status", "-c", configuration.toString()};
            ProcessCommandLine.of(status).execute(status);
        }
    }

    private static void takeFreePorts(Path configuration, int validator) throws IOException {
        List<Integer> ports = FreePorts.take(3);
        String text = Files.readString(configuration, StandardCharsets.UTF_8)
                .replace("26670", ports.get(0).toString())
                .replace("26671", ports.get(1).toString())
                .replace("26680", ports.get(2).toString())
                .replace("26658", String.valueOf(validator))
                .replace("[cluster]\n", "[cluster]\nwarm_up = false\n");
        Files.writeString(configuration, text, StandardCharsets.UTF_8);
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

    private void command(String... arguments) throws IOException {
        StringWriter said = new StringWriter();
        if (execute(said, arguments) != 0) {
            throw new IOException(String.join(" ", arguments) + ": " + said);
        }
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
