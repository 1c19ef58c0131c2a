package io.raftkms.chaos.containers;

import io.raftkms.chaos.judge.Observer.ObserverFile;
import io.raftkms.chaos.validators.Driver;
import io.raftkms.chaos.validators.Driver.Heights;
import io.raftkms.chaos.validators.Driver.HonestDriver;
import io.raftkms.chaos.validators.HostileDriver;
import io.raftkms.chaos.validators.ValidatorNode;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The validator nodes of one scenario and their observer: an honest node for each chain, and a hostile one if wanted.
 */
final class Nodes implements AutoCloseable {
    static final String HONEST = "honest-0";
    static final String HOSTILE = "hostile-0";

    private static final long END_MILLIS = 10_000;

    private final ContainerCluster cluster;
    private final List<Heights> heights;
    private final Random random;
    private final ObserverFile observer;
    private final List<Running> running = new ArrayList<>();
    private final List<String> faultsOfThoseGone = new ArrayList<>();
    private long signedByThoseGone;

    private record Running(Driver driver, NodeObserver nodeObserver) {}

    /**
     * @param heights the present height of each chain
     * @param observations file for what is observed
     */
    Nodes(ContainerCluster cluster, List<Heights> heights, Random random, Path observations) throws IOException {
        this.cluster = cluster;
        this.heights = heights;
        this.random = random;
        observer = new ObserverFile(observations, Clock.systemUTC());
    }

    /** Starts all nodes: they listen, and begin to ask for signatures. */
    void start(int rate, boolean hostile) throws IOException {
        for (int chain = 0; chain < heights.size(); chain++) {
            running.add(honest(chain, rate));
        }
        if (hostile) {
            int number = heights.size();
            NodeObserver nodeObserver = new NodeObserver(observer);
            String chainId = cluster.layout().chain(0);
            ValidatorNode node = node(HOSTILE, number, chainId, HostileDriver.PATIENT, nodeObserver);
            running.add(new Running(
                    new HostileDriver(node, chainId, rate, heights.get(0), observer::nowNanos, random), nodeObserver));
        }
        running.forEach(one -> one.driver().start());
    }

    private Running honest(int chain, int rate) throws IOException {
        NodeObserver nodeObserver = new NodeObserver(observer);
        String chainId = cluster.layout().chain(chain);
        ValidatorNode node = node("honest-" + chain, chain, chainId, NodeTimings.defaults(), nodeObserver);
        return new Running(
                new HonestDriver(node, chainId, rate, heights.get(chain), true, 0, observer::nowNanos), nodeObserver);
    }

    private ValidatorNode node(String name, int number, String chainId, NodeTimings timings, NodeObserver nodeObserver)
            throws IOException {
        // Both accept loops are tested: members at several sites meet the old one.
        LoopKind loop = cluster.layout().proxied() ? LoopKind.OLD : LoopKind.NEW;
        return new ValidatorNode(name, listen(number), chainId, loop, timings, nodeObserver);
    }

    /** The address where a node listens. Members dial it, unless a proxy is between them. */
    InetSocketAddress listen(int number) {
        String host =
                cluster.layout().proxied() ? Sites.NODES : cluster.bridge().gateway();
        return new InetSocketAddress(host, cluster.homes().nodePort(number));
    }

    /** Ends the node of the first chain at once, in the middle of its request. */
    void endFirst() throws IOException {
        Running gone = running.remove(0);
        gone.nodeObserver().close();
        signedByThoseGone += gone.driver().tally().signed();
        faultsOfThoseGone.addAll(gone.driver().faults());
        gone.driver().close();
    }

    /** Starts the node of the first chain again, at the present height of the chain. */
    void startFirst(int rate) throws IOException {
        Running first = honest(0, rate);
        running.add(0, first);
        first.driver().start();
    }

    long nowNanos() {
        return observer.nowNanos();
    }

    /** The number of signatures that honest nodes received. */
    long signed() {
        return signedByThoseGone
                + running.stream()
                        .map(Running::driver)
                        .filter(HonestDriver.class::isInstance)
                        .mapToLong(driver -> driver.tally().signed())
                        .sum();
    }

    /** Events that must never happen, as the nodes reported them. */
    List<String> faults() {
        List<String> faults = new ArrayList<>(faultsOfThoseGone);
        running.forEach(one -> faults.addAll(one.driver().faults()));
        return faults;
    }

    /**
     * Lets every node finish its request, all at the same time: one after the other, a hundred take most of a minute.
     */
    void stop() throws InterruptedException {
        ExecutorService each = Executors.newFixedThreadPool(running.size());
        try {
            running.forEach(one -> each.execute(() -> stop(one.driver())));
            each.shutdown();
            if (!each.awaitTermination(2 * END_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("nodes did not stop");
            }
        } finally {
            each.shutdownNow();
        }
    }

    private static void stop(Driver driver) {
        try {
            driver.stop(END_MILLIS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        for (Running one : running) {
            one.nodeObserver().close();
            one.driver().close();
        }
        observer.close();
    }
}
