package io.raftkms.signer.daemon.calls;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.signer.daemon.calls.PeerCalls.AppendReply;
import io.raftkms.signer.signing.peer.PeerCall;
import io.raftkms.signer.signing.peer.PeerService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Has the leader append one kind of command to the log, from any member.
 *
 * @param call brings the command to the leader, if that is another member
 * @param taken whether an answer of the ledger means that it has the command's effect now
 */
public record LeaderAppend<C extends Command>(
        ClusterMember member, PeerCall<C, AppendReply> call, Predicate<Answer> taken)
        implements PeerService<C, AppendReply> {
    /** Fails if the call to the leader does. Not taken also means that no leader is known. */
    public CompletableFuture<AppendReply> ask(C command, Duration limit) {
        return member.leadership()
                .leader()
                .map(leader -> leader.equals(member.self())
                        ? answer(leader, command)
                        : call.ask(member, leader, command, limit))
                .orElseGet(() -> CompletableFuture.completedFuture(AppendReply.NOT_TAKEN));
    }

    /** The leader's side. */
    @Override
    public CompletableFuture<AppendReply> answer(MemberId caller, C command) {
        if (!member.leadership().ready()) {
            return CompletableFuture.completedFuture(AppendReply.NOT_TAKEN);
        }
        return member.submit(command).thenApply(outcome -> {
            Answer answer = switch (outcome) {
                case Submission.Applied applied -> applied.answer();
                case Submission.NoOutcome _ -> null;
            };
            return new AppendReply(
                    taken.test(answer), answer instanceof Answer.Refused refused ? refused.reason() : null);
        });
    }
}
