package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.TransferException;
import io.raftkms.signer.daemon.status.Successors;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another member; one attempt at a time. Nothing is signed during an attempt, so after each
 * failure the next one waits longer. Otherwise a leader would sign hardly anything while it waits for a successor that
 * cannot be elected. A successor that refuses before the attempt begins has delayed nothing, and causes no wait.
 */
public final class TransferAttempts {
    private static final Logger LOG = LoggerFactory.getLogger(TransferAttempts.class);
    private static final Duration LIMIT = FailoverBudget.HANDOVER;
    static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(64);
    /** A failure that is older than this does not lengthen the pause after the next one. */
    static final Duration FORGOTTEN = Duration.ofMinutes(10);

    private final ClusterMember member;
    private final LongSupplier nanoTime;
    private final AtomicBoolean underWay = new AtomicBoolean();
    private String lastFailure = "";
    private Duration pause = Duration.ZERO;
    private long failedAtNanos;

    public TransferAttempts(ClusterMember member, LongSupplier nanoTime) {
        this.member = member;
        this.nanoTime = nanoTime;
    }

    /** Transfers leadership to this member, unless an attempt has just failed. Returns at once. */
    void to(MemberId successor, Runnable ifFailed) {
        if (isPaused() || !underWay.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture<MemberId> moved;
        try {
            moved = member.transferLeadership(Optional.of(successor), LIMIT);
        } catch (RuntimeException failed) {
            moved = CompletableFuture.failedFuture(failed);
        }
        moved.whenComplete((leader, failure) -> {
            if (failure != null) {
                ifFailed.run();
            }
            ended(leader, failure);
            underWay.set(false);
        });
    }

    private synchronized boolean isPaused() {
        return nanoTime.getAsLong() - failedAtNanos < pause.toNanos();
    }

    /** Logs each reason for a failure only once, since attempts are repeated. */
    private synchronized void ended(MemberId leader, Throwable failure) {
        if (failure == null) {
            lastFailure = "";
            pause = Duration.ZERO;
            LOG.warn("handed leadership to {}", leader.name());
            return;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof TransferException refused) || refused.begun()) {
            pauseLonger();
        }
        String reason = String.valueOf(cause.getMessage());
        if (!reason.equals(lastFailure)) {
            lastFailure = reason;
            LOG.warn("cannot hand over leadership: {}", reason);
        }
    }

    private void pauseLonger() {
        long now = nanoTime.getAsLong();
        boolean first = pause.isZero() || now - failedAtNanos > FORGOTTEN.toNanos();
        Duration longer = first ? FIRST_PAUSE : pause.multipliedBy(2);
        pause = longer.compareTo(LONGEST_PAUSE) < 0 ? longer : LONGEST_PAUSE;
        failedAtNanos = now;
    }

    /**
     * Before this member stops: prefers a member that says that it may lead. By itself, Raft could choose one that
     * stands for election but has fewer keys.
     */
    public void beforeStop(Successors successors) {
        Optional<MemberId> able = member.leadership().role() == RaftRole.LEADER
                ? await(successors.withAsManyKeys(), "no successor was found")
                        .flatMap(found -> found)
                        .filter(successors::isUpToDate)
                : Optional.empty();
        long began = System.nanoTime();
        able.flatMap(next ->
                        await(member.transferLeadership(Optional.of(next), LIMIT), next.name() + " did not take over"))
                .or(() -> member.handOverLeadership(LIMIT))
                .ifPresent(leader -> {
                    long gap = Duration.ofNanos(System.nanoTime() - began).toMillis();
                    LOG.info("stopping: leadership moved to {} in {} ms", leader.name(), gap);
                });
    }

    /** @param ifLate what the log says if there is no result in time */
    private static <T> Optional<T> await(CompletableFuture<T> result, String ifLate) {
        try {
            return Optional.of(result.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            LOG.warn("stopping: {}", e.getMessage());
        } catch (TimeoutException _) {
            LOG.warn("stopping: {} within {} ms", ifLate, LIMIT.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}
