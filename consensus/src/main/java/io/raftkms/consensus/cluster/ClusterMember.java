package io.raftkms.consensus.cluster;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.peer.PeerCallException;
import io.raftkms.consensus.rule.KeyId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** This process as a member of the cluster. The signer uses the cluster through this interface. Thread-safe. */
public interface ClusterMember extends AutoCloseable {
    MemberId self();

    /**
     * The members that still have to answer the hello before this member may start Raft, with reasons, for example
     * {@code b (no answer), c}. Empty once Raft may start; this member signs nothing before that.
     */
    default Optional<String> waitingFor() {
        return Optional.empty();
    }

    /** The current leader, as far as this member knows. Never blocks. */
    Leadership leadership();

    /**
     * The time since a leader last showed that it is alive: on a follower, since the leader's last message; on the
     * leader, since a majority (including itself) last answered. Zero for the leader of a single-member cluster.
     */
    Duration sinceLeaderHeard();

    /**
     * Completes when a leader has committed an entry for the first time since this member's start. Deferrable work that
     * takes processor time should wait for this, because a cluster that has just started needs the processor to elect a
     * stable leader.
     */
    CompletableFuture<Void> firstLeaderCommit();

    void onLeadership(Consumer<Leadership> listener);

    /**
     * True once this member has replayed every entry that it had applied before it restarted. Until then its ledger may
     * lack reservations that it has already signed, so it answers no requests, submits nothing and is not a ready
     * leader. On the very first start, this is true immediately.
     */
    boolean caughtUp();

    /**
     * True if this member has ever applied the enrollment of this key. The answer comes from records that are kept
     * separately from Raft's files, so it is available before the log has been replayed.
     */
    boolean hasRecorded(KeyId key);

    /** The number of keys for which {@link #hasRecorded} is true. */
    int recordedKeyCount();

    /** The applied state: immutable and guaranteed to be committed, but complete only if {@link #caughtUp}. */
    LedgerState ledger();

    /**
     * The state that {@link #ledger} will have if all entries in this member's log are committed. The entries may not
     * be on disk yet, and another leader may overwrite them, so this state never justifies a signature.
     */
    default LedgerState expectedLedger() {
        return ledger();
    }

    /**
     * Completes when this member, as a follower, receives the next command. Raft holds locks at that moment, so
     * continue on another thread. There, {@link #expectedLedger} includes the command.
     */
    default CompletableFuture<Void> nextAppend() {
        return new CompletableFuture<>();
    }

    /**
     * Proposes a command to the local Raft server with a new call id. Raft failures are reported as a
     * {@link Submission}; they do not complete the future exceptionally. Callbacks must be short: the future of an
     * applied reservation completes on the thread that applied it.
     */
    CompletableFuture<Submission> submit(Command command);

    /**
     * Verifies, on the leader, that {@link #ledger} contains everything that was committed before this call. Writes no
     * log entry. Does not wait for other members if a majority has answered messages that were sent within the minimum
     * election timeout, because no other member can be the leader during that time.
     *
     * @return empty if the ledger is current; otherwise the reason why that could not be verified
     */
    CompletableFuture<Optional<String>> ledgerIsCurrent();

    /** Whether this member is the leader and the follower has acknowledged the log up to this index. Never blocks. */
    default boolean followerHas(MemberId follower, long index) {
        return false;
    }

    /**
     * Arranges for a follower to learn promptly that the log is committed up to the given index. Without this call, the
     * follower learns it from the next entry or heartbeat. Does nothing unless this member is the leader.
     *
     * @return the leader's term if the follower already has the entry; the caller must then ask the follower to call
     *     {@link #learnCommit}. Empty if Raft itself will notify the follower once the follower has the entry
     */
    default OptionalLong announceCommit(MemberId follower, long index) {
        return OptionalLong.empty();
    }

    /**
     * Accepts the result of {@link #announceCommit} from another member. Ignores it unless that member is the leader in
     * the given term.
     */
    default void learnCommit(MemberId leader, long term, long index) {}

