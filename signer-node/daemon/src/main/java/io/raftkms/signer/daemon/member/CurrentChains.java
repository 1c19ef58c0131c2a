package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.ReadIndex;
import io.raftkms.signer.daemon.definitions.Definitions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits until this member knows every chain that the cluster has committed. It writes no log entry. */
final class CurrentChains {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final Duration CALL = Duration.ofSeconds(2);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final ClusterMember member;
    private final Definitions definitions;

    CurrentChains(ClusterMember member, Definitions definitions) {
        this.member = member;
        this.definitions = definitions;
    }

    /** Answers {@link PeerCalls#READ_INDEX}. */
    CompletableFuture<ReadIndex> readIndex(MemberId caller, Nothing request) {
        return member.ledgerIsCurrent()
                .thenApply(doubt ->
                        new ReadIndex(doubt.isPresent() ? null : member.status().commitIndex()));
    }

    /** @throws CommandException if this member is behind or cut off, or has not accepted a definition */
    void await() {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        Optional<Long> index = askLeader();
        while (index.isEmpty() || !hasApplied(index.get())) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new CommandException(
                        MessageCode.NO_LEADER,
                        "this member cannot tell whether a chain uses the key, because "
                                + (index.isPresent()
                                        ? "it is behind the leader"
                                        : "no leader of this release has confirmed that its log is current"),
                        Advice.of("Run the command again when the cluster is healthy: ", Remedy.run("cluster status")));
            }
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
            index = index.or(this::askLeader);
        }
        definitions.warnings().stream().findFirst().ifPresent(warning -> {
            throw new CommandException(
                    MessageCode.KEY_DELETION_REFUSED,
                    "this member cannot tell whether a chain uses the key: " + warning);
        });
    }

    private boolean hasApplied(long index) {
        return member.caughtUp() && member.status().appliedIndex() >= index && definitions.isCurrent();
    }

    private Optional<Long> askLeader() {
        return member.leadership()
                .leader()
                .map(leader -> leader.equals(member.self())
                        ? readIndex(leader, Nothing.NOTHING)
                        : PeerCalls.READ_INDEX.ask(member, leader, Nothing.NOTHING, CALL))
                .map(asked -> asked.orTimeout(CALL.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(_ -> null)
                        .join())
                .map(ReadIndex::readIndex);
    }
}
