package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.TransferException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.DrainReport;
import io.raftkms.signer.admin.api.StepDownReport;
import io.raftkms.signer.admin.api.TransferReport;
import io.raftkms.signer.admin.api.TransferRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.status.ClusterView;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Commands that decide who leads. All fail with {@link CommandException}.
 */
public final class LeadershipCommands implements RouteGroup {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final ClusterMember member;
    private final ClusterView view;
    private final DrainSwitch drain;

    public LeadershipCommands(ClusterMember member, ClusterView view, DrainSwitch drain) {
        this.member = member;
        this.view = view;
        this.drain = drain;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.TRANSFER, this::transfer);
        AdminRoutes.post(router, AdminRoute.STEP_DOWN, _ -> stepDown());
        AdminRoutes.post(router, AdminRoute.DRAIN, _ -> drain());
        AdminRoutes.post(router, AdminRoute.UNDRAIN, _ -> undrain());
    }

    /** Moves leadership: to the named member, else to one that could lead. If none says so, Raft chooses. */
    public CompletableFuture<TransferReport> transfer(TransferRequest request) {
        view.requireLeader();
        Optional<MemberId> to = Optional.ofNullable(request.to()).map(this::memberNamed);
        long began = System.nanoTime();
        CompletableFuture<Optional<MemberId>> successor = to.isPresent()
                ? CompletableFuture.completedFuture(to)
                : view.successors().withAsManyKeys();
        return successor
                .thenCompose(next -> member.transferLeadership(next, LIMIT))
                .thenApply(leader -> new TransferReport(
                        leader.name(),
                        Duration.ofNanos(System.nanoTime() - began).toMillis()))
                .exceptionally(failed -> {
                    Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
                    throw cause instanceof TransferException
                            ? new CommandException(MessageCode.TRANSFER_FAILED, cause.getMessage())
                            : new CompletionException(cause);
                });
    }

    private MemberId memberNamed(String name) {
        return member.status().members().stream()
                .map(GroupStatus.Member::id)
                .filter(id -> id.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandException(MessageCode.USAGE, "no member is named " + name));
    }

    /** Ends this member's leadership; it may win the election that follows. */
    public CompletableFuture<StepDownReport> stepDown() {
        view.requireLeader();
        return member.stepDown(LIMIT).handle((_, failure) -> {
            if (failure != null) {
                throw new CommandException(
                        MessageCode.TRANSFER_FAILED, "this member is still the leader: " + reason(failure));
            }
            return new StepDownReport(member.self().name());
        });
    }

    /**
     * Gives up leadership, and does not stand for election until undrained. A drained member goes on voting, holding
     * links and forwarding requests.
     */
    public CompletableFuture<DrainReport> drain() {
        if (member.self().isWitness()) {
            throw new CommandException(
                    MessageCode.DRAIN_REFUSED,
                    "a witness hands over leadership automatically: there is nothing to drain");
        }
        if (member.group().listeners().contains(member.self())) {
            throw new CommandException(MessageCode.DRAIN_REFUSED, "a listener never leads: there is nothing to drain");
        }
        return view.successors().withAsManyKeys().thenCompose(found -> {
            MemberId successor = found.orElseThrow(() -> new CommandException(
                    MessageCode.DRAIN_REFUSED,
                    "no other member can lead. A new leader must be up to date, able to sign with every enrolled"
                            + " key, and not drained"));
            turn(true);
            if (member.leadership().role() != RaftRole.LEADER) {
                return CompletableFuture.completedFuture(report());
            }
            return member.transferLeadership(Optional.of(successor), LIMIT).handle((leader, failure) -> {
                if (failure == null) {
                    return new DrainReport(member.self().name(), true, leader.name());
                }
                if (member.leadership().role() != RaftRole.LEADER) {
                    // The transfer failed, but this member lost leadership in the meantime: that is what was asked for.
                    return report();
                }
                turn(false);
                throw new CommandException(
                        MessageCode.TRANSFER_FAILED,
                        "this member is still the leader and was not drained: " + reason(failure));
            });
        });
    }

    /** Lets this member stand for election again. */
    public CompletableFuture<DrainReport> undrain() {
        turn(false);
        return CompletableFuture.completedFuture(report());
    }

    private static String reason(Throwable failure) {
        return (failure.getCause() == null ? failure : failure.getCause()).getMessage();
    }

    private DrainReport report() {
        return new DrainReport(
                member.self().name(),
                drain.drained(),
                view.leader().map(MemberId::name).orElse(null));
    }

    private void turn(boolean drained) {
        try {
            drain.turn(drained);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "cannot change the drain marker in the data directory: " + e.getMessage(),
                    e);
        }
    }
}