    /**
     * Calls another member's {@code Sign} handler.
     *
     * @return the reply's bytes; fails with {@link PeerCallException} if the call is refused, the connection is lost or
     *     the deadline passes: the outcome is then unknown
     */
    CompletableFuture<byte[]> callSign(MemberId to, byte[] request, Duration deadline);

    CompletableFuture<byte[]> callStatus(MemberId to, byte[] request, Duration deadline);

    /**
     * The members that answer this member's calls but have not reached its peer port for several seconds. Either the
     * port is blocked, or they use a different address for it. If this member is the leader, they cannot forward
     * requests to it.
     */
    default Set<MemberId> membersUnableToCall() {
        return Set.of();
    }

    /** Whether another member is known to answer on the channels that carry this member's entries and Raft votes. */
    boolean canCallOverRaft(MemberId other);

    /**
     * Registers a step that runs before this member gives up leadership as planned, and before it lowers a mark.
     * Without the step, open guesses would outlive either operation. The operation begins when the step's future
     * completes.
     */
    default void beforeHandover(Supplier<CompletableFuture<Void>> preparation) {}

    /**
     * Hands leadership over while this member continues to serve. Valid only on the leader. If another handover is in
     * progress, this handover waits for it to finish.
     *
     * @param to the successor, or empty for the most up-to-date follower. Naming the leader succeeds, so that a caller
     *     can repeat a handover whose outcome is unknown
     * @return the new leader; fails with a {@link TransferException} that states the reason
     */
    CompletableFuture<MemberId> transferLeadership(Optional<MemberId> to, Duration timeout);

    /**
     * Ends this member's leadership without naming a successor. An election follows, which this member may win again.
     * Valid only on the leader.
     *
     * @return completes when this member no longer leads; fails with a {@link TransferException} that states the reason
     */
    CompletableFuture<Void> stepDown(Duration timeout);

    /**
     * Prepares a shutdown: if this member leads and another member can take over, hands leadership over and waits for
     * the result. Works only once: later calls, including the one in {@link #close}, do nothing, so that the shutdown
     * does not wait twice for a failed handover.
     *
     * @param timeout the time after which the handover is abandoned
     * @return the new leader, if the handover succeeded; otherwise the reason is logged
     */
    Optional<MemberId> handOverLeadership(Duration timeout);

    /**
     * Sets whether this member stands for election, which is the default after startup. A member that does not stand
     * still casts Raft votes and replicates the log, and a leader stays leader until leadership is handed over.
     */
    void standForElection(boolean stands);

    /** The membership in the newest configuration entry of this member's log. */
    GroupConfiguration group();

    /**
     * Accepts Raft messages from the given members even though they are in neither this member's log nor its
     * configuration. This is needed if they were added while this member was unreachable: one of them may be the leader
     * now, and only the leader's messages can bring the log up to date. The log alone still determines who is a voter.
     */
    default void acceptMessagesFrom(Set<MemberId> members) {}

    /**
     * Adds or removes one member. Valid only on the leader; signing continues meanwhile.
     *
     * @param from the membership that the caller based the change on; the change is refused if the membership has
     *     changed since
     * @param timeout the time after which the outcome is considered unknown
     * @return the new, committed membership; fails with a {@link GroupChangeException} that states the reason
     */
    CompletableFuture<GroupConfiguration> changeGroup(GroupChange change, GroupConfiguration from, Duration timeout);

    /**
     * Reports the duration of each fsync of the log, in nanoseconds. The listener runs on the thread that writes the
     * log, so it must return immediately.
     */
    default void onFsync(LongConsumer listener) {}

    /**
     * How long the log has been waiting for the disk; zero if it is not waiting. Covers the current fsync, and any
     * other write that began while this member was the leader. Never blocks.
     */
    default Duration fsyncUnderWay() {
        return Duration.ZERO;
    }

    /** Members, roles and indexes, as far as this member knows. Outdated if this member is partitioned. */
    GroupStatus status();

    /** Hands leadership over, unless that was already attempted, then closes Raft, then the ports. Idempotent. */
    @Override
    void close();
}
