package io.raftkms.consensus.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ratis.FollowerAppender;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.LedgerStateMachine;
import io.raftkms.consensus.ratis.LedgerStateMachine.AppliedMessage;
import io.raftkms.consensus.ratis.SubmittedMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Submits commands to the Raft server of this process. Each submission has a new call id, under a client id that is
/// generated at startup. Ratis would answer a repeated pair of these ids from its cache, but only the ledger may decide
/// whether two requests are the same.
///
/// | result from Ratis                                                   | [Submission]                      |
/// |---------------------------------------------------------------------|-----------------------------------|
/// | (not asked: this member is still replaying its log after a restart) | no outcome, never appended        |
/// | success                                                             | applied, with the ledger's answer |
/// | any error before the entry was passed to the log                    | no outcome, never appended        |
/// | any later error (stepped down, closing)                             | no outcome                        |
/// | no reply in time                                                    | no outcome                        |
final class InProcessSubmission {
    private static final Logger LOG = LoggerFactory.getLogger(InProcessSubmission.class);
    private static final Submission.NoOutcome BEHIND =
            new Submission.NoOutcome("this member is still replaying its log after a restart", Optional.empty(), true);

    private final RaftClientAsynchronousProtocol entrance;
    private final LedgerStateMachine stateMachine;
    private final Collection<FollowerAppender> appenders;
    private final RaftPeerId self;
    private final RaftGroupId group;
    private final Executor executor;
    private final Duration timeout;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    private final Queue<PendingCommand> open = new ConcurrentLinkedQueue<>();

    /** @param until the deadline, in nanoseconds of the monotonic clock */
    private record PendingCommand(CompletableFuture<Submission> result, long until) {}

    /**
     * @param appenders a view of the newest appender of each follower
     * @param executor completes the futures
     * @param timeout the time after which an outcome is considered unknown
     */
    InProcessSubmission(
            RaftServer server,
            RaftServer.Division division,
            LedgerStateMachine stateMachine,
            Collection<FollowerAppender> appenders,
            Executor executor,
            Duration timeout) {
        // In Ratis 3.3 the division itself accepts requests on the calling thread, which saves a thread switch. This is
        // undocumented; the server's method is the documented one.
        if (division instanceof RaftClientAsynchronousProtocol direct) {
            this.entrance = direct;
        } else {
            LOG.warn("this version of Ratis accepts requests only through its server, which makes each commit slightly"
                    + " slower");
            this.entrance = server;
        }
        this.stateMachine = stateMachine;
        this.appenders = appenders;
        this.self = server.getId();
        this.group = division.getMemberId().getGroupId();
        this.executor = executor;
        this.timeout = timeout;
    }

    /**
     * Submits a command. The future of a reservation or guess completes on the thread that applied it, because its
     * callbacks are short. The futures of other commands complete on the executor.
     */
    CompletableFuture<Submission> submit(Command command) {
        int now = stateMachine.ledger().version();
        // Until an upgrade is finalized, members of the previous release must be able to read every entry.
        if (now < command.firstVersion()) {
            return CompletableFuture.completedFuture(new Submission.NoOutcome(
                    "the command needs log version " + command.firstVersion(), Optional.empty(), true));
        }
        boolean forSignature = isForSignature(command);
        return submit(CommandCodec.encode(new Entry(now, command)), forSignature);
    }

    private static boolean isForSignature(Command command) {
        return switch (command) {
            case Command.Reserve _, Command.Guess _ -> true;
            case Command.Noop _,
                    Command.Return _,
                    Command.Enrol _,
                    Command.Raise _,
                    Command.Lower _,
                    Command.Confirm _,
                    Command.Distrust _,
                    Command.Define _,
                    Command.Rotate _,
                    Command.Seal _,
                    Command.Unseal _,
                    Command.Pause _,
                    Command.Resume _,
                    Command.FinalizeUpgrade _ -> false;
        };
    }

