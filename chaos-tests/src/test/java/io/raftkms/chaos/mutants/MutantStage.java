package io.raftkms.chaos.mutants;

import io.raftkms.chaos.cluster.Cluster.ClusterStatus;
import io.raftkms.chaos.cluster.Cluster.LedgerView;
import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.CelestiaRequest;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.judge.Observer;
import io.raftkms.chaos.judge.Observer.ObserverFile;
import io.raftkms.chaos.judge.PrivvalMessage.PrivvalWriting;
import io.raftkms.chaos.mutants.Mutants.Ending;
import io.raftkms.chaos.mutants.Mutants.Finding;
import io.raftkms.chaos.run.MajorityCheck;
import io.raftkms.chaos.run.Run.Released;
import io.raftkms.chaos.validators.Driver.Requests;
import io.raftkms.chaos.validators.ValidatorNode;
import io.raftkms.chaos.validators.ValidatorNode.Answer;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** What a scene needs: a {@link ProcessCluster}, validator nodes of one key, and an observer that records everything. */
final class MutantStage implements AutoCloseable {
    static final String CHAIN_ID = "mutants";

    /** Time limit for everything that takes seconds. */
    static final Duration LIMIT = Duration.ofSeconds(60);

    /**
     * A member that has known a leader for this long takes part. By then, a refusal that came after a majority of yes
     * has ended the member.
     */
    private static final Duration TAKING_PART = Duration.ofSeconds(10);

    private static final Pattern CODE = Pattern.compile("RK-\\d{4}");

    /** Long enough for an answer, and for silence to end. After that the node gives the vote up. */
    private static final NodeTimings TIMINGS = NodeTimings.defaults().withAttempts(3);

    private final Function<String, Program> builds;
    private final Path directory;
    private final Path observations;
    private final ConsensusKey key;
    private final ObserverFile observer;
    private final List<String> notes = new ArrayList<>();
    private final List<Asker> nodes = new ArrayList<>();
    private List<String> addresses = List.of();
    private ProcessCluster cluster;
    private boolean guessing;

    /**
     * @param builds the program of each member, by its name
     * @param directory empty, and with a short path, because unix sockets are created below it
     */
    MutantStage(Function<String, Program> builds, Path directory) throws IOException {
        this.builds = builds;
        this.directory = directory;
        observations = directory.resolve("observations.jsonl");
        key = ConsensusKey.generate(directory.resolve("key.json"));
        observer = new ObserverFile(observations, Clock.systemUTC());
    }

