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

/** This process as a member of the cluster: the interface for the signer. Thread-safe. */
public interface ClusterMember extends AutoCloseable {
    MemberId self();

    /**
     * The members whose answer to the hello is missing before Raft may start here, with reasons, for example {@code b
     * (no answer), c}. Empty once Raft may start; this member signs nothing before that.
     */
    default Optional<String> waitingFor() {
        return Optional.empty();
    }

    /** The current leader, as far as this member knows. Never blocks. */
    Leadership leadership();

    /**
     * The time since a leader last proved to be alive: on a follower, since the leader's last message; on the leader,
     * since a majority (including itself) last answered. Zero for the leader of a cluster of one.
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
     * True once this member has applied again everything that it had applied before its start. Until then its ledger
     * may lack reservations that it has already signed, so it answers no requests, submits nothing and is not a ready
     * leader. True immediately on a first start.
     */
    boolean caughtUp();

    /**
     * True if this member has ever applied the enrolment of this key. It knows this from its own records, kept
     * separately from Raft's files, even before it has applied the log again.
     */
    boolean hasRecorded(KeyId key);

    /** The number of keys for which {@link #hasRecorded} is true. */
    int recordedKeyCount();

    /** The applied state: immutable and certainly committed, but complete only if {@link #caughtUp}. */
    LedgerState ledger();

    /**
     * What {@link #ledger} becomes if all entries in this member's log are committed. They may not be on disk yet, and
     * another leader may overwrite them, so this never justifies a signature.
     */
    default LedgerState expectedLedger() {
        return ledger();
    }

    /**
     * Completes when this member, as a follower, receives the next command. Raft holds locks then: continue on another
     * thread, where {@link #expectedLedger} has the command.
     */
    default CompletableFuture<Void> nextAppend() {
        return new CompletableFuture<>();
    }

    /**
     * Proposes a command to this process' Raft server with a new call id. Failures of Raft do not complete the future
     * exceptionally, but with a {@link Submission}. Callbacks must be short: the future of an applied reservation
     * completes on the thread that applied it.
     */
    CompletableFuture<Submission> submit(Command command);

    /**
     * Makes sure, on the leader, that {@link #ledger} has everything that was committed before this call. Writes no log
     * entry, and waits for nobody while a majority has answered messages that it sent within the shortest
     * election timeout, since no other member can lead then.
     *
     * @return empty once it is certain, otherwise why it is not
     */
    CompletableFuture<Optional<String>> ledgerIsCurrent();

    /** Whether this member leads, and a follower has confirmed the log up to this index. Never blocks. */
    default boolean followerHas(MemberId follower, long index) {
        return false;
    }

    /**
     * Sees to it that a follower soon learns that the log is committed up to this index; otherwise it learns that with
     * the next entry or heartbeat. Does nothing unless this member leads.
     *
     * @return a term, if the follower has the entry: the caller then has it call {@link #learnCommit}. Empty if Raft
     *     tells the follower itself, as soon as it has the entry
     */
    default OptionalLong announceCommit(MemberId follower, long index) {
        return OptionalLong.empty();
    }

    /**
     * Takes what {@link #announceCommit} has returned on another member. Ignores it unless that one leads in this term.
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
     * The members that answer this one, but have not reached its peer port for some seconds: it is blocked, or they
     * have another address for it. If this member leads, they cannot pass it requests.
     */
    default Set<MemberId> membersUnableToCall() {
        return Set.of();
    }

    /**
     * Runs this before each planned end of this member's leadership, and before each lowering of a mark, since open
     * guesses would outlive both. They begin when the result is complete.
     */
    default void beforeHandover(Supplier<CompletableFuture<Void>> preparation) {}

    /**
     * Hands leadership over while this member continues to serve. Only on the leader. If another handover is in
     * progress, this one waits for its end.
     *
     * @param to the successor, or empty for the most up-to-date follower
     * @return the new leader; fails with a {@link TransferException} that states the reason
     */
    CompletableFuture<MemberId> transferLeadership(Optional<MemberId> to, Duration timeout);

    /**
     * Ends this member's leadership without naming a successor. An election follows, which this member may win again.
     * Only on the leader.
     *
     * @return completes when this member no longer leads; fails with a {@link TransferException} that states the reason
     */
    CompletableFuture<Void> stepDown(Duration timeout);

    /**
     * Prepares a shutdown: if this member leads and another one can take over, hands leadership over and waits for the
     * result. Works only once: later calls, including the one in {@link #close}, do nothing, so that nobody waits twice
     * for a failed handover.
     *
     * @param timeout after which the handover is abandoned
     * @return the new leader, if the handover succeeded; otherwise the reason is logged
     */
    Optional<MemberId> handOverLeadership(Duration timeout);

    /**
     * Sets whether this member stands for election; it does after a start. A member that does not stand still votes and
     * replicates, and a leader stays leader until leadership is handed over.
     */
    void standForElection(boolean stands);

    /** The membership in the newest configuration entry of this member's log. */
    GroupConfiguration group();

    /**
     * Accepts Raft's messages from these members although neither this member's log nor its configuration names them.
     * For a member that was away while they were added: one of them may lead now, and only its messages bring the log
     * up to date. The log alone still says who has a vote.
     */
    default void acceptMessagesFrom(Set<MemberId> members) {}

    /**
     * Adds or removes one member. Only on the leader; signing continues meanwhile.
     *
     * @param from the membership that the caller based the change on; the change is refused if the membership has
     *     changed since
     * @param timeout after which the outcome counts as unknown
     * @return the new, committed membership; fails with a {@link GroupChangeException} that states the reason
     */
    CompletableFuture<GroupConfiguration> changeGroup(GroupChange change, GroupConfiguration from, Duration timeout);

    /**
     * Reports the duration of each fsync of the log, in nanoseconds. The listener runs on the thread that writes the
     * log, so it must return at once.
     */
    default void onFsync(LongConsumer listener) {}

    /**
     * How long the log has been waiting for the disk: for the present fsync or, if this member led when it began, for
     * any write. Zero if it does not wait. Never blocks.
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
