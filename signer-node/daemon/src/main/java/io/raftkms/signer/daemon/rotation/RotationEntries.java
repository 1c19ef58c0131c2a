package io.raftkms.signer.daemon.rotation;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.daemon.calls.LeaderAppend;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.AppendReply;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.signing.peer.PeerService;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** Brings a {@link Command.Rotate} from any member with keys into the log. */
public final class RotationEntries implements PeerService<Command.Rotate, AppendReply> {
    private static final long CHECK_MILLIS = 5;
    private static final long RETRY_MILLIS = 50;

    private final ClusterMember member;
    private final LeaderAppend<Command.Rotate> append;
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
        this.append = new LeaderAppend<>(member, PeerCalls.ROTATE, Answer.Rotated.class::isInstance);
        this.nanoTime = nanoTime;
    }

    /**
     * Blocks until this member has applied the rotation, also through an election.
     *
     * @return false if the time is over
     */
    boolean commit(KeyId old, KeyId next, boolean usedElsewhere, Duration limit)
            throws RefusedException, InterruptedException {
        ChainProbe unread = RpcProbe.of(next, RpcAddresses.NONE, Clock.systemUTC());
        Plan plan = Gate.rotation(member.ledger(), unread, old, next, usedElsewhere);
        if (plan instanceof Plan.Refuse refused) {
            throw new RefusedException(refused.failure().detail());
        }
        Command.Rotate command =
                (Command.Rotate) plan.requireCleared().orElseThrow().commands().getFirst();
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
            AppendReply reply = send(command, Duration.ofNanos(left));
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

    private AppendReply send(Command.Rotate command, Duration limit) throws InterruptedException {
        try {
            return append.ask(command, limit).get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            return AppendReply.NOT_TAKEN;
        }
    }

    @Override
    public CompletableFuture<AppendReply> answer(MemberId caller, Command.Rotate command) {
        return append.answer(caller, command);
    }
}
