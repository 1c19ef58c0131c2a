package io.raftkms.signer.service.rotation;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.signer.service.calls.PeerCalls;
import io.raftkms.signer.service.calls.PeerCalls.RotateReply;
import io.raftkms.signer.signing.peer.PeerService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** Brings a {@link Command.Rotate} from any member with keys into the log. */
public final class RotationEntries implements PeerService<Command.Rotate, RotateReply> {
    private static final long CHECK_MILLIS = 5;
    private static final long RETRY_MILLIS = 50;

    private final ClusterMember member;
    private final LongSupplier nanoTime;

    /** The ledger does not allow the rotation. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        RefusedException(String reason) {
            super(reason);
        }
    }

    public RotationEntries(ClusterMember member, LongSupplier nanoTime) {
        this.member = member;
        this.nanoTime = nanoTime;
    }

    /**
     * Blocks until this member has applied the rotation, also through an election.
     *
     * @return false if the time is over
     */
    boolean commit(Command.Rotate command, Duration limit) throws RefusedException, InterruptedException {
        long deadline = nanoTime.getAsLong() + limit.toNanos();
        boolean taken = false;
        while (!member.ledger().hasRotated(command.key(), command.successor())) {
            long left = deadline - nanoTime.getAsLong();
            if (left <= 0) {
                return false;
            }
            if (taken) {
                TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS);
                continue;
            }
            RotateReply reply = send(command, Duration.ofNanos(left));
            if (reply.refusal() != null) {
                throw new RefusedException(reply.refusal());
            }
            taken = reply.taken();
            if (!taken) {
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
        return true;
    }

    private RotateReply send(Command.Rotate command, Duration limit) throws InterruptedException {
        Optional<MemberId> leader = member.leadership().leader();
        if (leader.isEmpty()) {
            return RotateReply.NOT_TAKEN;
        }
        CompletableFuture<RotateReply> reply = leader.get().equals(member.self())
                ? answer(member.self(), command)
                : PeerCalls.ROTATE.ask(member, leader.get(), command, limit);
        try {
            return reply.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException lost) {
            return RotateReply.NOT_TAKEN;
        }
    }

    @Override
    public CompletableFuture<RotateReply> answer(MemberId caller, Command.Rotate command) {
        // A member of an older release would halt at an entry of a version that it does not know.
        if (!member.leadership().ready() || member.ledger().version() < command.firstVersion()) {
            return CompletableFuture.completedFuture(RotateReply.NOT_TAKEN);
        }
        return member.submit(command).thenApply(outcome -> {
            Answer answer = outcome instanceof Submission.Applied applied ? applied.answer() : null;
            return new RotateReply(
                    answer instanceof Answer.Rotated,
                    answer instanceof Answer.Refused refused ? refused.reason() : null);
        });
    }
}
