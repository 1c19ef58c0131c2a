package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** The Raft members of one cluster in this JVM, without a signer. They use loopback, real files and certificates. */
public final class RaftCluster implements AutoCloseable {
    public static final String CLUSTER_ID = "test-cluster";
    public static final String CHAIN = "test-chain";
    public static final KeyId KEY =
            new KeyId(CHAIN, new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[32])));
    public static final Duration PATIENCE = Duration.ofSeconds(20);
    public static final Duration HELLO_PATIENCE = Duration.ofSeconds(3);
    private static final Duration SUBMIT_TIMEOUT = Duration.ofSeconds(2);

    public final JumpingClock clock = new JumpingClock();
    /** The clock with which members started later measure how long ago another one was heard. */
    public LongSupplier nanoTime = System::nanoTime;

    /** The log version to which members started later migrate. At version 1, a key signs without any confirmation. */
    public int oldestVersion = 1;

    public final TestAuthority authority = new TestAuthority("test CA");
    public final Map<MemberId, EchoHandler> handlers = new LinkedHashMap<>();
    public final Map<MemberId, RecordedFailStop> faults = new LinkedHashMap<>();
    private final Path directory;
    private final RatisTuning tuning;
    private final List<MemberSettings.Member> members = new CopyOnWriteArrayList<>();
    private final Map<MemberId, RatisClusterMember> running = new ConcurrentHashMap<>();

    public RaftCluster(Path directory, RatisTuning tuning, int size) {
        this.directory = directory;
        this.tuning = tuning;
        for (int i = 0; i < size; i++) {
            prepare(String.valueOf((char) ('a' + i)), i + 1, false, false);
        }
    }

    /** Configures a member that will join the running cluster. The configurations of the others do not contain it. */
    public MemberSettings.Member joiner(String name, boolean listener) {
        return prepare(name, 0x100L + members.size(), listener, true);
    }

    /** Like {@link #joiner}, at the address of another member. */
    public MemberSettings.Member joinerAt(String name, MemberId old) {
        List<Integer> ports =
                List.of(configured(old).raftPort(), configured(old).peerPort());
        return prepare(name, 0x100L + members.size(), false, true, ports);
    }

    private MemberSettings.Member prepare(String name, long nonce, boolean listener, boolean joins) {
        return prepare(name, nonce, listener, joins, FreePorts.take(2));
    }

    private MemberSettings.Member prepare(
            String name, long nonce, boolean listener, boolean joins, List<Integer> ports) {
        MemberId id = new MemberId(name, String.format("%016x", nonce));
        MemberSettings.Member member = new MemberSettings.Member(id, "127.0.0.1", ports.get(0), ports.get(1), listener);
        members.add(member);
        handlers.put(id, new EchoHandler());
        faults.put(id, new RecordedFailStop());
        try {
            DataDirectory data = new DataDirectory(directory.resolve(id.name()));
            data.create();
            new Identity(CLUSTER_ID, id, joins).create(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return member;
    }

    /** Changes the membership on the current leader; on a busy machine that may change meanwhile. */
    public GroupConfiguration change(GroupChange change) {
        return patiently().until(() -> attempt(change), Optional::isPresent).orElseThrow();
    }

    private Optional<GroupConfiguration> attempt(GroupChange change) {
        RatisClusterMember leader = leader();
        try {
            return Optional.of(
                    leader.changeGroup(change, leader.group(), PATIENCE).join());
        } catch (CompletionException e) {
            if (e.getCause() instanceof GroupChangeException why && why.reason() == GroupChangeFailure.NOT_LEADER) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Waits for a condition, with a timeout that is long enough for a busy machine. */
    public static ConditionFactory patiently() {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }

    /** Starts all members and waits until they are connected to each other and one of them is a ready leader. */
    public static RaftCluster running(Path directory, int size) {
        return running(directory, RatisTuning.PRODUCTION, size);
    }

    public static RaftCluster running(Path directory, RatisTuning tuning, int size) {
        RaftCluster cluster = new RaftCluster(directory, tuning, size);
        cluster.members.forEach(member -> cluster.start(member.id()));
        cluster.awaitConnections();
        cluster.leader();
        return cluster;
    }

    /**
     * Waits until all members are connected. The ports of the others were still closed when the first member started,
     * and its calls fail at once as unavailable until it has tried again.
     */
    private void awaitConnections() {
        for (RatisClusterMember caller : running.values()) {
            ids().stream()
                    .filter(id -> !id.equals(caller.self()))
                    .forEach(called -> patiently()
                            .until(() -> caller.callSign(called, new byte[0], SUBMIT_TIMEOUT)
                                    .handle((reply, failure) -> failure == null)
                                    .join()));
        }
        handlers.values().forEach(handler -> handler.deadlines.clear());
    }

    public List<MemberId> ids() {
        return members.stream().map(MemberSettings.Member::id).toList();
    }

    public MemberSettings.Member configured(MemberId id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    public MemberSettings settings(MemberId id) {
        Path tls = directory.resolve("tls-" + id.name());
        return settings(id, authority.issue(tls, id, CLUSTER_ID));
    }

    public MemberSettings settings(MemberId id, MemberSettings.Tls tls) {
        return new MemberSettings(
                CLUSTER_ID,
                id,
                "127.0.0.1",
                List.copyOf(members),
                directory.resolve(id.name()),
                tls,
                MemberSettings.Timeouts.LAN,
                members.stream().filter(member -> !member.listener()).count() % 2 == 0);
    }

    public RatisClusterMember.Options options() {
        return new RatisClusterMember.Options(
                clock,
                nanoTime,
                RandomGenerator.getDefault(),
                HELLO_PATIENCE,
                SUBMIT_TIMEOUT,
                tuning,
                AppliedObserver.NONE,
                oldestVersion);
    }

    public RatisClusterMember start(MemberId id) {
        try {
            RatisClusterMember member =
                    RatisClusterMember.start(settings(id), handlers.get(id), faults.get(id), options());
            running.put(id, member);
            return member;
        } catch (MemberFaultException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts a member whose configuration lists only these members. */
    public void start(MemberId id, List<MemberId> known) {
        MemberSettings newest = settings(id);
        MemberSettings older = new MemberSettings(
                newest.clusterId(),
                id,
                newest.bindHost(),
                known.stream().map(this::configured).toList(),
                newest.dataDirectory(),
                newest.tls(),
                newest.timeouts(),
                true);
        try {
            running.put(id, RatisClusterMember.start(older, handlers.get(id), faults.get(id), options()));
        } catch (MemberFaultException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts a member with its own tuning and timeouts. */
    public void start(MemberId id, RatisTuning ownTuning, MemberSettings.Timeouts timeouts) {
        MemberSettings common = settings(id);
        MemberSettings own = new MemberSettings(
                common.clusterId(),
                id,
                common.bindHost(),
                common.members(),
                common.dataDirectory(),
                common.tls(),
                timeouts,
                common.allowEven());
        RatisClusterMember.Options options = new RatisClusterMember.Options(
                clock,
                System::nanoTime,
                RandomGenerator.getDefault(),
                HELLO_PATIENCE,
                SUBMIT_TIMEOUT,
                ownTuning,
                AppliedObserver.NONE,
                oldestVersion);
        try {
            running.put(id, RatisClusterMember.start(own, handlers.get(id), faults.get(id), options));
        } catch (MemberFaultException e) {
            throw new IllegalStateException(e.fault() == MessageCode.PORT_IN_USE ? sockets() : "", e);
        }
    }

    /** The open sockets of this system, for the message if a port is in use that should have been released. */
    private static String sockets() {
        try {
            return Files.readString(Path.of("/proc/net/tcp"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Closes a member that has already ended itself, and clears its recorded faults. */
    public void closeEnded(MemberId id) {
        stop(id);
        faults.get(id).faults().clear();
    }

    public void stop(MemberId id) {
        running.remove(id).close();
    }

    /** Stops a member without handing leadership over. */
    public void kill(MemberId id) {
        running.remove(id).closeAtOnce();
    }

    public RatisClusterMember member(MemberId id) {
        return running.get(id);
    }

    public Collection<RatisClusterMember> members() {
        return running.values();
    }

    public RatisClusterMember leader() {
        return patiently()
                .until(
                        () -> running.values().stream()
                                .filter(member -> member.leadership().ready())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** A follower that already knows the current leader. */
    public RatisClusterMember follower() {
        MemberId leader = leader().self();
        RatisClusterMember follower = running.values().stream()
                .filter(member -> !member.self().equals(leader))
                .findFirst()
                .orElseThrow();
        patiently().until(() -> follower.leadership().leader().equals(Optional.of(leader)));
        return follower;
    }

    /** Submits a command to the current leader until it is applied, as a link does. */
    public Submission.Applied commit(Command command) {
        return (Submission.Applied)
                patiently().until(() -> leader().submit(command).join(), Submission.Applied.class::isInstance);
    }

    public void enrol() {
        Answer answer =
                commit(new Command.Enrol(KEY, new Enrolment.NewChain(1))).answer();
        assertThat(answer).isInstanceOf(Answer.Enrolled.class);
    }

    public Decision reserve(Ask ask) {
        return ((Answer.Decided) commit(reservation(ask)).answer()).decision();
    }

    /** Submits the commands at once. An outcome may be unknown, as after a long garbage collection. */
    public static List<Submission> submitAll(RatisClusterMember leader, Stream<Command> commands) {
        List<CompletableFuture<Submission>> outcomes =
                commands.map(leader::submit).toList();
        return outcomes.stream().map(CompletableFuture::join).toList();
    }

    public static Command reservation(Ask ask) {
        return new Command.Reserve(KEY, ask.on(CHAIN));
    }

    /** Waits until all running members have the same ledger. */
    public void awaitEqualLedgers() {
        byte[] expected = leader().ledger().hash();
        patiently()
                .until(() -> running.values().stream()
                        .allMatch(member -> Arrays.equals(member.ledger().hash(), expected)));
    }

    public void assertNoFaults() {
        faults.forEach((id, recorded) -> assertThat(recorded.faults())
                .as("faults of %s: %s", id, recorded.details())
                .isEmpty());
    }

    /**
     * Stops all members at once, as when a host fails. In an orderly shutdown the leader would first wait for members
     * that are already gone.
     */
    public void stopAll() {
        // Use one thread for each member, regardless of the number of processors, because Ratis waits up to a second
        // for its log thread.
        ExecutorService stopping = Executors.newCachedThreadPool();
        CompletableFuture.allOf(running.values().stream()
                        .map(member -> CompletableFuture.runAsync(member::closeAtOnce, stopping))
                        .toArray(CompletableFuture[]::new))
                .join();
        stopping.shutdown();
        running.clear();
    }

    @Override
    public void close() {
        stopAll();
    }
}
