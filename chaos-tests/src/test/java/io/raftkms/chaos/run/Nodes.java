package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.judge.Observer;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.validators.Driver;
import io.raftkms.chaos.validators.Driver.Heights;
import io.raftkms.chaos.validators.Driver.HonestDriver;
import io.raftkms.chaos.validators.Driver.Tally;
import io.raftkms.chaos.validators.HostileDriver;
import io.raftkms.chaos.validators.PersistentDriver;
import io.raftkms.chaos.validators.ValidatorNode;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The validator nodes of a run, all of one key, with one observer. */
public final class Nodes implements AutoCloseable {
    /** The address where all nodes listen. */
    static final String BOUND = "127.0.2.1";

    private final String chainId;
    private final Plan plan;
    private final Observer observer;
    private final LoopKind first;
    private final boolean persistent;
    private final List<Integer> ports;
    private final Heights heights = new Heights(0);
    private final List<Driver> drivers = new ArrayList<>();

    /**
     * Takes ports, but does not listen yet.
     *
     * @param first accept loop of the first honest node; old and new take turns
     * @param persistent whether the first honest node is a {@link PersistentDriver}
     */
    Nodes(String chainId, Plan plan, Observer observer, LoopKind first, boolean persistent) throws IOException {
        this.chainId = chainId;
        this.plan = plan;
        this.observer = observer;
        this.first = first;
        this.persistent = persistent;
        ports = FreePorts.take(plan.honest() + plan.hostile());
    }

    public List<String> names() {
        return IntStream.range(0, ports.size())
                .mapToObj(i -> i < plan.honest() ? "honest-" + i : "hostile-" + (i - plan.honest()))
                .toList();
    }

    public boolean isHonest(String name) {
        return names().indexOf(name) < plan.honest();
    }

    /** The ports of all nodes. They listen at {@link #BOUND}, and are dialled at 127.0.0.1. */
    List<Integer> ports() {
        return ports;
    }

    List<String> addresses() {
        return ports.stream().map(port -> "tcp://127.0.0.1:" + port).toList();
    }

    /** Starts all nodes: they listen, and begin to ask for signatures. */
    void start() throws IOException {
        if (persistent) {
            ValidatorNode node = node(0, first, PersistentDriver.TIMINGS);
            boolean alone = ports.size() == 1;
            drivers.add(new PersistentDriver(
                    node, chainId, plan.rate(), heights, alone, plan.rawBytes(), observer::nowNanos));
        }
        for (int i = drivers.size(); i < plan.honest(); i++) {
            ValidatorNode node = node(i, i % 2 == 0 ? first : first.other(), NodeTimings.defaults());
            // Two nodes of a key never have the same time in a proposal, so only one of them proposes.
            drivers.add(
                    new HonestDriver(node, chainId, plan.rate(), heights, i == 0, plan.rawBytes(), observer::nowNanos));
        }
        for (int i = 0; i < plan.hostile(); i++) {
            NodeTimings timings = i % 2 == 0 ? HostileDriver.PATIENT : HostileDriver.IMPATIENT;
            ValidatorNode node = node(plan.honest() + i, LoopKind.NEW, timings);
            drivers.add(new HostileDriver(
                    node, chainId, plan.rate(), heights, observer::nowNanos, new Random(plan.seed() + i)));
        }
        drivers.forEach(Driver::start);
    }

    private ValidatorNode node(int number, LoopKind generation, NodeTimings timings) throws IOException {
        InetSocketAddress listen = new InetSocketAddress(BOUND, ports.get(number));
        return new ValidatorNode(names().get(number), listen, chainId, generation, timings, observer);
    }

    /** The node of a storm that cannot skip a position. */
    PersistentDriver persistent() {
        return (PersistentDriver) drivers.getFirst();
    }

    List<Long> signedByEach() {
        return honest().map(driver -> driver.tally().signed()).toList();
    }

    /** Whether each honest node has at least this many signatures, in the order of {@link #signedByEach}. */
    boolean haveEach(List<Long> signatures) {
        List<Long> signed = signedByEach();
        return IntStream.range(0, signed.size()).allMatch(i -> signed.get(i) >= signatures.get(i));
    }

    public Tally tally() {
        return honest().map(Driver::tally).reduce(new Tally(0, 0, 0), Tally::and);
    }

    /** The number of signatures that the honest nodes have received. */
    public long signed() {
        return tally().signed();
    }

    private Stream<Driver> honest() {
        return drivers.stream().filter(HonestDriver.class::isInstance);
    }

    /** Replies that no signer may send. */
    public List<String> badReplies() {
        return drivers.stream()
                .flatMap(driver -> driver.node().faults().stream()
                        .map(fault -> driver.node().name() + ": " + fault))
                .toList();
    }

    /** Events that must never happen, as the nodes reported them: bad replies, and nodes that ended. */
    public List<String> faults() {
        return drivers.stream().flatMap(driver -> driver.faults().stream()).toList();
    }

    /** What hostile nodes tried and what they got, a line for each attack. */
    public List<String> attacks() {
        return drivers.stream()
                .filter(HostileDriver.class::isInstance)
                .map(HostileDriver.class::cast)
                .flatMap(driver ->
                        driver.attacks().stream().map(attack -> driver.node().name() + " " + attack))
                .toList();
    }

    /**
     * Waits until every node has its answer. The nodes then ask nothing more until {@link #wake}.
     *
     * @return names of the nodes that still wait; if there are any, all others ask again
     */
    public List<String> rest(Duration limit) throws InterruptedException {
        List<Driver> resting = new ArrayList<>();
        for (Driver driver : drivers) {
            if (driver.rest(limit)) {
                resting.add(driver);
            }
        }
        if (resting.size() < drivers.size()) {
            resting.forEach(Driver::wake);
        }
        return drivers.stream()
                .filter(driver -> !resting.contains(driver))
                .map(driver -> driver.node().name())
                .toList();
    }

    public void wake() {
        drivers.forEach(Driver::wake);
    }

    public void stop(Duration limit) throws InterruptedException {
        for (Driver driver : drivers) {
            driver.stop(limit.toMillis());
        }
    }

    @Override
    public void close() throws IOException {
        for (Driver driver : drivers) {
            driver.close();
        }
    }
}
