package io.raftkms.signer.lab.demo;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.FsyncProbe;
import io.raftkms.signer.operator.host.MemberProcess;
import io.raftkms.signer.simulator.BenchReport;
import io.raftkms.signer.simulator.FirstSignature;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.Observation;
import io.raftkms.signer.simulator.ObservationCheck;
import io.raftkms.signer.simulator.ObservationFile;
import io.raftkms.signer.simulator.ObservedEvent;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.OneNodeLoad;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A whole demo: starts the cluster, a relay and a validator node, signs heights, kills the leader, and checks the signatures
 * afterwards.
 */
public final class DemoRun {
    private static final String CHAIN = "demo-1";
    /** About the pace of a fast chain, so that sixty heights take a few seconds. */
    private static final double SIGNATURES_PER_SECOND = 20;

    private final Path base;
    private final long heights;
    private final Optional<Integer> threshold;
    private final Function<List<String>, String> raftkms;
    private final Environment environment;
    private final PrintWriter say;

    /**
     * @param base an empty directory
     * @param threshold empty for a whole key
     * @param raftkms runs a raftkms command and returns its output, or throws {@link IllegalStateException}
     */
    public DemoRun(
            Path base,
            long heights,
            Optional<Integer> threshold,
            Function<List<String>, String> raftkms,
            Environment environment,
            PrintWriter say) {
        this.base = base;
        this.heights = heights;
        this.threshold = threshold;
        this.raftkms = raftkms;
        this.environment = environment;
        this.say = say;
    }

    /**
     * Runs the demo on the calling thread.
     *
     * @param progress called with each height that is done
     */
    public DemoReport run(LongConsumer progress) throws IOException, InterruptedException {
        FsyncProbe disk = FsyncProbe.measure(base);
        Path observations = base.resolve("observations.jsonl");
        NodeSettings node =
                NodeSettings.defaults("demo", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CHAIN);
        try (ObservationFile file = new ObservationFile(observations)) {
            FailoverClock failover = new FailoverClock(file, System::nanoTime);
            FirstSignature first = new FirstSignature(failover);
            try (SimulatedValidator validator =
                            new SimulatedValidator(node, first, environment.random(), environment.clock());
                    DemoCluster cluster = cluster()) {
                tell("starting three members");
                cluster.start();
                DemoSetup setup = new DemoSetup(base, cluster, raftkms);
                try (MemberProcess relay = setup.startRelay()) {
                    tell("the relay is admitted, and runs as process " + relay.pid());
                    int port = ((InetSocketAddress) validator.listen(Duration.ZERO)).getPort();
                    String leader =
                            setup.addChain(CHAIN, port, DemoCluster.newKey(base, environment.random()), threshold);
                    tell("member " + leader + " is the leader; the cluster has taken over chain " + CHAIN);
                    validator.refreshPublicKey();
                    CompletableFuture<String> killed = new CompletableFuture<>();
                    BenchReport.Asked asked = new BenchReport.Asked(CHAIN, 1, heights, SIGNATURES_PER_SECOND, 0);
                    BenchReport load = new OneNodeLoad(validator, first, asked, environment.clock()).run(height -> {
                        progress.accept(height);
                        if (height == heights / 2) {
                            // On a thread of its own, while requests go on.
                            new Thread(() -> killLeader(cluster, failover, killed), "kill").start();
                        }
                    });
                    String victim = killed.join();
                    ObservationCheck check = ObservationCheck.of(observations);
                    return new DemoReport(
                            load,
                            victim,
                            BenchReport.millis(failover.gap().orElse(Duration.ZERO)),
                            disk.fileSystem(),
                            BenchReport.millis(disk.median()),
                            check.signatures(),
                            check.violations());
                }
            }
        }
    }

    private DemoCluster cluster() throws IOException {
        List<Integer> ports = FreePorts.take(3 * DemoCluster.NAMES.size());
        List<String> members = new ArrayList<>();
        for (int i = 0; i < DemoCluster.NAMES.size(); i++) {
            members.add(DemoCluster.NAMES.get(i) + "=127.0.0.1:" + ports.get(3 * i) + "," + ports.get(3 * i + 1)
                    + ",http=" + ports.get(3 * i + 2));
        }
        return DemoCluster.create(
                base,
                arguments -> {
                    String unused = raftkms.apply(arguments);
                },
                members,
                List.of(),
                environment.poller());
    }

    private void killLeader(DemoCluster cluster, FailoverClock failover, CompletableFuture<String> killed) {
        try {
            String leader = cluster.killLeader();
            failover.killed();
            tell("killed member " + leader + ", the leader");
            killed.complete(leader);
        } catch (InterruptedException | RuntimeException failed) {
            killed.completeExceptionally(failed);
        }
    }

    private void tell(String line) {
        say.println(line);
        say.flush();
    }

    /** Measures the time from a kill to the end of the next signature; passes every observation on. */
    static final class FailoverClock implements Observer {
        private final Observer next;
        private final LongSupplier nanoTime;
        private Long killedAt;
        private Duration gap;

        FailoverClock(Observer next, LongSupplier nanoTime) {
            this.next = next;
            this.nanoTime = nanoTime;
        }

        /** The leader was killed at this moment. */
        synchronized void killed() {
            killedAt = nanoTime.getAsLong();
        }

        @Override
        public void observe(Observation observation) {
            note(observation);
            next.observe(observation);
        }

        private synchronized void note(Observation observation) {
            boolean signature = observation.event() == ObservedEvent.SIGNATURE;
            if (signature && killedAt != null && gap == null) {
                gap = Duration.ofNanos(nanoTime.getAsLong() - killedAt);
            }
        }

        synchronized Optional<Duration> gap() {
            return Optional.ofNullable(gap);
        }
    }
}
