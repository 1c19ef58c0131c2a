package io.raftkms.consensus.cluster;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.Ticks;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.ratis.Acknowledgements;
import io.raftkms.consensus.ratis.CommitNotices;
import io.raftkms.consensus.ratis.DivisionView;
import io.raftkms.consensus.ratis.DivisionWatch;
import io.raftkms.consensus.ratis.DurabilityWatch;
import io.raftkms.consensus.ratis.DurableLog;
import io.raftkms.consensus.ratis.DurableVoteRpc;
import io.raftkms.consensus.ratis.DurableVoteRpc.ElectionParts;
import io.raftkms.consensus.ratis.ElectionBackoff;
import io.raftkms.consensus.ratis.ElectionRole;
import io.raftkms.consensus.ratis.ElectionTimeoutMax;
import io.raftkms.consensus.ratis.FollowerAppender;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.GroupLog;
import io.raftkms.consensus.ratis.GroupRecord;
import io.raftkms.consensus.ratis.LeaderDisconnect;
import io.raftkms.consensus.ratis.LedgerStateMachine;
import io.raftkms.consensus.ratis.MemberThreads;
import io.raftkms.consensus.ratis.PauseWatch;
import io.raftkms.consensus.ratis.PortBinding;
import io.raftkms.consensus.ratis.RaftConnections;
import io.raftkms.consensus.ratis.RaftGate;
import io.raftkms.consensus.ratis.RatisProperties;
import io.raftkms.consensus.ratis.SettingAssertions;
import io.raftkms.consensus.ratis.StalledLeader;
import io.raftkms.consensus.ratis.StepDownWait;
import io.raftkms.consensus.ratis.StorageStart;
import io.raftkms.consensus.ratis.UnreachableVoters;
import io.raftkms.consensus.ratis.VoteGracePeriod;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DirectoryWatch;
import io.raftkms.consensus.storage.VoteDirectoryFsync;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's Raft instance, which starts once the other members allow it; see {@link RatisClusterMember}. The
 * constructor creates the state machine, the port and the server, and then the components that need a running server.
 * Finally, {@link #watch} starts the periodic checks.
 */
final class RunningRaft {
    private static final Logger LOG = LoggerFactory.getLogger(RunningRaft.class);

    /** How long a leader of 0.3.1 may take to tell its version. */
    private static final Duration VERSION_ANSWER = Duration.ofSeconds(5);

    private static final Duration DISK_AND_RAFT_WATCHED_EVERY = Duration.ofMillis(200);
    private static final Duration FORCED_TOLD_EVERY = Duration.ofSeconds(1);
    /** Far below every limit that callers compare {@link #sinceLeaderHeard} with. */
    private static final Duration FRESH = Duration.ofMillis(250);

    final RaftServer.Division division;
    final DivisionView view;
    final LedgerStateMachine stateMachine;
    final DurableLog durable;
    final InProcessSubmission submission;
    final LogMigration migration;
    final LeadershipTransfer transfer;
    final GroupChanges changes;
    final RaftConnections connections;
    final CommitNotices notices;
    final StalledLeader stall;
    final VoteGracePeriod patience;
    /** The newest appender for each follower. The appenders are stopped if this member is no longer the leader. */
    final Map<RaftPeerId, FollowerAppender> appenders = new ConcurrentHashMap<>();

    private final RatisClusterMember member;
    private final FailoverBudget budget;
    private final RemovalWatch removal;
    private final MemberThreads threads;
    private final VoteDirectoryFsync votes;
    private final UnreachableVoters away = new UnreachableVoters(System::nanoTime);
    private final RaftServer server;
    private final Acknowledgements acknowledgements;
    private final RepeatedFailures failedChecks = new RepeatedFailures();
    private GroupConfiguration lastGroup = GroupConfiguration.configured(List.of());

    /**
     * Starts Raft.
     *
     * @throws MemberFaultException if the server does not start; in that case it is closed again
     */
    RunningRaft(RatisClusterMember member) throws MemberFaultException {
        this.member = member;
        MemberSettings settings = member.settings;
        budget = settings.timeouts().budget();
        removal = new RemovalWatch(member);
        stall = new StalledLeader(this::progress, member.leadershipWatch::checkSoon, System::nanoTime);
        threads = new MemberThreads(settings.self(), member.failStop);
        votes = member.store.voteDirectory(this::haltForVoteFile, threads::otherElectionWrites);
        patience = new VoteGracePeriod(budget.voteGrace(), System::nanoTime);
        GroupRecord groupRecord =
                new GroupRecord(member.store.groupFile(), member.store.installation(), member.groups, member.failStop);
        stateMachine = new LedgerStateMachine(
                member.marks,
                member.failStop,
                groupRecord,
                this::leads,
                member.leadershipWatch::checkSoon,
                member.snapshotWriting,
                member.hello::recordAcknowledgements,
                member.options.observer(),
                removal::closed);
        durable = stateMachine.durableLog();
        RaftGate gate = member.opened.add(new RaftGate(
                member.layout.self(),
                member.store.run().startId(),
                member::mayRequestVotes,
                member.roster,
                member.tls,
                member.groups,
                groupRecord,
                durable,
                threads,
                patience,
                member.silence,
                leader -> member.clients.status(leader, new byte[0], VERSION_ANSWER)));
        ScheduledExecutorService electionTimer =
                DaemonThreads.timer("election-" + settings.self().name());
        member.opened.add(electionTimer::shutdownNow);
        LeaderDisconnect disconnect = new LeaderDisconnect(
                budget, voter -> GroupLayout.memberId(voter).isWitness(), electionTimer);
        server = server((port, types) -> gate.customize(port, types).intercept(disconnect));
        try {
            division = server.getDivision(member.layout.groupId());
        } catch (IOException e) {
            throw new MemberFaultException(
                    MessageCode.RAFT_START_FAILED, "Cannot find the Raft group: " + e.getMessage(), e);
        }
        purgeBehindSnapshot();
        gate.raftStarted(division);
        member.groups.raftStarted(GroupLog.of(division));

        view = new DivisionView(division, settings.members(), stateMachine::hasReplayed);
        view.changedAddresses()
                .forEach(moved -> LOG.info(
                        "new address of member {}. Set the new address in raftkms.toml on every member. If a member"
                                + " still cannot reach the new address, run `" + Remedy.named("cluster replace")
                                + "` to replace the"
                                + " member that moved",
                        moved));
        acknowledgements = new Acknowledgements(division, this::acknowledged, member.hello);
        member.hello.acknowledgements(acknowledgements::record);
        Duration silent = budget.takeOver();
        connections = new RaftConnections(server, division);
        disconnect.raftStarted(division, connections::isOpen);
        transfer = new LeadershipTransfer(server, member.layout.groupId(), settings.self(), view, connections, silent);
        submission = new InProcessSubmission(
                server, division, stateMachine, appenders.values(), member.calls, member.options.submitTimeout());
        migration = new LogMigration(
                member.options.oldestVersion(),
                () -> stateMachine.ledger().version(),
                () -> view.leadership(transfer.steppingDown()).ready(),
                submission::submit);
        changes = new GroupChanges(
                server, member.layout.groupId(), settings.self(), view, this::leadership, member.clients, silent);
        notices = new CommitNotices(division);
    }

    /**
     * Ratis does not purge after the snapshot of a stop, and counts the entries until the next snapshot from there.
     * Without this, the log of a member that restarts often would fill its heap.
     */
    private void purgeBehindSnapshot() {
        SnapshotInfo snapshot = stateMachine.getLatestSnapshot();
        if (snapshot != null && member.options.tuning().purgeBeyondSlowest()) {
            division.getRaftLog().purge(snapshot.getIndex());
        }
    }

    /** Replaces Raft's connections to a member after either end has renewed its certificate. Does not block. */
    void reconnect(MemberId other) {
        connections.reconnect(other);
        FollowerAppender appender = appenders.get(GroupLayout.peerId(other));
        if (appender != null) {
            appender.reopenStreams();
        }
    }

    /** Cheap enough to call for every signature. */
    private Map<MemberStart, Long> acknowledged() {
        Map<MemberStart, Long> indexes = new HashMap<>();
        for (FollowerAppender appender : appenders.values()) {
            if (appender.isRunning()) {
                appender.acknowledged().ifPresent(one -> indexes.put(one.by(), one.index()));
            }
        }
        return indexes;
    }

    private RaftServer server(GrpcServices.Customizer gate) throws MemberFaultException {
        MemberSettings settings = member.settings;
        GroupLayout layout = member.layout;
        RaftProperties properties = RatisProperties.of(settings, layout.self(), member.options.tuning());
        Parameters parameters = new Parameters();
        GrpcConfigKeys.TLS.setConf(parameters, member.tls.forRatis());
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, gate);
        DurableVoteRpc.install(
                properties,
                parameters,
                new ElectionParts(
                        votes,
                        member::mayRequestVotes,
                        member.hello::voted,
                        away,
                        patience,
                        member.silence,
                        stall::isStalled,
                        appender -> appenders.put(appender.getFollowerId(), appender)));
        PortBinding port = new PortBinding(
                        "Raft", settings.bindHost(), layout.self().raftPort())
                .requireFree(settings.members().size() == 1);
        GrpcConfigKeys.Server.setPort(properties, port.port());
        // The members to use while the log has no configuration entry.
        RaftGroup group = layout.group(member.store.identity().joins());
        SettingAssertions.check(properties, group.getPeers());
        neverExit();

        RaftServer started = null;
        try {
            started = RaftServer.newBuilder()
                    .setServerId(GroupLayout.peerId(settings.self()))
                    .setGroup(group)
                    .setOption(StorageStart.prepare(properties, layout.directory()))
                    .setProperties(properties)
                    .setParameters(parameters)
                    .setStateMachineRegistry(StepDownWait.registry(properties, budget.afterStepDown(), stateMachine))
                    .setThreadGroup(threads)
                    .build();
            started.start();
            SettingAssertions.check(
                    started.getProperties(),
                    started.getDivision(layout.groupId()).getRaftConf().getAllPeers());
        } catch (IOException | RuntimeException | MemberFaultException e) {
            // Otherwise Ratis would report the cleanup as another fault.
            member.failStop.disarm();
            if (started != null) {
                try {
                    started.close();
                } catch (IOException | RuntimeException closing) {
                    e.addSuppressed(closing);
                }
            }
            throw e instanceof MemberFaultException fault ? fault : startFailure(port, e);
        }
        member.opened.add(started);
        member.opened.add(member.failStop::disarm);
        return started;
    }

    /**
     * Prevents Ratis from terminating the process. By default, Ratis exits if it cannot bind its port, and installs its
     * own uncaught exception handler for that purpose. After this call, Ratis throws an exception instead, and the
     * previous handler is back in place.
     */
    private static void neverExit() {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(before);
    }

    private void haltForVoteFile(MessageCode fault, String detail, Throwable cause) {
        stateMachine.haltForVoteFile(fault, detail, cause);
    }

    private static MemberFaultException startFailure(PortBinding port, Exception failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof MemberFaultException fault) {
                return fault;
            }
        }
        if (failure instanceof ExitUtils.ExitException || PortBinding.isBindFailure(failure)) {
            return port.bindFailure(failure);
        }
        return new MemberFaultException(
                MessageCode.RAFT_START_FAILED, "Raft did not start: " + failure.getMessage(), failure);
    }

    /**
     * Called for each new leader, before the first entry of its term is accepted. Ensures that the Raft vote file does
     * not hold an older term.
     */
    private void leads(RaftPeerId leader, long term) {
        if (leader.equals(GroupLayout.peerId(member.self()))) {
            votes.forceOwnVote(term, leader.toString());
        } else {
            votes.forceTerm(term);
            away.markReachable(leader);
        }
    }

    /** Starts all periodic tasks. */
    void watch() throws MemberFaultException {
        MemberSettings.Timeouts timeouts = member.settings.timeouts();
        PauseWatch pauses = new PauseWatch(budget, this::ledTerm, transfer::steppingDown, System::nanoTime);
        every(RaftConnections.CHECK_INTERVAL, unlessSilent(connections::connect));
        every(RaftConnections.PROBE, unlessSilent(() -> probe(pauses.isStarved())));
        member.leadershipWatch.checkSoon();

        SnapshotInfo snapshot = stateMachine.getLatestSnapshot();
        long atStart = snapshot == null ? -1 : snapshot.getIndex();
        Runnable noteApplied = () -> member.contact.applied(division.getInfo().getLastAppliedIndex(), atStart);
        long pause = timeouts.min().dividedBy(3).toNanos();
        ScheduledFuture<?> look =
                member.timer.scheduleWithFixedDelay(() -> guard(noteApplied), pause, pause, TimeUnit.NANOSECONDS);
        member.contact.firstCommit().thenRun(() -> look.cancel(false));
        member.contact.firstCommit().thenRun(patience::end);

        ElectionBackoff backoff = new ElectionBackoff(
                timeouts,
                max -> ElectionTimeoutMax.set(division.properties(), max),
                pauses::isStarved,
                System::nanoTime);
        backoff.observe(electionProgress());

        // LeaderContact needs only one observation per election timeout, but a tick may be late.
        every(
                budget.heartbeat(),
                migration,
                member.leadershipWatch,
                submission::expireOverdue,
                () -> view.observe(member.contact),
                () -> backoff.observe(electionProgress()),
                this::followGroup,
                member.groups::observe);
        every(RemovalWatch.CHECK_INTERVAL, removal);
        every(
                member.files,
                FORCED_TOLD_EVERY,
                new DurabilityWatch(division, durable, acknowledgements, votes::forcedTerm, member.hello));
        every(member.watchdog, StalledLeader.CHECK_INTERVAL, stall);
        every(member.watchdog, PauseWatch.CHECK_INTERVAL, pauses);
        every(
                member.watchdog,
                DISK_AND_RAFT_WATCHED_EVERY,
                new DivisionWatch(
                        server,
                        division,
                        durable,
                        threads::isElectionRunning,
                        () -> view.othersAreAhead(durable),
                        removal::closed,
                        member.failStop,
                        System::nanoTime));
        every(
                member.files,
                DISK_AND_RAFT_WATCHED_EVERY,
                DirectoryWatch.of(
                        new DataDirectory(member.settings.dataDirectory()),
                        member.layout.directoryName(),
                        member.failStop));
    }

    private ElectionBackoff.Progress electionProgress() {
        return new ElectionBackoff.Progress(
                division.getInfo().getCurrentTerm(),
                stateMachine.getLastAppliedTermIndex().getTerm(),
                member.contact.since(),
                !member.contact.firstCommit().isDone(),
                electionRole());
    }

    private ElectionRole electionRole() {
        if (!division.getInfo().isLeader()) {
            return ElectionRole.OTHER;
        }
        return connections.areAllOpen() ? ElectionRole.LEADER : ElectionRole.LEADER_WITHOUT_A_MEMBER;
    }

    /** The first handshakes of a starved member take many seconds, and a new connection would begin them again. */
    private void probe(boolean starved) {
        if (starved && !member.contact.firstCommit().isDone()) {
            connections.probe(FailoverBudget.probeAnswer(budget.longestBackoff()));
        } else {
            connections.probe();
        }
    }

    private OptionalLong ledTerm() {
        return division.getInfo().isLeader()
                ? OptionalLong.of(division.getInfo().getCurrentTerm())
                : OptionalLong.empty();
    }

    private boolean anyFollowerIsAhead() {
        long applied = division.getInfo().getLastAppliedIndex();
        for (FollowerAppender appender : appenders.values()) {
            if (appender.quicklyWritten() > applied) {
                return true;
            }
        }
        return false;
    }

    private long quicklyWrittenByMajority() {
        Set<MemberId> voters = view.voters();
        return appenders.values().stream()
                .filter(one -> one.isRunning() && voters.contains(GroupLayout.memberId(one.getFollowerId())))
                .map(FollowerAppender::quicklyWritten)
                .sorted(Comparator.reverseOrder())
                .skip(voters.size() / 2)
                .findFirst()
                .orElse(RaftLog.INVALID_LOG_INDEX);
    }

    /** Runs twenty times a second, so it counts the voters only if the result can matter. */
    private StalledLeader.Progress progress() {
        long quickOthers = anyFollowerIsAhead() ? quicklyWrittenByMajority() : RaftLog.INVALID_LOG_INDEX;
        RaftLog log = division.getRaftLog();
        return new StalledLeader.Progress(
                quickOthers,
                durable.index(),
                log.getLastCommittedIndex(),
                division.getInfo().getLastAppliedIndex(),
                stateMachine.isWritingLog());
    }

    private Runnable unlessSilent(Runnable task) {
        return () -> {
            if (!member.silence.isOn()) {
                task.run();
            }
        };
    }

    /** Updates the removed members, the channels and the hello when the membership in this member's log changes. */
    private void followGroup() {
        GroupConfiguration now = view.group();
        member.noteRemovals(now);
        if (now.equals(lastGroup)) {
            return;
        }
        if (now.index() >= 0) {
            now.members().forEach(member.clients::ensureChannel);
            member.hello.membershipChanged(now);
        }
        if (now.index() >= 0 && now.settled()) {
            member.clients.setMembers(now.members());
            member.announceMembership();
            if (lastGroup.index() >= 0 && !now.ids().equals(lastGroup.ids())) {
                LOG.info("membership changed: voters {}, listeners {}", now.voters(), now.listeners());
            }
        }
        lastGroup = now;
    }

    private void every(Duration period, Runnable... tasks) {
        every(member.timer, period, tasks);
    }

    /** Runs all tasks one after the other at each tick; if one fails, the others still run. */
    private void every(ScheduledExecutorService thread, Duration period, Runnable... tasks) {
        Ticks.repeat(thread, period, period, () -> {
            for (Runnable task : tasks) {
                guard(task);
            }
        });
    }

    private void guard(Runnable task) {
        try {
            task.run();
            failedChecks.end(task);
        } catch (RuntimeException e) {
            if (member.failStop.isArmed() && failedChecks.isNew(task, e.toString())) {
                LOG.warn("a periodic check failed; it will run again", e);
            } else {
                LOG.debug("a periodic check failed again, or while Raft was shutting down", e);
            }
        } catch (Error e) {
            member.failStop.halt(MessageCode.RAFT_WORKER_DEAD, "A periodic check failed with a fatal error", e);
            throw e;
        }
    }

    Leadership leadership() {
        return view.leadership(transfer.steppingDown() || stall.isStalled() || migration.isDue());
    }

    /**
     * The time since a leader last showed that it is alive. Called several times for each signature, so it asks Ratis
     * only if the last known contact is not recent. A stalled member is considered leaderless immediately, because it
     * cannot follow the next leader before its disk has stored the new term.
     */
    Duration sinceLeaderHeard() {
        Duration since = member.contact.since();
        if (stall.isStalled()) {
            return since.plus(budget.leaderless());
        }
        if (since.compareTo(FRESH) < 0) {
            return since;
        }
        view.observe(member.contact);
        return member.contact.since();
    }
}
