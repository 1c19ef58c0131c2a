package io.raftkms.consensus.cluster;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.hello.HelloExchange;
import io.raftkms.consensus.hello.HelloOutcome;
import io.raftkms.consensus.hello.MembershipRole;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.peer.PeerClients;
import io.raftkms.consensus.peer.PeerHandler;
import io.raftkms.consensus.peer.PeerPort;
import io.raftkms.consensus.peer.TrustExchange;
import io.raftkms.consensus.ratis.FollowerAppender;
import io.raftkms.consensus.ratis.FsyncTimer;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.KnownGroups;
import io.raftkms.consensus.ratis.LeaderContact;
import io.raftkms.consensus.ratis.PortBinding;
import io.raftkms.consensus.ratis.RaftTimers;
import io.raftkms.consensus.ratis.RatisProperties;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.ratis.Roster;
import io.raftkms.consensus.ratis.SerialFilter;
import io.raftkms.consensus.ratis.StoredGroup;
import io.raftkms.consensus.ratis.StoredMarks;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.MemberStore;
import io.raftkms.consensus.storage.PeersFile;
import io.raftkms.consensus.storage.PeersStore;
import io.raftkms.consensus.storage.RestoreMark;
import io.raftkms.consensus.storage.StartChecks;
import io.raftkms.consensus.tls.ConnectionProbe;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.consensus.tls.MemberTls;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running member, based on Apache Ratis. At startup it opens its own files, opens the peer port, and sends the hello
 * to the other members. It starts Raft ({@link RunningRaft}) as soon as the other members allow it. If a step fails,
 * everything opened so far is closed again.
 */
public final class RatisClusterMember implements ClusterMember {
    private static final Logger LOG = LoggerFactory.getLogger(RatisClusterMember.class);
    private static final Submission.NoOutcome NOT_RUNNING =
            new Submission.NoOutcome("this member is waiting for hello from other members", Optional.empty(), true);
    private static final Submission.NoOutcome NOT_MIGRATED = new Submission.NoOutcome(
            "no leader has migrated the log to the current version yet", Optional.empty(), true);
    /** These threads handle calls from other members and complete futures; none of that blocks. */
    private static final int CALL_THREADS = 2;

    final MemberSettings settings;
    final GroupLayout layout;
    final Options options;
    final OpenResources opened;
    final ArmedFailStop failStop;
    final MemberTls tls;
    final ExecutorService calls;
    final ExecutorService snapshotWriting;
    final ScheduledExecutorService timer;
    /**
     * Runs the periodic checks that may wait for the disk, so that a hung disk does not block the checks that detect
     * it.
     */
    final ScheduledExecutorService files;
    /** Runs only the periodic checks that give up leadership or exit, so that nothing else can delay them. */
    final ScheduledExecutorService watchdog;

    final MemberStore store;
    final StoredMarks marks;
    final KnownGroups groups = new KnownGroups();
    final LeaderContact contact;
    final Silence silence = new Silence();
    final Roster roster;
    final PeerClients clients;
    final MemberHello hello;
    final LeadershipWatch leadershipWatch;
    private final StoredGroup stored;
    private final PeersStore peers;
    private final HelloExchange exchange;
    private final AtomicBoolean handedOver = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean stands = true;
    private volatile boolean stopping;
    private volatile Supplier<CompletableFuture<Void>> beforeHandover = () -> CompletableFuture.completedFuture(null);
    private volatile Runnable membershipListener = () -> {};
    private boolean resourcesClosed;
    /** Null until Raft runs. */
    private volatile RunningRaft raft;

    /**
     * Settings and services of a member that do not come from its configuration.
     *
     * @param clock checks the validity of certificates
     * @param nanoTime measures how long ago another member was heard from
     * @param random generates the start id
     * @param helloPatience how long a temporary refusal by another member may last, for example because an earlier
     *     start of this member is still running
     * @param submitTimeout the time after which a submission's outcome is considered unknown
     * @param observer is notified of applied entries
     * @param oldestVersion the log version to which a leader migrates; see {@link LogMigration}
     */
    record Options(
            Clock clock,
            LongSupplier nanoTime,
            RandomGenerator random,
            Duration helloPatience,
            Duration submitTimeout,
            RatisTuning tuning,
            AppliedObserver observer,
            int oldestVersion) {}

