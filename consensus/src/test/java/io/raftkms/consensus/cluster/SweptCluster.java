package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.LogScan;
import io.raftkms.consensus.storage.MemberStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Three members that start again and again from images of their data directories, for {@link DiskSweep}. */
@NullMarked
final class SweptCluster {
    static final String VICTIM = "oslo";
    /** Its name is longer, so that two Raft votes in one file do not cover each other. */
    static final String PARTNER = "frankfurt";

    static final String THIRD = "paris";
    /** The members that can join the cluster, in this order. */
    static final String FOURTH = "dublin";

    static final String FIFTH = "zurich";
    static final List<String> FOUNDERS = List.of(VICTIM, PARTNER, THIRD);
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /**
     * The data directories at one instant.
     *
     * @param committed the index of the last entry that was reported as committed
     * @param asked the highest height for which a signature was requested
     */
    record State(Map<String, DiskImage> images, long committed, long asked) {
        DiskImage of(String member) {
            return Objects.requireNonNull(images.get(member));
        }

        State with(String member, DiskImage image) {
            Map<String, DiskImage> changed = new HashMap<>(images);
            changed.put(member, image);
            return new State(changed, committed, asked);
        }

        State withCommitted(long index) {
            return new State(images, index, asked);
        }
    }

    /** A member would have ended its process, and left this state. */
    static final class Exit extends RuntimeException {
        private static final long serialVersionUID = 1;

        final String member;
        final MessageCode fault;
        final transient State left;

        Exit(String member, MessageCode fault, String detail, State left) {
            super(member + " exited with " + fault + ": " + detail);
            this.member = member;
            this.fault = fault;
            this.left = left;
        }
    }

    private final Path directory;
    /** Limits how many {@link SweptHosts} run side by side, so that their elections do not starve. */
    final Semaphore hostPermits = new Semaphore(4, true);

    private final Path unwatched;
    private final DiskSteps steps;
    private final List<MemberSettings.Member> members = new ArrayList<>();
    private final List<MemberId> ids = new ArrayList<>();
    private final Map<String, DiskImage> created = new HashMap<>();
    private final Map<MemberId, MemberSettings.Tls> certificates = new HashMap<>();

    /** @param watched the directory below which the fault library reports each call */
    SweptCluster(Path watched, DiskSteps steps) throws IOException {
        directory = Files.createTempDirectory(watched, "cluster");
        unwatched = Files.createDirectories(watched.resolveSibling("unwatched"));
        this.steps = steps;
        TestAuthority authority = new TestAuthority("test CA");
        for (String name : List.of(VICTIM, PARTNER, THIRD, FOURTH, FIFTH)) {
            MemberId id = new MemberId(name, String.format("%016x", ids.size() + 1));
            ids.add(id);
            DataDirectory data = new DataDirectory(directory.resolve(name));
            data.create();
            new Identity(RaftCluster.CLUSTER_ID, id, !FOUNDERS.contains(name)).create(data);
            created.put(name, DiskImage.of(data.root()));
            certificates.put(id, authority.issue(directory.resolve("tls-" + name), id, RaftCluster.CLUSTER_ID));
        }
        members.addAll(newAddresses(FOUNDERS.size()));
    }

    /** The first members, on ports that no other run uses. */
    List<MemberSettings.Member> newAddresses(int count) {
        return ids.stream()
                .limit(count)
                .map(id -> new MemberSettings.Member(id, "127.0.0.1", FreePorts.take(), FreePorts.take()))
                .toList();
    }

    /** The data directories before the first start. */
    State created() {
        return new State(Map.copyOf(created), -1, 1);
    }

    /** Creates a directory whose file calls are not reported. */
    Path newUnwatchedDirectory() throws IOException {
        return Files.createTempDirectory(unwatched, "homes");
    }

    /** Forms the cluster, and enrolls a key. */
    State form() throws IOException, MemberFaultException {
        try (Run run = restore(created(), SweptEvent.VOTE.tuning(), VICTIM, PARTNER, THIRD)) {
            run.startComplete();
            run.commit(new Command.Enrol(RaftCluster.KEY, new Enrolment.NewChain(1)));
            return run.state();
        }
    }

    private MemberSettings settings(String name, Path home) {
        return settings(name, home, members);
    }

    MemberSettings settings(String name, Path home, List<MemberSettings.Member> addresses) {
        MemberId id =
                ids.stream().filter(one -> one.name().equals(name)).findAny().orElseThrow();
        return new MemberSettings(
                RaftCluster.CLUSTER_ID,
                id,
                "127.0.0.1",
                addresses,
                home,
                certificates.get(id),
                MemberSettings.Timeouts.REGION,
                /* allowEven= */ true);
    }

    static RatisClusterMember.Options options(RatisTuning tuning, AppliedObserver observer) {
        return new RatisClusterMember.Options(
                Clock.systemUTC(),
                System::nanoTime,
                new SecureRandom(),
                PATIENCE,
                Duration.ofSeconds(2),
                tuning,
                observer,
                /* oldestVersion= */ 1);
    }

    /**
     * Runs the victim's start checks, which must pass and find every committed entry.
     *
     * @return the layout of the files that Ratis would get: their names without numbers, and how they fit together
     */
    String check(State state) throws IOException, MemberFaultException {
        return check(VICTIM, state.of(VICTIM), state.committed());
    }

