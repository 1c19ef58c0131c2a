package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ConfirmReport;
import io.raftkms.signer.admin.api.ConfirmRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.chain.MarkConfirmations;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Plan;
import io.vertx.ext.web.Router;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Lets the leader confirm a mark by reading the chain: {@link AdminRoute#CONFIRM} of {@link ConfirmRequest} to {@link
 * ConfirmReport}. The answer comes when the mark is confirmed, or after a few seconds; the leader then goes on reading,
 * and the call can be repeated.
 */
public final class ConfirmCommands implements RouteGroup {
    private static final Duration WAIT = Duration.ofSeconds(5);

    private final ClusterMember member;
    private final LedgerCommands ledger;
    private final MarkConfirmations confirmations;
    private final BiConsumer<KeyId, List<Statement>> stated;

    /** @param stated records the operator's statements, and passes them on to the confirmation */
    public ConfirmCommands(
            ClusterMember member,
            LedgerCommands ledger,
            MarkConfirmations confirmations,
            BiConsumer<KeyId, List<Statement>> stated) {
        this.stated = stated;
        this.member = member;
        this.ledger = ledger;
        this.confirmations = confirmations;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.CONFIRM, this::confirm);
    }

    /** Fails with {@link CommandException}. */
    public CompletableFuture<ConfirmReport> confirm(ConfirmRequest request) {
        KeyId key = ledger.configuredOrEnrolled(request.chainId(), request.publicKey());
        ledger.requireLeader();
        ConfirmReport before = report(key);
        if (before.confirmed()) {
            return CompletableFuture.completedFuture(before);
        }
        if (request.notRolledBack()) {
            stated.accept(key, List.of(Statement.NOT_ROLLED_BACK));
        }
        return Arguments.usage(() -> confirmations.confirm(key, RpcAddresses.parse(request.rpc(), request.rpcCa())))
                .map(ended -> ended.completeOnTimeout(null, WAIT.toMillis(), TimeUnit.MILLISECONDS)
                        .thenApply(_ -> report(key)))
                .orElseGet(() -> notRead(key));
    }

    /** The node may have confirmed the mark a moment ago, or this member may have stopped leading. */
    private CompletableFuture<ConfirmReport> notRead(KeyId key) {
        ConfirmReport report = report(key);
        if (report.confirmed() || !member.leadership().ready()) {
            return CompletableFuture.completedFuture(report);
        }
        throw new CommandException(
                MessageCode.CONFIRMATION_REFUSED,
                "chain " + key.chainId() + " has no rpc in the leader's configuration",
                "Add --rpc with the RPC address of a node of the chain, such as http://127.0.0.1:26657.");
    }

    /** Done, wait for the leader's reading, or refuse. */
    public static Plan plan(KeyId key, Optional<KeyState> state) {
        String subject = "the key of chain " + key.chainId();
        KeyState enrolled = state.orElse(null);
        if (enrolled == null) {
            return new Plan.Refuse(MessageCode.CONFIRMATION_REFUSED, subject + " is not enrolled");
        }
        if (!enrolled.sealed() && enrolled.awaitsConfirmation().isEmpty()) {
            return new Plan.Done();
        }
        return enrolled.sealed() || enrolled.paused()
                ? new Plan.Refuse(
                        MessageCode.CONFIRMATION_REFUSED,
                        subject + " is " + (enrolled.sealed() ? "sealed" : "paused")
                                + ", so another signer may be using it")
                : new Plan.Wait(Failure.of(MessageCode.NOT_CONFIRMED_IN_TIME, subject + " has an unconfirmed mark"));
    }

    private ConfirmReport report(KeyId key) {
        Optional<KeyState> state = member.ledger().key(key);
        Plan plan = plan(key, state);
        Optional<String> progress = confirmations.progress(key);
        boolean confirmed = switch (plan) {
            case Plan.Done _ -> true;
            // After an alarm, the progress says what has paused the key.
            case Plan.Refuse refuse ->
                throw progress.map(alarm -> new CommandException(refuse.code(), alarm))
                        .orElseGet(refuse::toException);
            case Plan.Wait _, Plan.Ask _, Gate.Cleared _ -> false;
        };
        return new ConfirmReport(
                key.chainId(),
                key.publicKey().hex(),
                LedgerReport.Mark.of(state.orElseThrow().mark()),
                confirmed,
                confirmed ? null : progress.orElse("the leader has changed"));
    }
}