    /**
     * Checks the member's files and starts it: the peer port, the hello to the others, then Raft. In a single-member
     * cluster, this returns when Raft is running. Otherwise it returns earlier: Raft starts when a majority of the
     * members allows it, and until then {@link #waitingFor} names the missing members.
     *
     * @param handler answers calls from the other members; may be called before this method returns
     * @param failStop terminates the process after a fault during operation, or when another member refuses to let this
     *     one run
     * @param clock checks the validity of certificates
     * @param observer is notified of applied entries; may be called before this method returns
     * @throws MemberFaultException if the member cannot start; the message says why, and everything is closed again
     */
    public static RatisClusterMember start(
            MemberSettings settings, PeerHandler handler, FailStop failStop, Clock clock, AppliedObserver observer)
            throws MemberFaultException {
        Options production = new Options(
                clock,
                System::nanoTime,
                new SecureRandom(),
                Duration.ofSeconds(30),
                settings.timeouts().budget().leaderless(),
                RatisTuning.PRODUCTION,
                observer,
                KnownVersions.oldestWritten());
        return start(settings, handler, failStop, production);
    }

    static RatisClusterMember start(MemberSettings settings, PeerHandler handler, FailStop failStop, Options options)
            throws MemberFaultException {
        ArmedFailStop armed = new ArmedFailStop(failStop);
        OpenResources opened = new OpenResources();
        try {
            RatisClusterMember member = new RatisClusterMember(settings, handler, armed, options, opened);
            member.leadershipWatch.checkSoon();
            member.exchange.start();
            if (member.isAlone() && member.exchange.waitingFor().isEmpty()) {
                member.startRaft();
            }
            return member;
        } catch (MemberFaultException | RuntimeException e) {
            armed.disarm();
            opened.close();
            throw e;
        }
    }

    private RatisClusterMember(
            MemberSettings settings, PeerHandler handler, ArmedFailStop failStop, Options options, OpenResources opened)
            throws MemberFaultException {
        this.settings = settings;
        this.failStop = failStop;
        this.options = options;
        this.opened = opened;
        layout = GroupLayout.of(settings);
        MemberSettings.Member self = layout.self();
        String name = self.id().name();
        SerialFilter.installUnlessSet();
        tls = MemberTls.load(settings, self.host(), options.clock(), handler::refused);
        calls = DaemonThreads.pool("member-" + name, CALL_THREADS);
        opened.add(calls::shutdown);
        timer = DaemonThreads.timer("timer-" + name);
        opened.add(timer::shutdownNow);
        files = DaemonThreads.timer("files-" + name);
        opened.add(files::shutdownNow);
        watchdog = DaemonThreads.timer("watchdog-" + name);
        opened.add(watchdog::shutdownNow);
        ExecutorService greetings = DaemonThreads.pool("hello-" + name, 1);
        opened.add(greetings::shutdown);

        DataDirectory data = new DataDirectory(settings.dataDirectory());
        if (isAlone()) {
            new RestoreMark(data).setIfRestored();
        }
        store = opened.add(new StartChecks(
                        data,
                        settings.clusterId(),
                        settings.self(),
                        layout.directoryName(),
                        RatisProperties.MAX_RECORD.getSizeInt(),
                        options.random(),
                        files,
                        failStop)
                .run());
        marks = new StoredMarks(store);
        peers = opened.add(store.openPeers(failStop));
        PeersFile known = peers.current();
        stored = StoredGroup.of(
                store.memberships(),
                settings.self(),
                settings.members(),
                known.counted().keySet(),
                other -> known.hasListed(other) || tls.trust().isRemoved(other));

        new PortBinding("Raft", settings.bindHost(), self.raftPort()).requireFree(isAlone());
        PortBinding peerPort = new PortBinding("peer", settings.bindHost(), self.peerPort()).requireFree(isAlone());
        roster = new Roster(layout.configured(), this::group, tls.trust()::isRemoved);
        clients = opened.add(new PeerClients(settings, tls, calls, timer, silence));
        stored.everyone().forEach(clients::ensureChannel);
        // Start the clock only now. Checking a long log on a slow disk takes time, and no leader can reach this member
        // during those checks.
        contact = new LeaderContact(System::nanoTime);
        hello = new MemberHello(
                layout, store, peers, this::place, clients, this::missed, greetings, options.nanoTime());
        opened.add(PeerPort.open(peerPort, tls, roster, handler, hello::answer, calls, silence));
        tls.onRenewal(() -> clients.renew(renewed -> raft().ifPresent(running -> running.reconnect(renewed))));
        tls.trust().onRenewal(renewed -> raft().ifPresent(running -> running.reconnect(renewed)));
        opened.add(new TrustExchange(
                        "trust-" + name,
                        tls.trust(),
                        clients::askForTrust,
                        other -> group().voters().contains(other)))
                .start();

        leadershipWatch = opened.add(new LeadershipWatch("leadership-" + name, this::leadership));
        snapshotWriting = DaemonThreads.pool("snapshot-" + name, 1);
        opened.add(snapshotWriting::shutdown);
        exchange = opened.add(hello.exchange(stored, afterHello(), timer, options.helloPatience()));
    }