    CompletableFuture<Submission> submit(byte[] entry, boolean onApplyingThread) {
        if (!stateMachine.hasReplayed()) {
            return CompletableFuture.completedFuture(BEHIND);
        }
        SubmittedMessage message = new SubmittedMessage(entry);
        CompletableFuture<RaftClientReply> reply =
                appendAndSend(() -> ask(message, RaftClientRequest.writeRequestType()));
        CompletableFuture<Submission> result = new CompletableFuture<>();
        open.add(new PendingCommand(result, System.nanoTime() + timeout.toNanos()));
        reply.whenComplete((done, failure) -> {
            Submission outcome = outcome(message, done, failure);
            if (onApplyingThread && outcome instanceof Submission.Applied) {
                result.complete(outcome);
            } else {
                // Ratis may hold locks while it reports a failure.
                complete(() -> result.complete(outcome));
            }
        });
        return result;
    }

    /** See {@link ClusterMember#ledgerIsCurrent}. In Raft's terms, this is a linearizable read. */
    CompletableFuture<Optional<String>> ledgerIsCurrent() {
        if (!stateMachine.hasReplayed()) {
            return CompletableFuture.completedFuture(Optional.of(BEHIND.reason()));
        }
        CompletableFuture<Optional<String>> doubt = ask(Message.EMPTY, RaftClientRequest.readRequestType())
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((done, failure) -> failure == null && done.isSuccess()
                        ? Optional.empty()
                        : Optional.of("this member's ledger may be out of date: "
                                + (failure == null ? done.getException() : failure)));
        // With a lease, Ratis answers immediately. A later answer arrives on a thread that may hold Ratis's locks.
        return doubt.isDone() ? doubt : doubt.thenApplyAsync(Function.identity(), this::complete);
    }

    private CompletableFuture<RaftClientReply> appendAndSend(Supplier<CompletableFuture<RaftClientReply>> append) {
        List<FollowerAppender> expecting = List.copyOf(appenders);
        expecting.forEach(FollowerAppender::expectAppend);
        try {
            return append.get();
        } finally {
            expecting.forEach(FollowerAppender::sendAppended);
        }
    }

    private CompletableFuture<RaftClientReply> ask(Message message, RaftClientRequest.Type type) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(self)
                .setGroupId(group)
                .setCallId(nextCallId.getAndIncrement())
                .setMessage(message)
                .setType(type)
                .build();
        try {
            return entrance.submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Completes submissions that have timed out. Must be called regularly. */
    void expireOverdue() {
        long now = System.nanoTime();
        for (PendingCommand one : open) {
            if (one.result().isDone()) {
                open.remove(one);
            } else if (now - one.until() > 0) {
                open.remove(one);
                Submission late = new Submission.NoOutcome(
                        "no commit within " + timeout.toMillis() + " ms", Optional.empty(), false);
                complete(() -> one.result().complete(late));
            }
        }
    }

    /**
     * Runs the completion on the executor, or directly if the executor was already shut down because the member is
     * closing.
     */
    private void complete(Runnable completion) {
        try {
            executor.execute(completion);
        } catch (RejectedExecutionException _) {
            completion.run();
        }
    }

    private static Submission outcome(SubmittedMessage message, RaftClientReply reply, Throwable failure) {
        if (failure != null) {
            return noOutcome(message, failure instanceof CompletionException ? failure.getCause() : failure);
        }
        if (!reply.isSuccess()) {
            return noOutcome(message, reply.getException());
        }
        if (reply.getMessage() instanceof AppliedMessage applied) {
            Submission.Times times = new Submission.Times(message.appendedNanos(), applied.committedNanos());
            return new Submission.Applied(applied.answer(), applied.term(), applied.index(), Optional.of(times));
        }
        return new Submission.NoOutcome("Ratis replied without the ledger's answer", Optional.empty(), false);
    }

    private static Submission noOutcome(SubmittedMessage message, Throwable failure) {
        Optional<MemberId> leader = failure instanceof NotLeaderException notLeader
                ? Optional.ofNullable(notLeader.getSuggestedLeader()).map(peer -> GroupLayout.memberId(peer.getId()))
                : Optional.empty();
        String reason =
                failure instanceof NotLeaderException ? "this member is not the leader" : PlainCause.of(failure);
        return new Submission.NoOutcome(reason, leader, !message.mayBeAppended());
    }
}
