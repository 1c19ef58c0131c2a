package io.raftkms.consensus.ratis;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.AppliedObserver.AppliedEntry;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Snapshot;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.ledger.UnknownEntryException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.LedgerSnapshots.SnapshotFiles;
import io.raftkms.consensus.ratis.LedgerSnapshots.SnapshotWriter;
import io.raftkms.consensus.storage.DiskFault;
import io.raftkms.consensus.storage.KnownLog;
import io.raftkms.consensus.storage.LogDirectory;
import io.raftkms.consensus.storage.LogPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects the ledger to Ratis: decodes committed entries, passes them to the ledger and publishes the new state.
/// Makes no decisions itself.
///
/// These events terminate the process with a [MessageCode]:
///
/// | Event                                                             | Fault                              |
/// |-------------------------------------------------------------------|------------------------------------|
/// | entry of an unknown version or kind                               | `ENTRY_UNKNOWN`                    |
/// | entry contradicts watermark or run record                         | the fault that they report         |
/// | the log is truncated below an entry applied in this run or before | `WATERMARK_REGRESSION`             |
/// | an installed snapshot ends before the last applied entry          | `WATERMARK_REGRESSION`             |
/// | anything else thrown while applying                               | `APPLY_FAILED`                     |
/// | snapshot unreadable                                               | `SNAPSHOT_DAMAGED`                 |
/// | a snapshot, the log or the membership file could not be written   | see [DiskFault#kind]               |
/// | Ratis abandons the installation of a snapshot                     | `RAFT_CLOSED`                      |
/// | Ratis shuts itself down                                           | `RAFT_CLOSED`, or `MEMBER_REMOVED` |
public final class LedgerStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(LedgerStateMachine.class);
    private static final Duration IDLE_CHECKED_EVERY = Duration.ofMillis(5);

    private final MarkGuard guard;
    private final FailStop failStop;
    private final GroupRecord groups;
    private final KnownLeader leaders;
    private final Runnable leadershipMoved;
    private final LedgerSnapshots storage = new LedgerSnapshots();
    private final SnapshotWriter snapshots;
    private final Runnable beforeRelease;
    private final AppliedObserver observer;
    private final Consumer<String> closed;
    private final Executor snapshotWriting;
    private final DurableLog durable = new DurableLog();
    private final LogTasks logTasks;

    /** The last entry of the newest received snapshot that this run has put in place. */
    private volatile long published = RaftLog.INVALID_LOG_INDEX;

    private volatile CompletableFuture<Void> installationCheck = CompletableFuture.completedFuture(null);

    /** Present from the publication of a received snapshot until the ledger is loaded from it. */
    private volatile Optional<Installing> installing = Optional.empty();

    /** The thread that takes snapshots, and purges the log after them. */
    private volatile Thread purging;

    /** @param replaced the newest snapshot before the received one */
    private record Installing(Optional<SnapshotInfo> replaced) {}

    private volatile FailStop voteFailStop;

    /** Written only by Ratis's applying thread. */
    private volatile LedgerState state = LedgerState.EMPTY;

    /** Mirrors {@link #state}, for readers that also need its log index. */
    private volatile AppliedLedger indexed = new AppliedLedger(LedgerState.EMPTY, RaftLog.INVALID_LOG_INDEX);

    private final AtomicReference<CompletableFuture<Void>> nextAppend =
            new AtomicReference<>(new CompletableFuture<>());

    /**
     * @param groups is notified of each membership that Ratis has written to its file
     * @param leaders is notified of each new leader, before the first entry of its term is accepted
     * @param leadershipMoved runs when leadership may have changed; must return immediately
     * @param snapshotWriting writes snapshots, which can take as long as an fsync of the data of all keys
     * @param beforeRelease records which followers have acknowledged an applied entry, before its answer can be
     *     released; must return immediately
     * @param observer is notified of applied entries; cannot affect the state machine
     * @param closed is told how Ratis shut itself down; terminates the process
     */
    public LedgerStateMachine(
            MarkGuard guard,
            FailStop failStop,
            GroupRecord groups,
            KnownLeader leaders,
            Runnable leadershipMoved,
            Executor snapshotWriting,
            Runnable beforeRelease,
            AppliedObserver observer,
            Consumer<String> closed) {
        this.guard = guard;
        this.failStop = failStop;
        this.voteFailStop = failStop;
        this.groups = groups;
        this.leaders = leaders;
        this.leadershipMoved = leadershipMoved;
        this.snapshots = new SnapshotWriter(storage, snapshotWriting, failStop);
        this.beforeRelease = beforeRelease;
        this.observer = observer;
        this.closed = closed;
        this.snapshotWriting = snapshotWriting;
        this.logTasks = new LogTasks(guard.logDirectory(), durable, failStop);
    }

    public LedgerState ledger() {
        return state;
    }

    /** The state that the ledger will have if all entries of this member's log are committed. */
    public LedgerState expectedLedger(RaftLog log) {
        return indexed.withRestOf(log);
    }

    /** Completes when a leader's next command is appended to this member's log. */
    public CompletableFuture<Void> nextAppend() {
        return nextAppend.get();
    }

    /**
     * Ratis calls this on a follower just before it appends the entry. It holds the log's write lock, so another thread
     * that reads the log from now on finds the entry.
     */
    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        nextAppend.getAndSet(new CompletableFuture<>()).complete(null);
        return super.startTransaction(entry, role);
    }

    public DurableLog durableLog() {
        return durable;
    }

    /** True while the log writer is working or waiting for the disk. Takes no lock. */
    public boolean isWritingLog() {
        return !logTasks.isIdle();
    }

    /** The fail-stop for readers of the Raft vote file; see {@link SerialVoteFile#haltAfterWrite}. */
    public void haltForVoteFile(MessageCode fault, String detail, Throwable cause) {
        voteFailStop.halt(fault, detail, cause);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage) throws IOException {
        super.initialize(server, groupId, raftStorage);
        groups.attachTo(division());
        groups.requireLoaded(division().getRaftConf().getLogEntryIndex());
        SerialVoteFile votes = SerialVoteFile.install(raftStorage, failStop, this::logOpened);
        voteFailStop = votes::haltAfterWrite;
        guard.logDirectory().keepFirstVote();
        RaftTimers.attachToNextLog(logTasks);
        groups.beforeInstallation(this::prepareInstallation);
        storage.init(raftStorage);
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    private void logOpened(long term) throws IOException {
        RaftLog log = division().getRaftLog();
        guard.requireLoaded(term, log.getNextIndex() - 1);
        durable.attachTo(log);
    }

    /** Called after a newer snapshot was put in place, while the state machine was paused. */
    @Override
    public synchronized void reinitialize() throws IOException {
        installing = Optional.empty();
        getLifeCycle().startAndTransition(this::load, IOException.class);
        snapshots.resume();
        leadershipMoved.run();
    }

    /**
     * Waits until the log is written and applied. An installation discards the log writer's queue and resets its indexes
     * without a lock, and writes the membership through the same temporary file as the applying thread. No entries
     * arrive meanwhile. {@link DivisionWatch} ends the process if entries stay unwritten.
     *
     * <p>If the log has the snapshot's last entry, the snapshot only proves that this entry is committed. Ratis then
     * skips the installation, after which its log writer would continue in the middle of the log.
     */
    private void prepareInstallation(TermIndex snapshot) {
        installationCheck.join();
        RaftLog log = division().getRaftLog();
        await(() -> durable.index() >= log.getNextIndex() - 1 && logTasks.isIdle());
        if (log.contains(snapshot)) {
            // Ratis gives up if it has to wait a second for the log's lock.
            await(() -> log.updateCommitIndex(snapshot.getIndex(), snapshot.getTerm(), false)
                    || log.getLastCommittedIndex() >= snapshot.getIndex());
        }
        await(() -> indexed.index() >= log.getLastCommittedIndex() && logTasks.isIdle());
    }

    /** Waits until the condition holds or Raft is closed. */
    private void await(BooleanSupplier condition) {
        DivisionInfo raft = division().getInfo();
        while (raft.isAlive() && !condition.getAsBoolean()) {
            LockSupport.parkNanos(IDLE_CHECKED_EVERY.toNanos());
        }
    }

    /**
     * Called before Ratis installs a received snapshot. Ratis asserts that the state machine is paused. Ratis then
     * purges the log, and may cast a Raft vote, before it calls {@link #reinitialize}. The snapshot must therefore be
     * durable, and count as the newest one, when this method returns.
     */
    @Override
    public synchronized void pause() {
        snapshots.pause();
        installing = Optional.of(new Installing(Optional.ofNullable(storage.getLatestSnapshot())));
        publishReceived();
        installationCheck = CompletableFuture.runAsync(this::requireInstalled, snapshotWriting);
        if (getLifeCycleState() == LifeCycle.State.RUNNING) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    private void publishReceived() {
        try {
            dropConflictingEntries(groups.installation().arrived());
            published = groups.installation().publish();
            storage.loadLatestSnapshot();
        } catch (IOException e) {
            String detail = "The received snapshot could not be written: " + DiskFault.rootReason(e);
            failStop.halt(DiskFault.kind(e), detail, e);
            throw new UncheckedIOException(detail, e);
        }
        try {
            storage.requireLoaded(published);
        } catch (IOException e) {
            failStop.halt(MessageCode.RAFT_CLOSED, "The received snapshot was not installed: " + e.getMessage(), e);
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Makes the log end before a received snapshot if it has another entry at the snapshot's index, so that Ratis drops
     * the whole log. Ratis would keep that entry, and the next start would find a log that contradicts its snapshot.
     */
    private void dropConflictingEntries(LogPosition snapshot) throws IOException {
        RaftLog log = division().getRaftLog();
        TermIndex own = log.getTermIndex(snapshot.index());
        if (own != null && own.getTerm() != snapshot.term()) {
            CompletableFuture<Long> truncation = log.truncate(snapshot.index());
            await(truncation::isDone);
            if (!truncation.isDone() || truncation.isCompletedExceptionally()) {
                throw new IOException("cannot truncate the log at entry " + snapshot.index());
            }
        }
    }

    /**
     * Terminates the process if Ratis gave up after the snapshot was put in place. Ratis reports that only to the
     * leader, and its log no longer fits the snapshot. The next start finishes the installation.
     */
    private void requireInstalled() {
        RaftServer.Division division = division();
        // Ratis holds this monitor during an installation.
        synchronized (division) {
            if (division.getRaftLog().getSnapshotIndex() < published) {
                failStop.halt(
                        MessageCode.RAFT_CLOSED,
                        "Ratis did not finish the installation of the snapshot up to entry " + published,
                        null);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            long applied = getLastAppliedTermIndex().getIndex();
            // Up to a received snapshot, the log may have entries that were never committed.
            if (installing.isEmpty() && applied >= published) {
                groups.closing(applied);
            }
        } finally {
            snapshots.pause();
            super.close();
        }
    }

    private void load() throws IOException {
        storage.requireLoaded(Math.max(published, guard.snapshotAtStart()));
        SingleFileSnapshotInfo newest = storage.getLatestSnapshot();
        if (newest == null) {
            return;
        }
        try {
            requireNotBehind(newest.getTermIndex());
            Snapshot snapshot = SnapshotFiles.read(newest);
            guard.beforeRestored(snapshot);
            state = snapshot.state();
            setLastAppliedTermIndex(newest.getTermIndex());
            indexed = new AppliedLedger(state, snapshot.index());
            guard.applied(snapshot.term(), snapshot.index(), state);
            guarded(snapshot.index(), () -> observer.restored(snapshot.term(), snapshot.index()));
        } catch (MemberFaultException e) {
            failStop.halt(e.fault(), e.getMessage(), e);
            throw new IOException(e.getMessage(), e);
        }
    }

    private void requireNotBehind(TermIndex snapshot) throws MemberFaultException {
        TermIndex applied = getLastAppliedTermIndex();
        if (snapshot.getIndex() < applied.getIndex()) {
            throw new MemberFaultException(
                    MessageCode.WATERMARK_REGRESSION,
                    "The leader's snapshot ends at " + snapshot + ", but this member has already applied " + applied
                            + ". "
                            + KnownLog.OTHERS_RESTORED);
        }
    }

    /**
     * Called before Ratis truncates its log. Only uncommitted entries may be removed. After a restart, however, Ratis
     * treats every entry after the snapshot as uncommitted, so this method checks against the entries that this member
     * has applied.
     *
     * @param index the first entry to be removed (Ratis's own comment says the last one that stays, but its code passes
     *     the first one to remove)
     */
    @Override
    public CompletableFuture<Void> truncate(long index) {
        long applied = Math.max(getLastAppliedTermIndex().getIndex(), guard.lastIndexBeforeStart());
        if (index <= applied) {
            String detail = "The leader's log diverges at entry " + index
                    + ", but this member has already applied the log up to entry " + applied + ". "
                    + KnownLog.OTHERS_RESTORED;
            failStop.halt(MessageCode.WATERMARK_REGRESSION, detail, null);
            throw new IllegalStateException(detail);
        }
        durable.truncationQueued(index);
        return CompletableFuture.completedFuture(null);
    }

    /** True once this member has replayed every entry that it had applied before it restarted. */
    public boolean hasReplayed() {
        return guard.hasReplayed();
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        if (transaction.getClientRequest() != null
                && transaction.getClientRequest().getMessage() instanceof SubmittedMessage submitted) {
            submitted.markAppending();
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        long committedNanos = System.nanoTime();
        LogEntryProto logEntry = transaction.getLogEntry();
        long term = logEntry.getTerm();
        long index = logEntry.getIndex();
        if (index <= published) {
            requireInstalled();
        }
        try {
            Entry entry = CommandCodec.decode(
                    logEntry.getStateMachineLogEntry().getLogData().toByteArray());
            Transition transition = state.apply(entry, index);
            guard.beforeApply(term, index, transition);
            state = transition.next();
            updateLastAppliedTermIndex(term, index);
            guard.applied(term, index, state);
            indexed = new AppliedLedger(state, index);
            beforeRelease.run();
            guarded(index, () -> observer.applied(new AppliedEntry(term, index, entry, transition.answer(), state)));
            return CompletableFuture.completedFuture(
                    new AppliedMessage(transition.answer(), term, index, committedNanos));
        } catch (UnknownEntryException e) {
            throw halted(MessageCode.ENTRY_UNKNOWN, index, e);
        } catch (MemberFaultException e) {
            throw halted(e.fault(), index, e);
        } catch (RuntimeException e) {
            throw halted(MessageCode.APPLY_FAILED, index, e);
        }
    }

    /**
     * Answers a Raft read with an empty message. The read only proves that this member's ledger is current; the caller
     * then reads the ledger directly.
     */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /**
     * Isolates the member from its observer: anything that the observer throws is logged as an error and has no other
     * effect. Only errors of the JVM itself are rethrown.
     */
    static void guarded(long index, Runnable call) {
        try {
            call.run();
        } catch (VirtualMachineError ill) {
            throw ill;
        } catch (RuntimeException | Error defect) {
            LOG.error("an observer of applied entries failed at log entry {}; the ledger is unaffected", index, defect);
        }
    }

    /**
     * Terminates the process and returns the exception to throw; an exception while applying also makes Ratis shut
     * down.
     */
    private IllegalStateException halted(MessageCode fault, long index, Exception cause) {
        String detail = "Log entry " + index + " cannot be applied: " + cause.getMessage();
        failStop.halt(fault, detail, cause);
        return new IllegalStateException(detail, cause);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        try {
            guard.applied(term, index, state);
            indexed = new AppliedLedger(state, index);
            guarded(index, () -> observer.passed(term, index));
        } catch (MemberFaultException e) {
            throw halted(e.fault(), index, e);
        }
    }

    @Override
    public long takeSnapshot() {
        purging = Thread.currentThread();
        return snapshots.take(state, getLastAppliedTermIndex());
    }

    /**
     * Hides a received snapshot from a purge that is still under way. A purge raises the commit index to the newest
     * snapshot, and Ratis would then apply entries of the old log that were never committed.
     */
    @Override
    public SnapshotInfo getLatestSnapshot() {
        // Read first, because an installation can begin between the two reads.
        SnapshotInfo newest = storage.getLatestSnapshot();
        Optional<Installing> now = installing;
        return now.isPresent() && Thread.currentThread().equals(purging)
                ? now.get().replaced().orElse(null)
                : newest;
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        leaders.newLeader(leader, division().getInfo().getCurrentTerm());
        leadershipMoved.run();
    }

    private RaftServer.Division division() {
        try {
            return getServer().join().getDivision(getGroupId());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void notifyLeaderReady() {
        leadershipMoved.run();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        leadershipMoved.run();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        groups.written(term, index, configuration);
        leadershipMoved.run();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failed) {
        String which = failed == null ? "" : " at entry " + failed.getIndex();
        failStop.halt(
                DiskFault.kind(cause),
                "The Raft log could not be written" + which + ": " + DiskFault.rootReason(cause),
                cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServers) {
        closed.accept("Ratis shut the group down");
    }

    @Override
    public void notifyGroupRemove() {
        closed.accept("Ratis removed the group");
    }

    /**
     * Carries an answer from the applying thread to the submitter in the same process. Ratis passes replies by
     * reference, so the answer needs no encoding. The message content is empty, so no ledger data can leave through
     * Ratis's own client protocol.
     *
     * @param committedNanos when this member began to apply the entry, by {@link System#nanoTime}
     */
    public record AppliedMessage(Answer answer, long term, long index, long committedNanos) implements Message {
        @Override
        public ByteString getContent() {
            return ByteString.EMPTY;
        }
    }

    /**
     * Observes each new leader, after Ratis has written the new term to the Raft vote file and before it accepts the
     * first entry of that term.
     */
    @FunctionalInterface
    public interface KnownLeader {
        /** Must terminate the process if the Raft vote or the term is not durable. */
        void newLeader(RaftPeerId leader, long term);
    }

    /**
     * The records that a member keeps in addition to Raft's files while it applies entries: the last applied entry and
     * the watermark. The watermark is a second safeguard against wiped or swapped Raft data. Called in log order from
     * one thread.
     */
    interface MarkGuard {
        /** True once this member has replayed every entry that it had applied before it restarted. Thread-safe. */
        boolean hasReplayed();

        /** The highest index that this member had applied before its start; -1 for none. */
        long lastIndexBeforeStart();

        /** The last index of the snapshot that the start checks found; -1 for none. */
        long snapshotAtStart();

        /** Fails if Ratis has started with an older term or a shorter log than the start checks found. */
        void requireLoaded(long term, long lastIndex) throws IOException;

        /** The record of changes to the log's segments. */
        LogDirectory logDirectory();

        /**
         * Checks an entry against the records, then updates them. Called before the new state becomes visible.
         *
         * @throws MemberFaultException if the entry contradicts the records: the process must exit
         */
        void beforeApply(long term, long index, Transition transition) throws MemberFaultException;

        /**
         * Called after an entry of any kind was applied, including Raft's own entries, or after a snapshot up to that
         * entry was loaded.
         *
         * @param state the state after the entry
         * @throws MemberFaultException if the records show that this cannot be the state of this member
         */
        void applied(long term, long index, LedgerState state) throws MemberFaultException;

        /**
         * Called before a snapshot replaces the state, either at startup or sent by the leader. The snapshot is already
         * durable.
         *
         * @throws MemberFaultException if it contradicts the records
         */
        void beforeRestored(Snapshot snapshot) throws MemberFaultException;
    }
}