    private boolean isAlone() {
        return settings.members().size() == 1;
    }

    /**
     * Handles the result of the hello. Unless the cluster has only one member, Raft starts later and on a separate
     * thread, because the threads that handle calls must not block.
     */
    private HelloOutcome afterHello() {
        return new HelloOutcome() {
            @Override
            public void accepted() {
                if (!isAlone()) {
                    DaemonThreads.start("raft-start", RatisClusterMember.this::startRaftLater);
                }
            }

            @Override
            public void refused(MessageCode fault, String text) {
                failStop.halt(fault, text, null);
            }
        };
    }

    private void startRaftLater() {
        // A failed start disarms the fail-stop, so that the cleanup reports no further faults. Report the original
        // fault directly.
        try {
            startRaft();
        } catch (MemberFaultException e) {
            failStop.target.halt(e.fault(), e.getMessage(), e.getCause());
        } catch (RuntimeException | Error e) {
            failStop.target.halt(MessageCode.RAFT_START_FAILED, "Raft did not start: " + PlainCause.of(e), e);
        }
    }

    private synchronized void startRaft() throws MemberFaultException {
        if (!resourcesClosed) {
            store.dropTornTail();
            RunningRaft started = new RunningRaft(this);
            raft = started;
            started.watch();
        }
    }

    Optional<RunningRaft> raft() {
        return Optional.ofNullable(raft);
    }

    /** The newest membership in the log; it has no members while the log is not open. */
    GroupConfiguration loggedGroup() {
        return raft().map(running -> running.view.group()).orElseGet(() -> GroupConfiguration.configured(List.of()));
    }

    /** True if this member has not heard from a leader for so long that it should ask the other members. */
    boolean isLeaderless() {
        return contact.since().compareTo(settings.timeouts().budget().leaderless()) > 0;
    }

    /** Notes the members that have left the committed membership. Does not wait for the disk. */
    void noteRemovals(GroupConfiguration now) {
        if (tls.trust().isOutdatedBy(now) && groups.newestInEffect()) {
            PeersFile known = peers.current();
            Set<MemberId> listed = Stream.concat(known.counted().keySet().stream(), known.peers().keySet().stream())
                    .filter(known::hasListed)
                    .collect(Collectors.toSet());
            // The hello may have listed a member from an entry that arrived after this membership was read.
            if (loggedGroup().index() == now.index()) {
                tls.trust().follow(now, listed);
            }
        }
    }

    private MembershipRole.Found place(MemberId member) {
        if (tls.trust().isRemoved(member)) {
            return new MembershipRole.Found(MembershipRole.REMOVED, true);
        }
        MembershipRole.Found unknown = new MembershipRole.Found(MembershipRole.UNKNOWN, false);
        long read = loggedGroup().index();
        MembershipRole.Found found =
                raft().map(running -> running.view.found(member)).orElse(unknown);
        boolean mayBeOutdated = found.place() == MembershipRole.ABSENT && !isNewest(read);
        return mayBeOutdated ? unknown : found;
    }

