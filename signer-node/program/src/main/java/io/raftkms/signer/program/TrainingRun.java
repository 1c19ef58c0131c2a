package io.raftkms.signer.program;

import com.google.protobuf.ByteString;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.simulator.ChainDriver;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * A training run for the JVM, not for operators: starts three members and a relay in this process, lets them sign
 * for a simulated validator node, and moves leadership. The JVM thus loads the classes that a member, a
 * relay and the commands need, and the launcher puts these classes into an archive.
 */
@NullMarked
public final class TrainingRun {
    private static final long HEIGHTS = 3;
    private static final Duration TRANSFER = Duration.ofSeconds(15);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private TrainingRun() {}

    /**
     * Does the training run and ends the process.
     *
     * @param arguments a directory for the home, which must not exist yet; the caller removes it
     */
    public static void main(String[] arguments) {
        ProcessCommandLine.run("version");
        ProcessCommandLine.run("--help");
        ProcessCommandLine.run("relay", "--help");
        TrainingCluster.runOrHalt(
                () -> run(new TrainingCluster(Path.of(arguments[0]).toAbsolutePath())));
        // StartCommand's hooks stop the members.
        System.exit(0);
    }

    private static void run(TrainingCluster cluster) throws IOException, InterruptedException {
        for (String name : TrainingCluster.MEMBERS) {
            cluster.startHere(name);
        }
        String member = cluster.first();
        // The relay's own port is no node, but a failed read loads the RPC client too.
        try (SimulatedValidator node = cluster.addChain("cosmoshub-4", true, cluster.addRelay(), Observer.none())) {
            cluster.runHere("relay", "-c", cluster.relay().toString());
            TrainingCluster.awaitSigner(node);
            new ChainDriver(node, ChainDriver.Pace.backToBack(), ByteString.EMPTY, Clock.systemUTC())
                    .run(1, HEIGHTS, _ -> {});
            // Otherwise a new leader would load these classes from the jars while votes wait.
            // On a slow disk no member may take over, and the archive is still useful.
            Poller.SYSTEM.start(TRANSFER, RETRY).until(() -> cluster.execute("cluster", "transfer", "-c", member) == 0);
            // With the steps that a command takes under sudo. The verdict does not matter.
            ProcessCommandLine.run("status", "-c", member);
            ProcessCommandLine.run("status", "--json", "-c", member);
            ProcessCommandLine.run("status", "-c", cluster.relay().toString());
        }
    }
}
