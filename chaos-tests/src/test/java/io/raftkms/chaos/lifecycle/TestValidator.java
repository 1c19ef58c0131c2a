package io.raftkms.chaos.lifecycle;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.judge.Observer;
import io.raftkms.chaos.validators.ValidatorNode;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A validator in a directory of its own: its chain and key, the address where its node listens, and the members that
 * sign for it. As an instance field of a test class it is made for each case, as a static field once for all of them.
 * At its end, its processes and files are removed. After a failed case it prints the members' last output and keeps the
 * files.
 */
final class TestValidator implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    /** Time limit for everything that takes seconds. */
    static final Duration LIMIT = Duration.ofSeconds(120);

    private static final Observer NOBODY = new Observer() {
        @Override
        public void observe(Observation seen) {}

        @Override
        public long nowNanos() {
            return System.nanoTime();
        }
    };

    private final Program program;
    private final String chainId;
    private final List<ProcessCluster> clusters = new ArrayList<>();
    private boolean ofTheClass;
    private boolean failed;
    private boolean kept;
    private int places;
    private ProcessCluster shared;
    private Path directory;
    private ConsensusKey key;
    private int port;

    TestValidator(String chainId) {
        this(chainId, Program.find());
    }

    TestValidator(String chainId, Program program) {
        this.program = program;
        this.chainId = chainId;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        ofTheClass = true;
        begin();
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        if (!ofTheClass) {
            begin();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException, InterruptedException {
        noteHowItEnded(context);
        if (!ofTheClass) {
            end();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException, InterruptedException {
        if (ofTheClass) {
            noteHowItEnded(context);
            end();
        }
    }

    private void begin() throws IOException {
        directory = Workplace.create();
        key = ConsensusKey.generate(directory.resolve("key.json"));
        port = FreePorts.take();
    }

    private void noteHowItEnded(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            failed = true;
            kept = true;
            System.out.println("==== " + context.getDisplayName());
            String again = "RAFTKMS_LIFECYCLE_ONLY='"
                    + context.getRequiredTestClass().getSimpleName()
                    + context.getTestMethod()
                            .map(method -> "#" + method.getName() + "*")
                            .orElse("") + "' chaos-tests/suites/lifecycle";
            for (ProcessCluster cluster : clusters) {
                cluster.leaveTraces(again);
                cluster.dump(System.out);
            }
        }
    }

    private void end() throws IOException, InterruptedException {
        kill();
        if (kept) {
            System.out.println("kept: " + directory);
            kept = false;
        } else {
            Workplace.remove(directory);
        }
    }

    private void kill() throws InterruptedException {
        for (ProcessCluster cluster : clusters) {
            cluster.kill();
        }
        clusters.clear();
    }

    Program program() {
        return program;
    }

    String chainId() {
        return chainId;
    }

    Path directory() {
        return directory;
    }

    ConsensusKey key() {
        return key;
    }

    /** The node's address: members dial it, and a bench listens on it. */
    String address() {
        return "tcp://127.0.0.1:" + port;
    }

    /** Three members that are not started yet. */
    ProcessCluster cluster() throws IOException, InterruptedException {
        return cluster(program);
    }

    /** Three members of another build, which also makes their homes. */
    ProcessCluster cluster(Program build) throws IOException, InterruptedException {
        return cluster(build, List.of(address()));
    }

    /** Three members with links to several nodes of the one key. */
    ProcessCluster cluster(Program build, List<String> nodes) throws IOException, InterruptedException {
        return cluster(build, nodes, ProcessCluster.Place.onLoopback());
    }

    ProcessCluster cluster(Program build, List<String> nodes, List<ProcessCluster.Place> members)
            throws IOException, InterruptedException {
        ProcessCluster cluster = ProcessCluster.create(build, place(), chainId, nodes, key.file(), members);
        clusters.add(cluster);
        return cluster;
    }

    /** Three running members, with the key enrolled on a new chain. */
    ProcessCluster running() throws IOException, InterruptedException {
        return running(cluster());
    }

    /** As {@link #running()}, but each member has a share, and any two sign. */
    ProcessCluster runningWithShares() throws IOException, InterruptedException {
        return running(withShares(program, ProcessCluster.Place.onLoopback()));
    }

    /** Members of a build, with shares of which any two sign. They are not started yet. */
    ProcessCluster withShares(Program build, List<ProcessCluster.Place> members)
            throws IOException, InterruptedException {
        ProcessCluster cluster = ProcessCluster.create(
                build, place(), chainId, List.of(address()), key.file(), members, List.of("--threshold", "2"));
        clusters.add(cluster);
        return cluster;
    }

    private static ProcessCluster running(ProcessCluster cluster) throws IOException {
        cluster.start();
        cluster.enrolNewChain();
        return cluster;
    }

    /** Makes the cluster that cases share. */
    interface Maker {
        ProcessCluster make() throws Exception;
    }

    /**
     * The cluster that the cases of a class share. It is made for the first case, and again after a failed case, in
     * whatever state that left it.
     */
    ProcessCluster shared(Maker maker) throws Exception {
        if (shared == null || failed) {
            kill();
            shared = maker.make();
            failed = false;
        }
        return shared;
    }

    /** An empty cluster, for members whose homes are made in another way. */
    ProcessCluster emptyCluster() throws IOException {
        ProcessCluster cluster = ProcessCluster.of(program, place(), chainId);
        clusters.add(cluster);
        return cluster;
    }

    private Path place() throws IOException {
        return Files.createDirectory(directory.resolve(String.valueOf(++places)));
    }

    /** The validator's node, for single requests. The caller closes it. */
    ValidatorNode node() throws IOException {
        return new ValidatorNode(
                "node",
                new InetSocketAddress("127.0.0.1", port),
                chainId,
                LoopKind.NEW,
                NodeTimings.defaults(),
                NOBODY);
    }

    /** The node asks for every signature of some heights, and ends. */
    Program.Outcome bench(long first, int heights) throws IOException, InterruptedException {
        return program.run(
                LIMIT,
                "bench",
                "--listen",
                address(),
                "--chain-id",
                chainId,
                "--first-height",
                String.valueOf(first),
                "--heights",
                String.valueOf(heights));
    }

    /** The node asks for every signature of some heights, and must get them all. */
    void sign(long first, int heights) throws IOException, InterruptedException {
        Program.Outcome outcome = bench(first, heights);
        if (outcome.exitCode() != 0) {
            throw new IllegalStateException("not all was signed:\n" + outcome.output() + outcome.errors());
        }
    }

    /** Starts a node that asks for this many signatures a second, from height 1 on. */
    Load load(int rate) throws IOException {
        return Load.start(this, rate, 1, false);
    }

    /** Judges observations. The judge knows nothing but the public key. */
    Judgement judge(Path observations) throws IOException, MalformedException {
        return new Checker(Set.of(key.publicKey())).judge(ObservationFiles.read(List.of(observations)));
    }
}