    /**
     * Whether the membership with this index is still the newest one. When a leader sends entries again, Ratis briefly
     * falls back to an older membership, which may lack a member.
     */
    boolean isNewest(long index) {
        return groups.newestInEffect() && loggedGroup().index() == index;
    }

    /**
     * Handles a membership change that this member missed: accepts calls from the listed members and opens channels to
     * them. If there is no leader, one of them may also need this member's Raft vote.
     *
     * <p>Configured addresses take precedence over reported ones, as they do over those in the log. The reporting
     * member may not know yet that a member has moved. Reports also arrive after an ordinary election, when this
     * member's log already has the entry, so no later membership change would correct the channel.
     */
    void missed(GroupConfiguration reported) {
        GroupConfiguration group = reported.withAddressesFrom(settings.members());
        group.members().forEach(clients::ensureChannel);
        roster.acceptMessagesFrom(group.ids());
        if (isLeaderless()) {
            groups.missed(group);
        }
    }

    @Override
    public MemberId self() {
        return settings.self();
    }

    @Override
    public Optional<String> waitingFor() {
        return exchange.waitingFor();
    }

    @Override
    public Leadership leadership() {
        return raft().map(RunningRaft::leadership)
                .orElseGet(() -> new Leadership(RaftRole.STARTING, Optional.empty(), 0, false));
    }

    @Override
    public Duration sinceLeaderHeard() {
        return raft().map(RunningRaft::sinceLeaderHeard).orElseGet(contact::since);
    }

    @Override
    public CompletableFuture<Void> firstLeaderCommit() {
        return contact.firstCommit().copy();
    }

    @Override
    public void onLeadership(Consumer<Leadership> listener) {
        leadershipWatch.onLeadership(listener);
    }

    /**
     * Sets the listener that runs once now, and then whenever this member learns that a membership is committed. The
     * listener may wait for the disk.
     */
    public void onMembership(Runnable listener) {
        membershipListener = listener;
        announceMembership();
    }

    void announceMembership() {
        files.execute(membershipListener);
    }

    @Override
    public boolean caughtUp() {
        return raft().map(running -> running.stateMachine.hasReplayed()).orElse(false);
    }

    @Override
    public boolean hasRecorded(KeyId key) {
        return marks.hasRecorded(key);
    }

    @Override
    public int recordedKeyCount() {
        return marks.recordedKeyCount();
    }

    @Override
    public LedgerState ledger() {
        return raft().map(running -> running.stateMachine.ledger()).orElse(LedgerState.EMPTY);
    }

    @Override
    public CompletableFuture<Submission> submit(Command command) {
        return command instanceof Command.Lower
                ? beforeHandover.get().thenComposeAsync(_ -> submitNow(command), calls)
                : submitNow(command);
    }

    private CompletableFuture<Submission> submitNow(Command command) {
        return raft().map(running -> running.migration.isDue()
                        ? CompletableFuture.<Submission>completedFuture(NOT_MIGRATED)
                        : running.submission.submit(command))
                .orElseGet(() -> CompletableFuture.completedFuture(NOT_RUNNING));
    }

