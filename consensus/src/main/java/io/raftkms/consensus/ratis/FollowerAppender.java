package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.ratis.AppendStreams.SnapshotCall;
import io.raftkms.consensus.ratis.RaftConnections.PeerChannels;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the log to one follower. Sends heartbeats and missing entries, or a snapshot if those entries have been
 * purged. Uses the same protocol as Ratis's own appender, with fewer steps (decision 0105).
 *
 * <p>The appender has its own sending thread, but a new entry is usually sent
 * {@link #sendAppended on the thread that appended it}. Answers arrive on network threads.
 *
 * <p>The list of unanswered requests and the follower's next index change together under this object's monitor. Locks
 * are taken in this order: {@link #sending}, the monitor, the read lock of the log. The monitor is never held while
 * sending, and code that may hold a lock of Ratis never acquires it.
 */
public final class FollowerAppender extends LogAppenderBase implements AppendStreams.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerAppender.class);

    /**
     * The time within which an acknowledgement counts as quick. It exceeds an intercontinental round trip plus an fsync
     * on a healthy disk.
     */
    private static final TimeDuration QUICK = TimeDuration.valueOf(500, TimeUnit.MILLISECONDS);

    private final RepeatedFailures failures = new RepeatedFailures();
    private final MemberId followerId;
    private final PeerChannels channels;
    private final BooleanSupplier muted;
    private final TimeDuration snapshotLimit;
    private final RetryPolicy pauses;
    private final Unanswered unanswered;

    /** Ratis adds each member's addresses and commit index to a request. Followers use them only to delay a purge. */
    private final boolean sendsCommitsOfAll;

    private final AtomicLong nextCallId = new AtomicLong();
    private final Semaphore due = new Semaphore(0);

    /**
     * Held while a request is built and sent, so that requests are sent in order. Only the appender's thread waits for
     * this lock.
     */
    private final ReentrantLock sending = new ReentrantLock();

    /** The thread that last called {@link #expectAppend} and will call {@link #sendAppended}; null if there is none. */
    private volatile Thread appending;

    /** Null before the first message and after a failure. */
    private volatile AppendStreams streams;

    /** The streams that were open when the channels last left their connections; may be null. */
    private volatile AppendStreams outdated;

    /**
     * The newest request with entries, until its reply arrives; otherwise null. Unlike {@link #unanswered}, this has no
     * time limit. Guarded by this object's monitor.
     */
    private Awaited awaited;

    private record Awaited(AppendStreams streams, long callId) {}

    /** The steps whose failures are logged once. */
    private enum Step {
        SNAPSHOT,
        REPLY
    }

    /** The highest index that one start of the follower has confirmed in its own replies. */
    public record Acknowledged(MemberStart by, long index) {}

    /** Written under this object's monitor. */
    private volatile Optional<Acknowledged> acknowledged = Optional.empty();

    private volatile boolean away;

    private volatile long quicklyWritten = RaftLog.INVALID_LOG_INDEX;

    private final AtomicLong commitToAnnounce = new AtomicLong(RaftLog.INVALID_LOG_INDEX);
    /** The highest commit index that was sent at a time when the follower had all entries up to that index on disk. */
    private volatile long announcedCommit = RaftLog.INVALID_LOG_INDEX;

    /**
     * @param channels the channels of this server, which is the leader
     * @param muted nothing is sent while it is true, not even a heartbeat
     */
    public FollowerAppender(
            RaftServer.Division server,
            LeaderState state,
            FollowerInfo follower,
            PeerChannels channels,
            BooleanSupplier muted) {
        super(server, state, follower);
        this.followerId = GroupLayout.memberId(follower.getId());
        this.muted = muted;
        this.channels = channels;
        RaftProperties properties = server.getRaftServer().getProperties();
        this.snapshotLimit = GrpcConfigKeys.Server.installSnapshotRequestTimeout(properties);
        this.pauses = RetryPolicy.parse(
                RaftServerConfigKeys.Log.Appender.retryPolicy(properties),
                RaftServerConfigKeys.Log.Appender.RETRY_POLICY_KEY);
        this.sendsCommitsOfAll = !RaftServerConfigKeys.Log.purgeUptoSnapshotIndex(properties);
        this.unanswered = new Unanswered(GrpcConfigKeys.Server.leaderOutstandingAppendsMax(properties));
    }

    @Override
    public long getCallId() {
        return nextCallId.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public void run() throws InterruptedException, IOException {
        try {
            while (isRunning()) {
                forgetUnanswered();
                long pause = shouldSendAppendEntries() ? send() : getHeartbeatWaitTimeMs();
                getLeaderState().checkHealth(getFollower());
                pauseAfterFailure();
                awaitWork(pause);
            }
        } finally {
            finish();
        }
    }

    /**
     * Closes the streams under the send lock. Once the appender's thread has finished, Ratis lets the next leader
     * change the log, so no other thread may still be sending entries from it.
     */
    private void finish() {
        sending.lock();
        try {
            Optional.ofNullable(streams).ifPresent(AppendStreams::finish);
        } finally {
            sending.unlock();
        }
    }

    /**
     * Announces that the calling thread is about to append an entry. It must call {@link #sendAppended} afterward, even
     * if the append fails.
     */
    public void expectAppend() {
        appending = Thread.currentThread();
    }

    /**
     * Sends the newest entry on the calling thread if the follower has all earlier entries, which saves a thread
     * switch. That entry is in memory, so this waits for neither disk nor network. Everything else is left to the
     * appender's thread. The caller must not hold any Ratis lock.
     */
    public void sendAppended() {
        appending = null;
        if (!sending.tryLock()) {
            wake();
            return;
        }
        boolean done = false;
        try {
            done = !isRunning() || (sendNewest() && !shouldSendAppendEntries());
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot send an entry to {} directly; the appender thread will send it", getFollowerId(), e);
        } finally {
            sending.unlock();
        }
        if (!done) {
            wake();
        }
    }

    /** @return whether a request was sent */
    private boolean sendNewest() throws IOException {
        if (muted.getAsBoolean()
                || getFollower().getErrorState().getErrorCountToDelay() > 0
                || getLeaderState().isFollowerBootstrapping(getFollower())) {
            return false;
        }
        AppendStreams open;
        AppendEntriesRequestProto request;
        synchronized (this) {
            open = streams;
            long newest = getRaftLog().getNextIndex() - 1;
            boolean lacksOnlyNewest = getFollower().getNextIndex() == newest && followerHas(newest - 1);
            if (open == null || !lacksOnlyNewest || unanswered.isFull() || !open.isReady(false)) {
                return false;
            }
            request = nextRequest(false);
        }
        if (request == null) {
            return false;
        }
        try {
            transmit(open, request);
        } catch (RuntimeException e) {
            // The request is already recorded as sent, and only ending its streams undoes that.
            ended(open, Status.fromThrowable(e));
        }
        return true;
    }

    /**
     * True if there is something to send. There is no extra message for a new commit index unless
     * {@link #announceCommit} asks for one. Heartbeats carry the commit index, and an extra message would only delay
     * signing with a non-threshold key.
     */
    @Override
    public boolean shouldSendAppendEntries() {
        return streams == null
                || getHeartbeatWaitTimeMs() <= 0
                || (hasAppendEntries() && !unanswered.isFull())
                || owesCommit()
                || shouldReopen();
    }

    /**
     * Moves the streams to the channels' new connections, as soon as these are ready and no entry is under way. A stream
     * would otherwise keep its connection, and with it a replaced certificate, until the follower refuses it.
     */
    public void reopenStreams() {
        outdated = streams;
    }

    private boolean shouldReopen() {
        AppendStreams old = outdated;
        return old != null && old == streams && old.channelsAreConnected() && !unanswered.hasEntries();
    }

    /** Whether the follower has acknowledged the log up to this index. */
    public boolean followerHas(long index) {
        return getFollower().getMatchIndex() >= index;
    }

    /** Unlike the match index, this says which start of the follower has the entries. Takes no lock. */
    public Optional<Acknowledged> acknowledged() {
        return acknowledged;
    }

    /** Call this before the match index is raised, because that can release a signature. */
    private synchronized void noteAcknowledged(RaftRpcReplyProto reply, long index) {
        if (index < 0) {
            return;
        }
        MemberStart by = new MemberStart(followerId, ReplyingStart.of(reply));
        long before = acknowledged
                .filter(known -> known.by().equals(by))
                .map(Acknowledged::index)
                .orElse(index);
        acknowledged = Optional.of(new Acknowledged(by, Math.max(before, index)));
    }

    /**
     * The highest entry that the follower has acknowledged within {@link #QUICK}; -1 if there is none. Takes no lock.
     */
    public long quicklyWritten() {
        return quicklyWritten;
    }

    /** Sends a commit index of this leader without waiting for the next heartbeat. */
    public void announceCommit(long index) {
        commitToAnnounce.accumulateAndGet(Math.min(index, getRaftLog().getLastCommittedIndex()), Math::max);
        notifyLogAppender();
    }

    /**
     * Whether a commit announcement is pending and can be sent now. The follower must have the entry, because it
     * commits only entries that are on its disk. There must also be no unanswered entries. Otherwise Ratis's heartbeat
     * names no previous entry, and the follower would ignore its commit index.
     */
    private boolean owesCommit() {
        long index = commitToAnnounce.get();
        return index > announcedCommit && followerHas(index) && !unanswered.hasEntries();
    }

    /** Ratis calls this for every event. Wakes the sending thread only if there is something to send. */
    @Override
    public void notifyLogAppender() {
        if (!Thread.currentThread().equals(appending) && shouldSendAppendEntries()) {
            wake();
        }
    }

    private void wake() {
        if (due.availablePermits() == 0) {
            due.release();
        }
    }

    private void awaitWork(long millis) throws InterruptedException {
        if (millis > 0) {
            due.tryAcquire(millis, TimeUnit.MILLISECONDS);
        }
        due.drainPermits();
    }

    private void pauseAfterFailure() throws InterruptedException {
        int failures = getFollower().getErrorState().getErrorCountToDelay();
        if (failures > 0) {
            pauses.handleAttemptFailure(() -> failures).getSleepTime().sleep();
        }
    }

    @Override
    public boolean hasPendingDataRequests() {
        return unanswered.hasEntries();
    }

    private void forgetUnanswered() {
        Duration limit =
                FailoverBudget.appendAnswer(ElectionTimeoutMax.get(getServer().properties()));
        TimeDuration answerLimit = TimeDuration.valueOf(limit.toMillis(), TimeUnit.MILLISECONDS);
        if (unanswered.forgetOlderThan(answerLimit)) {
            getFollower().getErrorState().updateErrorCount(true);
            LOG.debug("{} has not answered within {}", getFollowerId(), answerLimit);
        }
    }

    /** @return milliseconds to wait before the next attempt, unless a notification comes earlier */
    private long send() throws IOException, InterruptedException {
        sending.lock();
        try {
            return sendWhatIsDue();
        } finally {
            sending.unlock();
        }
    }

    private long sendWhatIsDue() throws IOException, InterruptedException {
        if (muted.getAsBoolean()) {
            return getServer().properties().minRpcTimeoutMs() / 2;
        }
        SnapshotInfo snapshot = shouldInstallSnapshot();
        if (snapshot != null) {
            install(snapshot);
        }
        AppendStreams open = open();
        AppendEntriesRequestProto request;
        synchronized (this) {
            boolean heartbeat = snapshot != null || unanswered.isFull() || !hasAppendEntries();
            if (streams != open || !open.isReady(heartbeat)) {
                // The streams notify this object when they are ready.
                return getServer().properties().minRpcTimeoutMs() / 2;
            }
            request = nextRequest(heartbeat);
        }
        if (request == null) {
            return 1;
        }
        transmit(open, request);
        return shouldSendAppendEntries() ? 0 : getHeartbeatWaitTimeMs();
    }

    /** Builds a request and counts it as sent; null if a heartbeat is almost due and must be sent first. */
    private synchronized AppendEntriesRequestProto nextRequest(boolean heartbeat) throws IOException {
        AppendEntriesRequestProto request = newAppendEntriesRequest(nextCallId.getAndIncrement(), heartbeat);
        if (request != null) {
            unanswered.add(request);
            if (request.hasPreviousLog() || !unanswered.hasEntries()) {
                announcedCommit = Math.min(getFollower().getMatchIndex(), request.getLeaderCommit());
            }
            int entries = request.getEntriesCount();
            if (entries > 0) {
                awaited = new Awaited(streams, request.getServerRequest().getCallId());
                getFollower().increaseNextIndex(request.getEntries(entries - 1).getIndex() + 1);
            }
        }
        return request;
    }

    private void transmit(AppendStreams open, AppendEntriesRequestProto request) {
        resetHeartbeatTrigger();
        open.send(
                sendsCommitsOfAll
                        ? request
                        : request.toBuilder().clearCommitInfos().build());
        getFollower().updateLastRpcSendTime(request.getEntriesCount() == 0);
    }

    private AppendStreams open() throws IOException {
        AppendStreams open = streams;
        if (open == null || shouldReopen()) {
            AppendStreams old = open;
            open = new AppendStreams(channels.to(getFollower().getPeer()));
            // Set the field before the calls begin, because they may end immediately.
            streams = open;
            open.begin(this);
            if (old != null) {
                old.finish();
            }
        }
        return open;
    }

    /** Looks for snapshot files only if the follower needs a snapshot. */
    @Override
    public SnapshotInfo shouldInstallSnapshot() {
        return shouldInstallSnapshot(true) ? super.shouldInstallSnapshot() : null;
    }

    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        return super.shouldInstallSnapshot(hasSnapshot) || wouldSendWithoutPrevious();
    }

    /**
     * Whether Ratis would send the first entry of the log without naming the purged entry before it. Ratis does that if
     * the follower's snapshot ends there, but it assumes a snapshot up to entry 0 for every follower that has received
     * none. Such a follower would keep its own entry 0 unchecked, even if it came from a deposed leader.
     */
    private boolean wouldSendWithoutPrevious() {
        long next = getFollower().getNextIndex();
        return next == getFollower().getSnapshotIndex() + 1
                && next < getRaftLog().getNextIndex()
                && next == getRaftLog().getStartIndex()
                && getPrevious(next) == null;
    }

    private void install(SnapshotInfo snapshot) throws InterruptedException {
        long last = snapshot.getTermIndex().getIndex();
        if (!failures.isFailing(Step.SNAPSHOT)) {
            LOG.info("sending the snapshot up to log entry {} to {}", last, getFollowerId());
        }
        try (SnapshotCall call =
                new SnapshotCall(channels.to(getFollower().getPeer()).getFirst())) {
            if (!sendAll(call, snapshot)) {
                return;
            }
        } catch (IOException e) {
            getFollower().getErrorState().updateErrorCount(true);
            String reason = String.valueOf(e.getMessage());
            if (failures.isNew(Step.SNAPSHOT, reason)) {
                LOG.warn(
                        "{} did not install the snapshot up to log entry {}; trying again: {}",
                        getFollowerId(),
                        last,
                        reason);
            }
            return;
        }
        if (failures.end(Step.SNAPSHOT)) {
            LOG.info("{} has installed the snapshot up to log entry {}", getFollowerId(), last);
        }
        getFollower().setAttemptedToInstallSnapshot();
        synchronized (this) {
            unanswered.drop();
            getFollower().setSnapshotIndex(last);
        }
    }

    /** True if the follower has received the whole snapshot; false if this member no longer leads. */
    private boolean sendAll(SnapshotCall call, SnapshotInfo snapshot) throws IOException, InterruptedException {
        for (InstallSnapshotRequestProto part :
                newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)) {
            if (!isRunning()) {
                return false;
            }
            getFollower().updateLastRpcSendTime(false);
            InstallSnapshotReplyProto reply = call.send(part, snapshotLimit);
            getFollower().updateLastRpcResponseTime();
            switch (reply.getResult()) {
                case SUCCESS -> {
                    if (part.getSnapshotChunk().getDone()) {
                        noteAcknowledged(reply.getServerReply(), snapshot.getIndex());
                    }
                }
                case ALREADY_INSTALLED -> {
                    return true;
                }
                case NOT_LEADER -> {
                    onFollowerTerm(reply.getTerm());
                    return false;
                }
                case IN_PROGRESS,
                        CONF_MISMATCH,
                        SNAPSHOT_INSTALLED,
                        SNAPSHOT_UNAVAILABLE,
                        SNAPSHOT_EXPIRED,
                        UNRECOGNIZED -> throw new IOException("it replied " + reply.getResult());
            }
        }
        return true;
    }

    @Override
    public void answered(AppendEntriesReplyProto reply) {
        try {
            process(reply);
        } catch (RuntimeException e) {
            if (failures.isNew(Step.REPLY, e.toString())) {
                LOG.error("cannot process a reply from {}", getFollowerId(), e);
            }
        }
    }

    private void process(AppendEntriesReplyProto reply) {
        FollowerInfo follower = getFollower();
        Optional<Unanswered.Sent> sent =
                unanswered.answered(reply.getServerReply().getCallId());
        if (acceptsLeader(reply)) {
            // This renews the leader's lease.
            sent.ifPresent(request -> follower.updateLastRespondedAppendEntriesSendTime(request.at()));
        }
        follower.updateLastRpcResponseTime();
        switch (reply.getResult()) {
            case SUCCESS -> {
                if (sent.filter(one ->
                                one.hasEntries() && one.at().elapsedTime().compareTo(QUICK) < 0)
                        .isPresent()) {
                    quicklyWritten = reply.getMatchIndex();
                }
                succeeded(reply);
            }
            case NOT_LEADER -> {
                LOG.debug("{} is in term {} and follows another leader", getFollowerId(), reply.getTerm());
                if (onFollowerTerm(reply.getTerm())) {
                    return;
                }
            }
            case INCONSISTENCY -> {
                follower.getErrorState().updateErrorCount(true);
                LOG.debug("{} is missing earlier entries; it needs entry {}", getFollowerId(), reply.getNextIndex());
                long asked = sent.map(Unanswered.Sent::firstEntry).orElse(RaftLog.INVALID_LOG_INDEX);
                refused(reply, asked);
            }
            case UNRECOGNIZED -> throw new IllegalStateException("unexpected result " + reply.getResult());
        }
        getLeaderState().onAppendEntriesReply(this, reply);
        notifyLogAppender();
    }

    /**
     * Whether the follower has restarted its election timer for this leader. It does so before it compares the logs. A
     * follower that answers {@code NOT_LEADER} may already have elected another leader (compare RATIS-2845).
     */
    private static boolean acceptsLeader(AppendEntriesReplyProto reply) {
        return switch (reply.getResult()) {
            case SUCCESS, INCONSISTENCY -> true;
            case NOT_LEADER, UNRECOGNIZED -> false;
        };
    }

    /**
     * A follower also refuses entries that it has already committed. If their acknowledgement was lost, the commit index
     * in the refusal is the only proof that the follower has them. That index is fsynced, unlike the one in a successful
     * reply, which can be a copy of the leader's. It counts only up to this leader's own commit index, so the entries
     * are the same on both members, and a refusal can never commit an entry.
     */
    private void refused(AppendEntriesReplyProto reply, long asked) {
        FollowerInfo follower = getFollower();
        long committed = Math.min(reply.getFollowerCommit(), getRaftLog().getLastCommittedIndex());
        boolean more;
        synchronized (this) {
            stopAwaiting(reply);
            unanswered.drop();
            noteAcknowledged(reply.getServerReply(), committed);
            more = follower.updateMatchIndex(committed);
            follower.setNextIndex(getNextIndexForInconsistency(asked, reply.getNextIndex()));
        }
        if (more) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    private synchronized void stopAwaiting(AppendEntriesReplyProto reply) {
        if (awaited != null && awaited.callId() == reply.getServerReply().getCallId()) {
            awaited = null;
        }
    }

    /**
     * Sends the last entry again if everything was sent, but no acknowledgement can arrive any more. A heartbeat
     * acknowledges nothing. Without a new entry, a commit, a new member or a leadership transfer would wait forever.
     */
    private synchronized void resendIfUnacknowledged() {
        AppendStreams open = streams;
        boolean replyMayArrive = awaited != null && awaited.streams() == open;
        long lastSent = getFollower().getNextIndex() - 1;
        if (!replyMayArrive && !followerHas(lastSent) && !hasAppendEntries()) {
            getFollower().setNextIndex(lastSent);
        }
    }

    private void succeeded(AppendEntriesReplyProto reply) {
        FollowerInfo follower = getFollower();
        follower.getErrorState().updateErrorCount(false);
        getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
        boolean more;
        synchronized (this) {
            noteAcknowledged(reply.getServerReply(), reply.getMatchIndex());
            more = follower.updateMatchIndex(reply.getMatchIndex());
            if (more) {
                follower.updateNextIndex(reply.getMatchIndex() + 1);
            }
            stopAwaiting(reply);
            resendIfUnacknowledged();
        }
        // A follower that refuses every entry may still answer heartbeats.
        if (away && (more || followerHas(getRaftLog().getNextIndex() - 1))) {
            away = false;
            LOG.info("replication to {} works again", getFollowerId());
        }
        if (more) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    @Override
    public void ready() {
        wake();
    }

    /** The status with the text of its cause. {@code Status.toString} would add the stack trace. */
    public static String text(Status status) {
        return CallFailure.of(status);
    }

    /** Unanswered requests may be lost, so they are sent again over new streams. */
    @Override
    public void ended(AppendStreams which, Status status) {
        if (!isRunning()) {
            return;
        }
        synchronized (this) {
            if (streams != which) {
                return;
            }
            streams = null;
            FollowerInfo follower = getFollower();
            unanswered
                    .firstEntry()
                    .ifPresent(first -> follower.setNextIndex(Math.max(first, follower.getMatchIndex() + 1)));
            unanswered.drop();
        }
        getFollower().getErrorState().updateErrorCount(true);
        if (!away) {
            away = true;
            LOG.info("replication to {} failed: {}", getFollowerId(), text(status));
        }
        which.abandon();
        wake();
    }

    /**
     * The requests that a follower has not answered yet, in the order in which they were sent. Its methods acquire no
     * other lock.
     */
    static final class Unanswered {
        private final AppendWindow window;
        private final Map<Long, Sent> requests = new LinkedHashMap<>();
        private int withEntries;
        private boolean answers;

        /** @param firstEntry the index of the first entry; {@link RaftLog#INVALID_LOG_INDEX} for a heartbeat */
        record Sent(long callId, long firstEntry, Timestamp at) {
            boolean hasEntries() {
                return firstEntry != RaftLog.INVALID_LOG_INDEX;
            }
        }

        /** @param limit the maximum number of unanswered requests that carry entries */
        Unanswered(int limit) {
            this.window = new AppendWindow(limit);
        }

        /**
         * True if no further request with entries may be sent now. After a failure, only one may be outstanding until
         * the follower has answered again.
         */
        synchronized boolean isFull() {
            return withEntries >= (answers ? window.size() : 1);
        }

        synchronized boolean hasEntries() {
            return withEntries > 0;
        }

        synchronized void add(AppendEntriesRequestProto request) {
            long first = request.getEntriesCount() == 0
                    ? RaftLog.INVALID_LOG_INDEX
                    : request.getEntries(0).getIndex();
            long callId = request.getServerRequest().getCallId();
            requests.put(callId, new Sent(callId, first, Timestamp.currentTime()));
            withEntries += first == RaftLog.INVALID_LOG_INDEX ? 0 : 1;
        }

        /** Removes the request that was answered; empty if it was already dropped. */
        synchronized Optional<Sent> answered(long callId) {
            answers = true;
            Optional<Sent> sent = Optional.ofNullable(requests.remove(callId));
            sent.filter(Sent::hasEntries).ifPresent(_ -> withEntries--);
            sent.ifPresent(one ->
                    window.measured(Duration.ofNanos(one.at().elapsedTime().toLong(TimeUnit.NANOSECONDS))));
            return sent;
        }

        /** Drops all requests, because they are no longer valid. */
        synchronized void drop() {
            requests.clear();
            withEntries = 0;
            answers = false;
        }

        /** The index of the first unanswered entry; empty if there is none. */
        synchronized OptionalLong firstEntry() {
            return requests.values().stream()
                    .filter(Sent::hasEntries)
                    .mapToLong(Sent::firstEntry)
                    .min();
        }

        /**
         * Drops requests that were sent longer ago than this.
         *
         * @return whether any request was dropped
         */
        synchronized boolean forgetOlderThan(TimeDuration age) {
            boolean forgotten = false;
            for (Iterator<Sent> oldest = requests.values().iterator(); oldest.hasNext(); ) {
                Sent sent = oldest.next();
                if (sent.at().elapsedTime().compareTo(age) <= 0) {
                    break;
                }
                oldest.remove();
                withEntries -= sent.hasEntries() ? 1 : 0;
                forgotten = true;
            }
            answers &= !forgotten;
            return forgotten;
        }
    }
}
