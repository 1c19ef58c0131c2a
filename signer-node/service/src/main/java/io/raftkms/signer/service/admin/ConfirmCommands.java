package io.raftkms.signer.service.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.service.api.ConfirmReport;
import io.raftkms.signer.service.api.ConfirmRequest;
import io.raftkms.signer.service.api.LedgerReport;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.chain.MarkConfirmations;
import io.raftkms.signer.service.rpc.RpcAddresses;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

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

    public ConfirmCommands(ClusterMember member, LedgerCommands ledger, MarkConfirmations confirmations) {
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
        if (unstopped(key).awaitsConfirmation().isEmpty()) {
            return CompletableFuture.completedFuture(report(key));
        }
        if (!member.ledger().hasConfirmations()) {
            throw new CommandException(
                    MessageCode.CONFIRMATION_REFUSED,
                    "this cluster still writes log entries of version "
                            + member.ledger().version() + ", so only the validator node can confirm a mark",
                    "Run `raftkms cluster finalize-upgrade`, then run this command again.");
        }
        List<String> given = request.rpc() == null ? List.of() : request.rpc();
        return LedgerCommands.usage(() -> confirmations.confirm(
                        key,
                        new RpcAddresses(
                                given.stream().map(URI::create).toList(), ExtraAuthorities.ofPem(request.rpcCa()))))
                .map(ended -> ended.completeOnTimeout(null, WAIT.toMillis(), TimeUnit.MILLISECONDS)
                        .thenApply(done -> report(key)))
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

    private ConfirmReport report(KeyId key) {
        KeyState state = unstopped(key);
        boolean confirmed = state.awaitsConfirmation().isEmpty();
        return new ConfirmReport(
                key.chainId(),
                key.publicKey().hex(),
                LedgerReport.Mark.of(state.mark()),
                confirmed,
                confirmed ? null : confirmations.progress(key).orElse("the leader has changed"));
    }

    private KeyState unstopped(KeyId key) {
        String subject = "the key of chain " + key.chainId();
        KeyState state = member.ledger()
                .key(key)
                .orElseThrow(
                        () -> new CommandException(MessageCode.CONFIRMATION_REFUSED, subject + " is not enrolled"));
        if (state.sealed() || (state.paused() && state.awaitsConfirmation().isPresent())) {
            throw new CommandException(
                    MessageCode.CONFIRMATION_REFUSED,
                    confirmations
                            .progress(key)
                            .orElse(subject + " is " + (state.sealed() ? "sealed" : "paused")
                                    + ", so another signer may be using it"));
        }
        return state;
    }
}