    @Override
    public CompletableFuture<Optional<String>> ledgerIsCurrent() {
        // A follower would forward the read to the leader, using a call that the Raft port does not accept.
        if (raft().isPresent() && !leadership().ready()) {
            return CompletableFuture.completedFuture(Optional.of("this member is not the leader"));
        }
        return raft().map(running -> running.submission.ledgerIsCurrent())
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.of(NOT_RUNNING.reason())));
    }

    @Override
    public boolean followerHas(MemberId follower, long index) {
        return appender(follower).filter(one -> one.followerHas(index)).isPresent();
    }

    @Override
    public OptionalLong announceCommit(MemberId follower, long index) {
        OptionalLong term = followerHas(follower, index) ? raft.notices.termOfCommit(index) : OptionalLong.empty();
        if (term.isEmpty()) {
            appender(follower).ifPresent(one -> one.announceCommit(index));
        }
        return term;
    }

    @Override
    public LedgerState expectedLedger() {
        return raft().map(running -> running.stateMachine.expectedLedger(running.division.getRaftLog()))
                .orElse(LedgerState.EMPTY);
    }

    @Override
    public CompletableFuture<Void> nextAppend() {
        return raft().map(running -> running.stateMachine.nextAppend()).orElseGet(CompletableFuture::new);
    }

    @Override
    public void learnCommit(MemberId leader, long term, long index) {
        raft().ifPresent(running -> running.notices.deliver(GroupLayout.peerId(leader), term, index));
    }

    private Optional<FollowerAppender> appender(MemberId follower) {
        return raft().map(running -> running.appenders.get(GroupLayout.peerId(follower)))
                .filter(FollowerAppender::isRunning);
    }

    @Override
    public CompletableFuture<byte[]> callSign(MemberId to, byte[] request, Duration deadline) {
        return clients.sign(to, request, deadline);
    }

    @Override
    public CompletableFuture<byte[]> callStatus(MemberId to, byte[] request, Duration deadline) {
        return clients.status(to, request, deadline);
    }

    /**
     * Like {@link #callStatus}, but for sending a secret. Uses a dedicated connection, whose handshake fails unless the
     * other member presents the certificate with the given fingerprint.
     */
    public CompletableFuture<byte[]> callStatusOfCertificate(
            MemberSettings.Member to, String fingerprint, byte[] request, Duration deadline) {
        return clients.statusOfCertificate(to, fingerprint, request, deadline);
    }

    @Override
    public boolean canCallOverRaft(MemberId other) {
        return raft().filter(running -> running.connections.canCall(other)).isPresent();
    }

    @Override
    public Set<MemberId> membersUnableToCall() {
        return hello.membersUnableToCall();
    }

    @Override
    public void acceptMessagesFrom(Set<MemberId> members) {
        roster.acceptMessagesFrom(members);
    }

    @Override
    public CompletableFuture<MemberId> transferLeadership(Optional<MemberId> to, Duration timeout) {
        return raft().map(running -> running.transfer.start(to, beforeHandover, timeout))
                .orElseGet(RatisClusterMember::noTransferYet);
    }

    @Override
    public CompletableFuture<Void> stepDown(Duration timeout) {
        return raft().map(running -> running.transfer.stepDown(beforeHandover, timeout))
                .orElseGet(RatisClusterMember::noTransferYet);
    }

    @Override
    public void beforeHandover(Supplier<CompletableFuture<Void>> preparation) {
        beforeHandover = preparation;
    }

    private static <T> CompletableFuture<T> noTransferYet() {
        return CompletableFuture.failedFuture(new TransferException("Raft is not running on this member yet", null));
    }

    /** {@inheritDoc} Takes effect at the next election. */
    @Override
    public void standForElection(boolean now) {
        stands = now;
    }

    /**
     * Call this before the handover of a member that stops. From now on it neither stands for election, nor helps a rival
     * of its successor. Otherwise a successor whose first heartbeat is late would lose its term to a second election.
     */
    public void prepareToStop() {
        stopping = true;
        raft().ifPresent(running -> running.patience.resume());
    }

    /**
     * True if this member may request Raft votes now: it stands for election, and Ratis would count the votes using the
     * newest membership that this member knows. Checked right before each vote request is sent. A member does not stand
     * during a truncation of its log, because it could commit nothing until the truncation is durable.
     *
     * <p>If false, this member also refuses a leader's request to become a candidate. Ratis keeps its timers running
     * and loses each pre-vote, which does not raise the term. The member follows, votes and replicates as usual.
     *
     * <p>Ratis's own mechanism for pausing elections is not used. A follower that loses its leader during such a pause
     * stops its timer and never starts another one, even after the pause ends.
     */
    boolean mayRequestVotes() {
        return stands
                && !stopping
                && groups.newestInEffect()
                && raft().filter(running -> running.stall.isStalled() || running.durable.isTruncating())
                        .isEmpty();
    }

    /** Cuts this member off from the others for a drill. */
    public Silence silence() {
        return silence;
    }

    public MemberCertificates certificates() {
        return tls;
    }

    /** Diagnoses connections from this member. */
    public ConnectionProbe probe() {
        return tls.probe();
    }

    /** {@inheritDoc} See {@link StoredGroup} for the time before Raft runs. */
    @Override
    public GroupConfiguration group() {
        return raft().map(running -> running.view.group()).orElseGet(stored::group);
    }

    @Override
    public CompletableFuture<GroupConfiguration> changeGroup(
            GroupChange change, GroupConfiguration from, Duration timeout) {
        return raft().map(running -> running.changes.start(change, from, timeout))
                .orElseGet(() -> CompletableFuture.failedFuture(new GroupChangeException(
                        GroupChangeFailure.NOT_LEADER, "Raft is not running on this member yet", null)));
    }

    @Override
    public void onFsync(LongConsumer listener) {
        fsync().setListener(listener);
    }

    @Override
    public Duration fsyncUnderWay() {
        Duration fsync = fsync().underWay();
        Duration stalled = raft().map(running -> running.stall.waited()).orElse(Duration.ZERO);
        return fsync.compareTo(stalled) > 0 ? fsync : stalled;
    }

    private FsyncTimer fsync() {
        return RaftTimers.fsync(RaftGroupMemberId.valueOf(GroupLayout.peerId(self()), layout.groupId())
                .toString());
    }

    /** {@inheritDoc} Lists only the members while Raft is not running. */
    @Override
    public GroupStatus status() {
        Leadership leadership = leadership();
        return raft().map(running -> running.view.status(leadership))
                .orElseGet(() -> new GroupStatus(
                        leadership,
                        -1,
                        -1,
                        stored.group().members().stream()
                                .map(member -> new GroupStatus.Member(
                                        member.id(),
                                        member.host() + ":" + member.raftPort(),
                                        roleBeforeRaft(member, leadership),
                                        Optional.empty(),
                                        Optional.empty()))
                                .toList()));
    }

    private RaftRole roleBeforeRaft(MemberSettings.Member member, Leadership own) {
        if (member.id().equals(self())) {
            return own.role();
        }
        return member.listener() ? RaftRole.LISTENER : RaftRole.FOLLOWER;
    }

    /** Exposes this member's Raft instance to load and fault tests. Raft must be running. */
    RunningRaft running() {
        return raft().orElseThrow();
    }

    @Override
    public Optional<MemberId> handOverLeadership(Duration timeout) {
        boolean leads = leadership().role() == RaftRole.LEADER
                && running().view.voters().size() > 1;
        if (!handedOver.compareAndSet(false, true) || !leads) {
            return Optional.empty();
        }
        try {
            // The transfer has its own timeout; this one only limits the wait for a reply that never comes.
            return Optional.of(transferLeadership(Optional.empty(), timeout)
                    .get(timeout.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("shutting down while still leader: {}", e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    /** Hands leadership over first, while everything still works, then closes Raft, and the ports last. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            handOverLeadership(settings.timeouts().budget().leaderless());
            closeResources();
        }
    }

    /** Closes without handing leadership over: to the other members this looks like a killed process. */
    void closeAtOnce() {
        closed.set(true);
        closeResources();
    }

    private synchronized void closeResources() {
        resourcesClosed = true;
        silence.endForGood();
        opened.close();
    }

    /** Forwards faults until the member begins to close. Faults during the shutdown are only logged. */
    static final class ArmedFailStop implements FailStop {
        private final FailStop target;
        private volatile boolean armed = true;

        ArmedFailStop(FailStop target) {
            this.target = target;
        }

        @Override
        public void halt(MessageCode fault, String detail, Throwable cause) {
            if (armed) {
                // Do not log before this call: blocked log output must not prevent the member from exiting.
                target.halt(fault, detail, cause);
            } else {
                LOG.debug("While closing: {}: {}", fault, detail);
            }
        }

        /** False once the member has begun to close. */
        boolean isArmed() {
            return armed;
        }

        void disarm() {
            armed = false;
        }
    }

    /**
     * The resources that a member has opened so far. Closes them in reverse order, and continues if one fails to close.
     */
    static final class OpenResources implements AutoCloseable {
        private final Deque<AutoCloseable> resources = new ArrayDeque<>();

        <T extends AutoCloseable> T add(T resource) {
            resources.push(resource);
            return resource;
        }

        @Override
        public void close() {
            while (!resources.isEmpty()) {
                try {
                    resources.pop().close();
                } catch (Exception e) {
                    LOG.warn("a component did not shut down cleanly", e);
                }
            }
        }
    }
}
