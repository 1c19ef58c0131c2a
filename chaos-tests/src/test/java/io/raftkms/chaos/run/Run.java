package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.faults.Machine;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Network;
import io.raftkms.chaos.faults.Network.Conditions;
import io.raftkms.chaos.faults.PreloadedMachine;
import io.raftkms.chaos.faults.PreloadedMachine.FaultLibrary;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Durability;
import io.raftkms.chaos.judge.DurabilityCheck;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.judge.Observer.ObserverFile;
import io.raftkms.chaos.judge.Observer.Overheard;
import io.raftkms.chaos.run.Options.EndsWithUs;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * One run on this machine: members behind proxies, validator nodes of their key that ask for signatures, an observer of
 * all they say, and the judge. Storms, long runs, kills and measurements differ in what they do meanwhile.
 *
 * @param observer writes to {@link #observations}
 * @param judge knows the public key of the validator nodes
 * @param durability checks S2 by the journals of the machines
 * @param observations the file that the observer began with
 * @param released the highest position that nodes have a signature for
 */
public record Run(
        ProcessCluster members,
        Targets targets,
        Nodes nodes,
        Relays relays,
        ObserverFile observer,
        Machines machines,
        Checker judge,
        DurabilityCheck durability,
        Path observations,
        Released released) {
    /** The name of the observer's first file in the run's directory. */
    public static final String OBSERVATIONS = "observations.jsonl";

    /** The file in the run's directory that relates the times of the observations to those of the journals. */
    private static final String TICK_ZERO = "tick-zero";

    private static final String CHAIN_ID = "raftkms-chaos";
    /** {@code RAFTKMS_GUESS_VOTES=yes} lets members reserve votes before the nodes ask for them. */
    private static final boolean GUESSING = "yes".equals(System.getenv("RAFTKMS_GUESS_VOTES"));
    /**
     * After this time without recovery a run is stuck. It is long, because a busy machine only makes a cluster slow: how
     * long a recovery takes is measured, and is no fault.
     */
    public static final Duration STUCK = Duration.ofMinutes(10);

    private static final int SIGNATURES_AFTER = 10;

    /**
     * What a run does.
     *
     * @param seed of everything random in it
     * @param honest number of validator nodes that follow the chain
     * @param hostile number of nodes of the same key that want it to sign twice
     * @param distance between the members
     * @param rate requests a second of each node
     * @param rawBytes how many of Celestia's raw bytes each honest node wants signed for each height; with 0, members
     *     sign none
     * @param relays whether each node has a relay, in place of links of the members
     * @param again a command line that repeats the run
     */
    public record Plan(
            long seed,
            Schedule schedule,
            int honest,
            int hostile,
            Distance distance,
            int rate,
            int rawBytes,
            boolean relays,
            String again) {
        /** With relays if the environment has {@code RAFTKMS_RELAYS=yes}. */
        public Plan(
                long seed,
                Schedule schedule,
                int honest,
                int hostile,
                Distance distance,
                int rate,
                int rawBytes,
                String again) {
            this(
                    seed,
                    schedule,
                    honest,
                    hostile,
                    distance,
                    rate,
                    rawBytes,
                    Relays.WANTED,
                    ConsensusKey.threshold()
                                    .map(threshold -> "RAFTKMS_THRESHOLD=" + threshold + " ")
                                    .orElse("")
                            + (GUESSING ? "RAFTKMS_GUESS_VOTES=yes " : "")
                            + (Relays.WANTED ? "RAFTKMS_RELAYS=yes " + again : again));
        }

        public Plan {
            if (honest < 1 || hostile < 0 || rate < 1 || rawBytes < 0) {
                throw new IllegalArgumentException("no run without an honest node and a rate");
            }
        }

        /** One honest node, and faults that the run itself chooses. */
        static Plan ofOneNode(Distance distance, int rate, String again) {
            return new Plan(1, new Schedule(List.of()), 1, 0, distance, rate, 0, again);
        }
    }

    /** The distance between the members, and the profile in their configuration that is meant for it. */
    public enum Distance {
        /** One site. */
        LAN(Duration.ZERO, Duration.ZERO),
        /** Three sites in one region, with a round trip of 10 ms. */
        REGION(Duration.ofMillis(5), Duration.ofMillis(1)),
        /** Three sites on one continent, with a round trip of 60 ms. */
        CONTINENT(Duration.ofMillis(30), Duration.ofMillis(5));

        private final Conditions eachWay;

        Distance(Duration delay, Duration jitter) {
            eachWay = Conditions.slow(delay, jitter);
        }

        public String profile() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The highest position of all signatures that nodes received so far. */
    public static final class Released implements Consumer<Observation> {
        private final AtomicReference<Position> highest = new AtomicReference<>();

        @Override
        public void accept(Observation seen) {
            if (seen.isSignedVote()) {
                highest.accumulateAndGet(
                        seen.at(), (before, now) -> before == null || before.compareTo(now) < 0 ? now : before);
            }
        }

        /** The same for a list of observations. */
        public static Optional<Position> of(List<Observation> seen) {
            return seen.stream()
                    .filter(Observation::isSignedVote)
                    .map(Observation::at)
                    .max(Position::compareTo);
        }

        /** Empty before the first signature. */
        public Optional<Position> highest() {
            return Optional.ofNullable(highest.get());
        }
    }

    @FunctionalInterface
    public interface Body<T> {
        T on(Run run) throws IOException, InterruptedException, MalformedException;
    }

    /**
     * Prepares everything, runs the body, and ends every process, however the body ends.
     *
     * @param directory empty, and with a short path, because unix sockets are created below it
     * @param first accept loop of the first honest node
     * @param listener is told of every observation, from the threads of all links
     */
    public static <T> T with(
            Program program, Plan plan, Path directory, LoopKind first, Consumer<Observation> listener, Body<T> body)
            throws IOException, InterruptedException, MalformedException {
        Cast usual = new Cast(Place.apart(), ConsensusKey.sharing(), false);
        return with(program, plan, usual, directory, first, listener, body);
    }

    /**
     * The members and nodes of a run.
     *
     * @param sharing the options of {@code cluster init} that split the key, if any
     * @param persistentNode whether the first honest node never skips a position
     */
    record Cast(List<Place> places, List<String> sharing, boolean persistentNode) {}

    /** The same with other members and nodes than usual. */
    static <T> T with(
            Program program,
            Plan plan,
            Cast cast,
            Path directory,
            LoopKind first,
            Consumer<Observation> listener,
            Body<T> body)
            throws IOException, InterruptedException, MalformedException {
        ConsensusKey key = ConsensusKey.generate(directory.resolve("key.json"));
        Path observations = directory.resolve(OBSERVATIONS);
        Released released = new Released();
        List<Place> places = cast.places();
        try (ObserverFile observer = new ObserverFile(observations, Clock.systemUTC());
                Nodes nodes = new Nodes(
                        CHAIN_ID,
                        plan,
                        new Overheard(observer, released.andThen(listener)),
                        first,
                        cast.persistentNode());
                ProcessCluster members = ProcessCluster.create(
                        program, directory, CHAIN_ID, nodes.addresses(), key.file(), places, cast.sharing());
                EndsWithUs hook = new EndsWithUs(members::close);
                Relays relays = new Relays(program, members);
                EndsWithUs relaysHook = new EndsWithUs(relays::close);
                Network network = Network.amongMembers(() -> processes(members, relays), new Random(plan.seed()))) {
            for (Place place : places) {
                InetAddress bound = InetAddress.getByName(place.bound());
                network.proxy(place.name(), place.ports().raft(), bound);
                network.proxy(place.name(), place.ports().peer(), bound);
            }
            for (int i = 0; i < nodes.ports().size(); i++) {
                network.proxy(nodes.names().get(i), nodes.ports().get(i), InetAddress.getByName(Nodes.BOUND));
                if (plan.relays()) {
                    relays.add(nodes.names().get(i), CHAIN_ID, nodes.addresses().get(i), places);
                }
            }
            for (String from : members.names()) {
                for (String to : members.names()) {
                    if (!from.equals(to)) {
                        network.route(from, to).usually(plan.distance().eachWay);
                    }
                }
            }
            members.distance(plan.distance().profile());
            if (plan.rawBytes() > 0) {
                members.allowRawBytes();
            }
            if (GUESSING) {
                members.guessVotes();
            }
            Machines machines = new Machines(FaultLibrary.compile(program.home(), directory), directory);
            for (Member member : members.members()) {
                machines.add(member);
            }
            Targets targets = new Targets(members, network, nodes.names(), new Random(plan.seed()), machines.byName);
            Path tickZero = Files.writeString(directory.resolve(TICK_ZERO + ".new"), "" + observer.epochOfTickZero());
            Files.move(tickZero, directory.resolve(TICK_ZERO));
            DurabilityCheck durability = durabilityIn(directory).orElseThrow();
            Checker judge = new Checker(
                    Set.of(key.publicKey()),
                    plan.rawBytes() > 0 ? Set.of(CHAIN_ID) : Set.of(),
                    GUESSING ? Set.of(CHAIN_ID) : Set.of());
            return new Run(
                            members,
                            targets,
                            nodes,
                            relays,
                            observer,
                            machines,
                            judge,
                            durability,
                            observations,
                            released)
                    .play(body);
        }
    }

    /** A breach of S2 can make a member refuse to start, so a run that ends with an error also reports its breaches. */
    private <T> T play(Body<T> body) throws IOException, InterruptedException, MalformedException {
        try {
            return body.on(this);
        } catch (IOException | RuntimeException failed) {
            try {
                Durability found = durability.judge(ObservationFiles.read(List.of(observations)));
                failed.addSuppressed(new IllegalStateException("until then: " + found.text() + " " + found.faults()));
            } catch (IOException | MalformedException unreadable) {
                failed.addSuppressed(unreadable);
            }
            throw failed;
        }
    }

    /** A new check of the run in this directory, which may still go on; empty if its members are not prepared yet. */
    public static Optional<DurabilityCheck> durabilityIn(Path directory) throws IOException {
        Path file = directory.resolve(TICK_ZERO);
        return Files.exists(file)
                ? Optional.of(new DurabilityCheck(directory, Long.parseLong(Files.readString(file)), System::nanoTime))
                : Optional.empty();
    }

    private static Map<String, Long> processes(ProcessCluster members, Relays relays) {
        Map<String, Long> all = new HashMap<>(members.processes());
        all.putAll(relays.processes());
        return all;
    }

    /** Gives a new member its disk and clock, before its first start. Any thread may call this. */
    public void equip(Member member) throws IOException {
        machines.add(member);
    }

    /** The disks and clocks of the members. Every member has the fault library, because the judge needs its journal. */
    public static final class Machines {
        private final FaultLibrary library;
        private final Path directory;
        private final Map<String, Machine> byName = new ConcurrentHashMap<>();

        private Machines(FaultLibrary library, Path directory) {
            this.library = library;
            this.directory = directory;
        }

        private void add(Member member) throws IOException {
            Path place = directory.resolve("machine-" + member.name());
            byName.put(member.name(), PreloadedMachine.under(member, library, place));
        }
    }

    /** Starts the members, enrols the key, starts the nodes, and waits for this many signatures. */
    public void begin(int signatures) throws IOException {
        members.start();
        members.enrolNewChain();
        relays.start();
        nodes.start();
        Awaitility.await("signatures").atMost(STUCK).until(() -> nodes.tally().signed() >= signatures);
    }

    public Nemesis nemesis(Schedule.Entry entry) {
        return entry.fault().on(targets, entry.victim());
    }

    /**
     * Waits until members and honest nodes work as before the faults. After healing, everything must recover by itself.
     *
     * @return how long that took
     * @throws ConditionTimeoutException if it is {@link #STUCK}
     */
    public Duration calmDown() {
        long begin = System.nanoTime();
        members.awaitRecovery(STUCK);
        List<Long> enough = nodes.signedByEach().stream()
                .map(signed -> signed + SIGNATURES_AFTER)
                .toList();
        Awaitility.await("signatures for each node").atMost(STUCK).until(() -> nodes.haveEach(enough));
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    public boolean isHonest(Observation seen) {
        return nodes.isHonest(seen.validator());
    }
}
