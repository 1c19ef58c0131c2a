package io.raftkms.chaos.interop;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.interop.Interop.TrialResult;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.Awaitility;

/** A validator that moves to the members and back. Each side continues from a file that the other program wrote. */
final class Handover {
    private static final Duration MINUTE = Duration.ofSeconds(60);
    private static final int BLOCKS = 5;

    private final NodeHome home;
    private final Chain chain;
    private final Path written;
    private final Path exported;
    private final String chainId;
    /** Heights at which the node was stopped. */
    private final Set<Long> stops = new TreeSet<>();

    Handover(NodeHome home, Chain chain, Path directory, String chainId) {
        this.home = home;
        this.chain = chain;
        this.written = directory.resolve("written.json");
        this.exported = directory.resolve("exported.json");
        this.chainId = chainId;
    }

    void startAlone() throws IOException, InterruptedException {
        chain.start();
        chain.awaitHeight(BLOCKS, MINUTE);
    }

    /**
     * Copies the key for the members while the node keeps signing. Operators must never do this, and it must be
     * detected.
     */
    ConsensusKey copyKey() throws IOException {
        Path copy = written.resolveSibling("priv_validator_key.json");
        Files.copy(home.keyFile(), copy);
        return ConsensusKey.read(copy);
    }

    /** The members must refuse the key while the node signs: they watch the chain before they accept it. */
    void refusedWhileTheNodeSigns(ProcessCluster cluster) throws IOException, InterruptedException {
        Path early = written.resolveSibling("early.json");
        Files.copy(home.stateFile(), early);
        String rpc = "http://127.0.0.1:" + home.rpcPort();
        Awaitility.await("the watch").atMost(MINUTE).until(() -> {
            Program.Outcome outcome = cluster.awaitLeader()
                    .attempt(
                            "state",
                            "import",
                            "--chain-id",
                            chainId,
                            "--old-signer-stopped",
                            "--watch-blocks",
                            "5",
                            "--rpc",
                            rpc,
                            early.toString());
            if (outcome.exitCode() == 0) {
                throw new IllegalStateException("the node's signatures were not seen:\n" + outcome.errors());
            }
            return outcome.errors().contains("RK-2509");
        });
    }

    void stopAndTakeKey() throws IOException, InterruptedException {
        stop();
        Files.copy(home.stateFile(), written);
        home.takeKey(written.resolveSibling("taken.json"));
    }

    /**
     * The members continue from the node's state file, and then export one. The chain waits for its sole validator. A node
     * that was stopped in the middle of its proposal votes for nil next, which needs that statement.
     */
    void throughMembers(ProcessCluster cluster, String address) throws IOException, InterruptedException {
        cluster.onLeader(
                "state",
                "import",
                "--chain-id",
                chainId,
                "--old-signer-stopped",
                "--chain-waits",
                "--yes",
                written.toString());
        cluster.awaitReady(MINUTE);
        home.signBy(address);
        goOn();
        stop();
        cluster.onLeader("state", "export", "--chain-id", chainId, "--final", "--yes", "--out", exported.toString());
    }

    /** The node continues from the state file that the members exported. */
    void alone(ConsensusKey key) throws IOException, InterruptedException {
        home.signBy("");
        home.putKey(key.file(), exported);
        goOn();
    }

    TrialResult judge(ConsensusKey key) throws IOException, InterruptedException, MalformedException {
        return chain.audit(
                key.publicKey(),
                chain.height() - 1,
                0,
                height -> stops.stream().anyMatch(stop -> height >= stop && height <= stop + 2));
    }

    private void goOn() throws IOException, InterruptedException {
        chain.start();
        long last = stops.stream().mapToLong(Long::longValue).max().orElse(0);
        chain.awaitHeight(last + BLOCKS, MINUTE);
    }

    private void stop() throws InterruptedException {
        stops.add(chain.height());
        chain.close();
    }
}
