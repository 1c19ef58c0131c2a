package io.raftkms.signer.program;

import com.google.protobuf.ByteString;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.simulator.ChainDriver;
import io.raftkms.signer.simulator.ChainReport;
import io.raftkms.signer.simulator.SimulatedRpc;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;

/**
 * A training run for the JVM, not for operators. One member, the relay and {@code status} each run in a JVM that records
 * its classes and method profiles (JEP 515). The member first follows and then leads, while simulated chains with RPC sign.
 * The other members and the nodes run in this process, so that their code is in no recording.
 */
@NullMarked
public final class ProfileRun {
    private static final int CHAINS = 4;

    /** In each of the member's roles. Each turn restores the role, because a busy host can cause an election. */
    private static final int TURNS = 5;

    /** In each turn. A method that runs once for each vote then reaches the optimizing compiler in either role. */
    private static final long HEIGHTS = 30;

    /** Slow enough that votes rarely wait for each other, and that the leader reads every commit. */
    private static final ChainDriver.Pace PACE = ChainDriver.Pace.perSecond(15);

    private static final ByteString EXTENSION = ByteString.copyFrom(new byte[256]);

    private final Path directory;
    private final TrainingCluster cluster;
    private final List<ChainDriver> chains = new ArrayList<>();

    private ProfileRun(Path directory) throws IOException {
        this.directory = directory;
        this.cluster = new TrainingCluster(directory.resolve("home"));
    }

    /**
     * Does the training run and ends the process. If the run fails, the caller must kill the process group.
     *
     * @param arguments an empty directory, which gets the recordings {@code member}, {@code relay} and {@code status}
     */
    public static void main(String[] arguments) {
        // The JDK's HTTP server writes head and body separately, so Nagle's algorithm would delay every answer.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        TrainingCluster.runOrHalt(() -> new ProfileRun(Path.of(arguments[0]).toAbsolutePath()).run());
        Runtime.getRuntime().halt(0);
    }

    private void run() throws IOException, InterruptedException, ExecutionException {
        Process member = record("member", "start", "-c", cluster.first());
        cluster.startHere("b");
        cluster.startHere("c");
        cluster.awaitStart("a", member::isAlive);
        cluster.addRelay();
        Process relay = record("relay", "relay", "-c", cluster.relay().toString());
        for (int index = 0; index < CHAINS; index++) {
            addChain("training-" + index, index % 2 == 0);
        }

        for (int turn = 0; turn < 2 * TURNS; turn++) {
            transferTo(turn < TURNS ? "b" : "a");
            sign(1 + turn * HEIGHTS);
        }
        record("status", "status", "-c", cluster.first()).waitFor();

        // A JVM writes its recording when it exits.
        relay.destroy();
        member.destroy();
        relay.waitFor();
        member.waitFor();
    }

    private Process record(String name, String... arguments) throws IOException {
        List<String> options = List.of("-XX:AOTMode=record", "-XX:AOTConfiguration=" + directory.resolve(name));
        return new ProcessBuilder(OwnProgram.command(options, arguments))
                .inheritIO()
                .start();
    }

    private void transferTo(String name) throws IOException {
        cluster.repeat("cluster", "transfer", "--to", name, "-c", cluster.first());
    }

    private void addChain(String chainId, boolean extensions) throws IOException, InterruptedException {
        SimulatedRpc rpc = new SimulatedRpc(chainId);
        SimulatedValidator node = cluster.addChain(chainId, extensions, rpc.port(), rpc);
        TrainingCluster.awaitSigner(node);
        chains.add(new ChainDriver(node, PACE, extensions ? EXTENSION : ByteString.EMPTY, Clock.systemUTC()));
    }

    /** Profiles of a cluster that refuses its votes would make Java optimize the wrong code. */
    private void sign(long firstHeight) throws IOException, InterruptedException, ExecutionException {
        List<Callable<ChainReport>> runs = chains.stream()
                .<Callable<ChainReport>>map(chain -> () -> chain.run(firstHeight, HEIGHTS, _ -> {}))
                .toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<ChainReport> run : threads.invokeAll(runs)) {
                ChainReport report = run.get();
                if (report.lost().size() > report.signed() / 10) {
                    throw new IOException(report.lost().size() + " requests were not signed, such as "
                            + report.lost().getLast());
                }
            }
        }
    }
}
