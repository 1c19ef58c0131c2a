package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.homes.ClusterHomes;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/**
 * Real members in this process, with homes as {@code cluster init} writes them, on loopback and in a directory on disk.
 * Reports an error if a fault would have ended the process of a member.
 */
final class TestMembers implements AutoCloseable {
    static final String CHAIN = "test-chain";
    private static final Duration START = Duration.ofSeconds(30);

    private final Path directory;
    private final SecureRandom random = new SecureRandom();
    private final SecretSeed secret;
    private final List<String> names;
    private final Map<String, RunningMember> running = new ConcurrentHashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    /**
     * Writes the homes.
     *
     * @param validators addresses of the validator nodes
     */
    TestMembers(Path directory, int count, List<String> validators) throws Exception {
        this(directory, count, validators, KeyType.ED25519);
    }

    /** As the other constructor, with a consensus key of the given type. */
    TestMembers(Path directory, int count, List<String> validators, KeyType type) throws Exception {
        this(directory, count, validators, type, OptionalInt.empty());
    }

    /** Three members, of which each has only a share of the key; two sign together. */
    static TestMembers withShares(Path directory, List<String> validators) throws Exception {
        return new TestMembers(directory, 3, validators, KeyType.ED25519, OptionalInt.of(2));
    }

    private TestMembers(Path directory, int count, List<String> validators, KeyType type, OptionalInt threshold)
            throws Exception {
        this.secret = SecretSeed.random(type, random);
        this.directory = directory.resolve("cluster");
        this.names = List.of("a", "b", "c").subList(0, count);
        List<Integer> ports = FreePorts.take(2 * count);
        List<MemberPlan> plans = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            MemberId id = new MemberId(names.get(i), String.format("%016x", random.nextLong()));
            plans.add(new MemberPlan(id, "127.0.0.1", ports.get(2 * i), ports.get(2 * i + 1), Optional.empty(), 0));
        }
        ClusterPlan plan = new ClusterPlan(
                "test-cluster", CHAIN, plans, validators, false, Duration.ofDays(2), Duration.ofDays(1));
        ClusterHomes homes = new ClusterHomes(Clock.systemUTC(), random);
        if (threshold.isEmpty()) {
            homes.write(plan, Optional.of(secret), Optional.empty(), this.directory);
            return;
        }
        List<ShareFile> shares = Shares.split(secret.copy(), threshold.getAsInt(), count, random).stream()
                .map(share ->
                        ShareFile.of(share.publicKey(), threshold.getAsInt(), List.of(share), Optional.empty(), random))
                .toList();
        homes.writeWithShares(plan, shares, Optional.empty(), this.directory);
    }

    KeyId key() {
        return new KeyId(CHAIN, secret.publicKey());
    }

    List<String> names() {
        return names;
    }

    Configuration configuration(String name) {
        ConfigurationReading reading =
                ConfigurationFile.read(directory.resolve(name).resolve("raftkms.toml"));
        assertThat(reading).isInstanceOf(ConfigurationReading.Valid.class);
        return ((ConfigurationReading.Valid) reading).configuration();
    }

    /** Replaces a member's key by another one, as if the wrong file had been copied. */
    void replaceKey(String name) throws Exception {
        Path file = configuration(name).keyFiles().get(0).path();
        Files.delete(file);
        SecretSeed another = SecretSeed.random(random);
        new SoftsignKeyFile(new SecretFile(ProcessGroups.ofThisProcess())).create(file, another);
        another.destroy();
    }

    /** Starts members without warm-up, which would only cost time here. */
    void start(List<String> which) throws Exception {
        for (String name : which) {
            running.put(
                    name,
                    RunningMember.start(
                            configuration(name),
                            UpgradeFloor.VERSION,
                            (fault, detail, cause) -> faults.add(name + ": " + fault.name() + " " + detail),
                            Clock.systemUTC(),
                            random,
                            level -> {},
                            /* warmUp= */ false));
        }
    }

    /** Stops a member in the regular way. */
    void stop(String name) {
        running.remove(name).close();
    }

    RunningMember member(String name) {
        return running.get(name);
    }

    /** Waits for a member that leads and accepts commands; returns its name. */
    String leader() {
        return Awaitility.await()
                .atMost(START)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> running.entrySet().stream()
                                .filter(one -> leads(one.getValue()))
                                .map(Map.Entry::getKey)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(RunningMember node) {
        Leadership leadership = node.member().leadership();
        return leadership.role() == RaftRole.LEADER && leadership.ready();
    }

    /** Enrols the key on a new chain, and waits until all running members have applied this. */
    void enrol() throws Exception {
        commit(new Command.Enrol(key(), new Enrolment.NewChain(1)));
        Awaitility.await()
                .atMost(START)
                .until(() -> running.values().stream()
                        .allMatch(one -> one.member().ledger().key(key()).isPresent()));
    }

    void commit(Command command) throws Exception {
        commit(() -> member(leader()), command);
        settle();
    }

    /** Submits again after a change of leader, if the command is not in the log or has no effect the second time. */
    static Answer commit(Supplier<RunningMember> leader, Command command) {
        boolean repeatable = command instanceof Command.Enrol;
        Submission outcome = Awaitility.await()
                .atMost(START)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> leader.get().member().submit(command).get(),
                        one -> !(one instanceof Submission.NoOutcome none && (repeatable || none.neverAppended())));
        assertThat(outcome).isInstanceOf(Submission.Applied.class);
        return ((Submission.Applied) outcome).answer();
    }

    /**
     * Waits until the leader and its followers have acted on everything that the leader has applied. A change returns
     * when one member has it; without this wait, the next step of a test could reach another member before it.
     */
    static void settle(Collection<RunningMember> members) {
        for (RunningMember leader : members) {
            long applied = leader.member().status().appliedIndex();
            Optional<MemberId> id = Optional.of(leader.member().self());
            StatusScene.soon()
                    .until(() -> !leader.member().leadership().ready()
                            || members.stream()
                                    .filter(one ->
                                            one.member().leadership().leader().equals(id))
                                    .allMatch(one -> one.member().status().appliedIndex() >= applied
                                            && one.definitions().isCurrent()));
        }
    }

    /** As {@link #settle(Collection)}, for the members that run. */
    void settle() {
        settle(running.values());
    }

    /** Waits until all running members have applied the same ledger. */
    void awaitEqualLedgers() {
        Awaitility.await()
                .atMost(START)
                .until(() -> running.values().stream()
                                .map(one -> one.member().ledger())
                                .distinct()
                                .count()
                        == 1);
    }

    /** Stops members at the end of a test. One after another, each would wait for seconds for those that are gone. */
    static void closeAll(Collection<RunningMember> members) {
        // Leadership need not move any more.
        members.forEach(one -> one.member().standForElection(false));
        CompletableFuture.allOf(members.stream()
                        .map(one -> CompletableFuture.runAsync(one::close, task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    @Override
    public void close() {
        closeAll(running.values());
        secret.destroy();
        assertThat(faults).as("members that would have ended their process").isEmpty();
    }
}