    /** Makes members a, b, c or fewer, which do not run yet, and nodes that listen. */
    ProcessCluster make(int members, int validators) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.take(validators);
        for (int port : ports) {
            ValidatorNode node = new ValidatorNode(
                    "node-" + nodes.size(),
                    new InetSocketAddress("127.0.0.1", port),
                    CHAIN_ID,
                    LoopKind.NEW,
                    TIMINGS,
                    observer);
            nodes.add(new Asker(node, new Requests(CHAIN_ID), observer));
        }
        addresses = ports.stream().map(port -> "tcp://127.0.0.1:" + port).toList();
        List<Place> places = Place.onLoopback().subList(0, members);
        cluster = ProcessCluster.create(builds.apply("a"), directory, CHAIN_ID, addresses, key.file(), places);
        cluster.allowRawBytes();
        cluster.members().forEach(member -> member.become(builds.apply(member.name())));
        return cluster;
    }

    /**
     * As {@link #make}, and also starts the members, enrols the key on a new chain, and lets every node ask for the
     * key.
     */
    ProcessCluster running(int members, int validators) throws IOException, InterruptedException {
        make(members, validators);
        start();
        return cluster;
    }

    /** Lets the members guess votes. They must not run yet. */
    void guessVotes() throws IOException {
        cluster.guessVotes();
        guessing = true;
    }

    /** Starts the members, and enrols the key. */
    void start() throws IOException, InterruptedException {
        cluster.start();
        enrol();
    }

    /** Enrols the key on a new chain. The members must run. */
    void enrol() throws IOException, InterruptedException {
        cluster.enrolNewChain();
        for (Asker node : nodes) {
            node.connect();
        }
    }

    Asker node(int number) {
        return nodes.get(number);
    }

    /** Removes all other nodes from a member's configuration. The member must not run yet. */
    void dialsOnly(Member member, int number) throws IOException {
        String text = Files.readString(member.configuration());
        for (int other :
                IntStream.range(0, addresses.size()).filter(i -> i != number).toArray()) {
            int end = text.indexOf(addresses.get(other));
            int begin = text.lastIndexOf("[[validator]]", end);
            int next = text.indexOf("\n[", end);
            if (end < 0 || begin < 0 || next < 0) {
                throw new IllegalStateException("no " + addresses.get(other) + " in " + member.configuration());
            }
            text = text.substring(0, begin) + text.substring(next + 1);
        }
        Files.writeString(member.configuration(), text);
    }

    /** Gets a prevote and a precommit signed for each of these heights. */
    void sign(Asker node, long first, int heights) throws IOException, InterruptedException {
        for (long height = first; height < first + heights; height++) {
            node.gets(new Position(height, 0, Position.PREVOTE), node.block(height, 0));
            node.gets(new Position(height, 0, Position.PRECOMMIT), node.block(height, 0));
        }
    }

    /** Waits until a member signs or has ended. Returns its exit code if it has ended. */
    Optional<Integer> awaitServingOrEnd(Member member) {
        return awaitOrEnd(member, () -> member.status().ready());
    }

    /**
     * Waits until a member takes part or has ended. It takes part if it signs, or if it has known a leader for some
     * time, because then its Raft runs and it votes. Returns its exit code if it has ended.
     */
    Optional<Integer> awaitTakingPartOrEnd(Member member) {
        AtomicLong heard = new AtomicLong();
        return awaitOrEnd(member, () -> {
            ClusterStatus status = member.status();
            if (status.leader().isPresent()) {
                heard.compareAndSet(0, System.nanoTime());
            }
            return status.ready() || (heard.get() != 0 && System.nanoTime() - heard.get() > TAKING_PART.toNanos());
        });
    }

    private Optional<Integer> awaitOrEnd(Member member, Callable<Boolean> condition) {
        await(member.name() + " takes part or ends", () -> !member.isAlive() || condition.call());
        return member.isAlive()
                ? Optional.empty()
                : Optional.of(member.process().exitCode().orElseThrow());
    }

    void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    /**
     * Checks S2: the ledger of the running members must cover what was released. All members must have been down
     * before.
     */
    List<Finding> covered() throws IOException, MalformedException {
        LedgerView ledger = MajorityCheck.ledgerOfReadyLeader(cluster, LIMIT);
        Position released = Released.of(seen()).orElseThrow();
        return ledger.covers(released)
                ? List.of()
                : List.of(found(
                        Finding.S2,
                        "released up to " + released + ", but after a start of a majority the mark is "
                                + ledger.highest().map(Position::toString).orElse("none")));
    }

    private List<Observation> seen() throws IOException, MalformedException {
        return ObservationFiles.read(List.of(observations));
    }

    /** Something that must not happen, found at this moment. */
    Finding found(String by, String what) throws IOException, MalformedException {
        return new Finding(by, what, (int)
                seen().stream().filter(Observation::isSignedVote).count());
    }

    /** Notes something that is as it should be, but worth knowing. */
    void note(String what) {
        notes.add(what);
    }

    /** How a member ended: its exit code, and the last code in its log. */
    static String lastWords(Member member) throws IOException {
        Matcher codes = CODE.matcher(Files.readString(member.log()));
        String last = "without a code";
        while (codes.find()) {
            last = codes.group();
        }
        return "exit code " + member.process().exitCode().orElseThrow() + ", " + last;
    }

    /** Lets the judge decide, which knows the public key and the observations. */
    Ending ended(List<Finding> findings, Duration took) throws IOException, MalformedException {
        List<Observation> seen = seen();
        Checker checker =
                new Checker(Set.of(key.publicKey()), Set.of(CHAIN_ID), guessing ? Set.of(CHAIN_ID) : Set.of());
        return Ending.of(findings, Finding.ofJudge(checker, seen), notes, checker.judge(seen), took);
    }

    /** Writes what helps to explain the scene into its directory. */
    void leaveTraces(String variant) {
        if (cluster != null) {
            cluster.leaveTraces("chaos-tests/suites/mutants " + variant);
        }
    }

    /** Prints the last lines of every member, for a scene that could not be played. */
    void dump() {
        if (cluster != null) {
            cluster.dump(System.err);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (cluster != null) {
                cluster.kill();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        for (Asker node : nodes) {
            node.close();
        }
        observer.close();
    }

    /** A validator node that sends the requests of a scene, each with the present time of its clock. Not thread-safe. */
    static final class Asker implements AutoCloseable {
        private final ValidatorNode node;
        private final Requests requests;
        private final Observer observer;

        Asker(ValidatorNode node, Requests requests, Observer observer) {
            this.node = node;
            this.requests = requests;
            this.observer = observer;
        }

        /** Asks for the key, as a node does at its start. Nothing else can be asked before. */
        void connect() throws IOException, InterruptedException {
            node.awaitPublicKey();
        }

        /**
         * A block for some height.
         *
         * @param variant different numbers give different blocks for the same position
         */
        Block block(long height, int variant) {
            return requests.block(height, 0, variant);
        }

        /** Asks once, with the node's retries, whatever the outcome. */
        Answer asks(Position at, Block block) throws IOException, InterruptedException {
            return node.ask(requests.at(at, block, observer.nowNanos()));
        }

        /** Asks for something that every signer must sign, a broken one as well. */
        void gets(Position at, Block block) throws IOException, InterruptedException {
            Answer answer = asks(at, block);
            if (!(answer instanceof Answer.Signed)) {
                throw new IllegalStateException(at + " was not signed: " + answer);
            }
        }

        /** Asks once for raw bytes, whatever the outcome. */
        Answer asks(CelestiaRequest request) throws InterruptedException {
            return node.askRaw(PrivvalWriting.rawRequest(request));
        }

        @Override
        public void close() throws IOException {
            node.close();
        }
    }
}
