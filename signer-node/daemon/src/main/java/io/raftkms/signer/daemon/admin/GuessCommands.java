package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.api.FreeReport;
import io.raftkms.signer.admin.api.FreeRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.vertx.ext.web.Router;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * Returns the guesses of an earlier run of this member: {@link AdminRoute#FREE} of {@link FreeRequest} to {@link
 * FreeReport}. Nobody else can know that nothing was signed from them. It is never passed on from another member, because
 * different bytes may be signed afterwards. {@link GuessReturns} returns most guesses by itself; this command is for those
 * whose record proves enough only with the operator's word that the disk was never restored.
 */
public final class GuessCommands implements RouteGroup {
    private final ClusterMember member;
    private final LedgerCommands ledger;
    private final long run;
    private final BiPredicate<KeyId, Guess> provesUnsigned;

    /**
     * @param run the present run of this member
     * @param provesUnsigned whether this member's records prove that nothing was signed from a guess
     */
    public GuessCommands(
            ClusterMember member, LedgerCommands ledger, long run, BiPredicate<KeyId, Guess> provesUnsigned) {
        this.member = member;
        this.ledger = ledger;
        this.run = run;
        this.provesUnsigned = provesUnsigned;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.FREE, this::free);
    }

    /** Fails with {@link CommandException}. */
    public CompletableFuture<FreeReport> free(FreeRequest request) {
        KeyId key = ledger.configuredOrEnrolled(request.chainId(), request.publicKey());
        List<Guess> open = member.ledger().key(key).map(KeyState::guesses).orElse(List.of());
        String self = member.self().toString();
        for (Guess guess : open) {
            String made = "the vote at " + guess.at() + " was guessed by member " + guess.member();
            if (guess.run() == run) {
                throw refused(made + ". If that member has not signed the vote, it returns the guess automatically."
                        + " Wait a few seconds, then restart the validator node");
            }
            if (!guess.member().equals(self)) {
                throw refused(
                        made + ", and only that member knows whether the vote was signed. Run this command on that"
                                + " member");
            }
            if (!provesUnsigned.test(key, guess)) {
                throw refused(made + ", which may have signed the vote");
            }
        }
        if (!open.isEmpty() && member.leadership().role() != RaftRole.LEADER) {
            throw new CommandException(
                    MessageCode.FREE_REFUSED,
                    "this member is not the leader",
                    Advice.of(
                            "Before you repeat the command, transfer leadership to this member: ",
                            Remedy.run("cluster transfer")
                                    .with("--to", member.self().name())));
        }
        Map<Guess, CompletableFuture<Answer>> returned = new LinkedHashMap<>();
        open.forEach(guess -> returned.put(guess, ledger.submit(new Command.Return(key, guess))));
        return CompletableFuture.allOf(returned.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> new FreeReport(
                        key.chainId(),
                        key.publicKey().hex(),
                        open.stream()
                                .filter(guess -> returned.get(guess).join().equals(new Answer.Returned(true)))
                                .map(guess -> LedgerReport.Mark.of(guess.at()))
                                .toList()));
    }

    private static CommandException refused(String why) {
        return new CommandException(MessageCode.FREE_REFUSED, why);
    }
}