    /** Like {@link #check(State)}, for any founder. */
    String check(String name, DiskImage image, long committed) throws IOException, MemberFaultException {
        Path home = newUnwatchedDirectory().resolve(name);
        image.writeTo(home);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        LogScan scan;
        try (MemberStore store = PortlessMember.open(settings(name, home), timer, new RecordedFailStop())) {
            scan = store.raftData();
            store.dropTornTail();
        } finally {
            timer.shutdownNow();
        }
        assertThat(scan.highestIndex()).as("the last entry").isGreaterThanOrEqualTo(committed);
        return DiskImage.of(home).layout()
                + (scan.end().equals(scan.snapshot()) ? ", ends with the snapshot" : "")
                + (scan.voteTerm() > scan.end().orElseThrow().term() ? ", in an election" : "");
    }

    Run restore(State state, RatisTuning tuning, String... names) throws IOException {
        return new Run(state, tuning, List.of(names));
    }

    /** One life of some members. No file call is in progress while a thread holds this object's monitor. */
    final class Run implements AutoCloseable {
        /** Decides the file calls of all members. */
        volatile DiskSteps.Disk disk = (call, perform) -> perform.accept(0);

        private final Path homes = Files.createTempDirectory(directory, "run");
        private final State initial;
        private final RatisTuning tuning;
        private final List<String> names;
        private final Map<String, SweptMember> running = new ConcurrentHashMap<>();
        private volatile long committed;
        private final AtomicLong height = new AtomicLong();
        private volatile @Nullable Exit exit;

        private Run(State initial, RatisTuning tuning, List<String> names) throws IOException {
            this.tuning = tuning;
            this.initial = initial;
            this.names = names;
            committed = initial.committed();
            for (String name : names) {
                initial.of(name).writeTo(home(name));
            }
            steps.disks.put(
                    homes,
                    (call, perform) -> disk.step(call, error -> {
                        synchronized (this) {
                            perform.accept(error);
                        }
                    }));
        }

        Path home(String name) {
            return homes.resolve(name);
        }

        SweptMember member(String name) {
            return Objects.requireNonNull(running.get(name));
        }

        /** Starts the members without ports. Only the candidate, which starts last, stands for election. */
        void start(String candidate) throws IOException, MemberFaultException {
            for (String name : names.stream()
                    .sorted(Comparator.comparing(candidate::equals))
                    .toList()) {
                SweptMember member = new PortlessMember(settings(name, home(name)), tuning, failStop(name), running);
                member.stand(name.equals(candidate));
                running.put(name, member);
            }
        }

        /** Starts complete members. Only one run at a time can have the ports. */
        void startComplete() throws MemberFaultException {
            for (String name : names) {
                startComplete(name, members, AppliedObserver.NONE);
            }
        }

        /** Starts complete members at new addresses, beside other runs. Only the candidate stands for election. */
        void startOnOwnPorts(String candidate, Function<String, AppliedObserver> observers)
                throws MemberFaultException {
            List<MemberSettings.Member> moved = newAddresses(FOUNDERS.size());
            for (String name : names) {
                startComplete(name, moved, observers.apply(name));
                member(name).stand(name.equals(candidate));
            }
        }

        private void startComplete(String name, List<MemberSettings.Member> addresses, AppliedObserver observer)
                throws MemberFaultException {
            RatisClusterMember.Options options = options(tuning, observer);
            running.put(
                    name,
                    new SweptMember.Complete(RatisClusterMember.start(
                            settings(name, home(name), addresses), new EchoHandler(), failStop(name), options)));
        }

        private FailStop failStop(String name) {
            return (fault, detail, cause) -> exited(name, fault, detail);
        }

        private synchronized void exited(String name, MessageCode fault, String detail) {
            if (exit == null && !running.isEmpty()) {
                exit = new Exit(name, fault, detail, state());
            }
        }

        void letAllStand() {
            running.values().forEach(member -> member.stand(true));
        }

        /**
         * What a kill of all members would leave.
         *
         * @throws Exit if a member has exited
         */
        synchronized State state() {
            requireNoExit();
            State state = new State(initial.images(), committed, Math.max(initial.asked(), height.get()));
            for (String name : names) {
                state = state.with(name, DiskImage.of(home(name)));
            }
            return state;
        }

        private void requireNoExit() {
            Exit first = exit;
            if (first != null) {
                throw first;
            }
        }

        /** The heights follow the log. A height beyond the jump limit would be refused, and never reach the watermark. */
        Command nextVote() {
            long next = height.updateAndGet(last -> Math.max(last, committed) + 1);
            return RaftCluster.reservation(Ask.prevote(next, 0, 'A'));
        }

        void commitVotes(int count) {
            for (int i = 0; i < count; i++) {
                commit(nextVote());
            }
        }

        /** Commits a command, and waits until all members have the same ledger. */
        void commit(Command command) {
            await("a commit", () -> running.values().stream().anyMatch(member -> commits(member, command)));
            await("equal ledgers", this::hasEqualLedgers);
        }

        boolean hasEqualLedgers() {
            return running.values().stream().map(SweptMember::ledger).distinct().count() == 1;
        }

        private boolean commits(SweptMember member, Command command) {
            if (member.leads() && member.submit(command).join() instanceof Submission.Applied applied) {
                committed = applied.index();
                return true;
            }
            return false;
        }

        /** @throws Exit if a member exits first */
        void await(String what, BooleanSupplier condition) {
            Awaitility.await(what)
                    .atMost(PATIENCE)
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> exit != null || condition.getAsBoolean());
            requireNoExit();
        }

        /** Closes the members side by side, because Ratis waits up to a second for its log thread. */
        @Override
        public void close() {
            List<SweptMember> closing = List.copyOf(running.values());
            running.clear();
            disk = (call, perform) -> perform.accept(0);
            CompletableFuture.allOf(closing.stream()
                            .map(member -> CompletableFuture.runAsync(member::close, task -> new Thread(task).start()))
                            .toArray(CompletableFuture[]::new))
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();
            steps.disks.remove(homes);
        }
    }
}
