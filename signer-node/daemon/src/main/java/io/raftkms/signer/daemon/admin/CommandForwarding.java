package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.peer.UnknownCallException;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.ForwardedBy;
import io.raftkms.signer.admin.calls.Method;
import io.raftkms.signer.daemon.calls.ForwardingRights;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.ForwardedCommand;
import io.raftkms.signer.daemon.status.ClusterView;
import io.vertx.core.Context;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Lets operators give commands to any member: passes a call for the leader on to it, over the connection between the
 * members, and hands the leader's answer back unchanged. {@link AdminRoute} says which commands.
 *
 * <p>If the leader does not take the command, for example because it is starting, this member answers as without
 * forwarding: it names the leader. A command is sent once. If no answer arrives, its outcome is unknown, and only the
 * operator may repeat it.
 */
public final class CommandForwarding implements RouteGroup {
    /** As long as a command waits for the slowest change; the socket closes a silent connection later. */
    private static final Duration LIMIT = AdminRoute.GROUP_CHANGE_LIMIT.plusSeconds(5);

    private final ClusterMember member;
    private final ClusterView view;

    public CommandForwarding(ClusterMember member, ClusterView view) {
        this.member = member;
        this.view = view;
    }

    /** Must come before the routes of the commands. */
    @Override
    public void addTo(Router router) {
        for (AdminRoute<?, ?> route : AdminRoute.ALL) {
            if (route.method() == Method.POST) {
                router.post(route.path()).handler(context -> forward(context, route));
            }
        }
    }

    private void forward(RoutingContext context, AdminRoute<?, ?> route) {
        Optional<AdminReply> refusal = ForwardingRights.refusalWhileWitnessLeads(member, route);
        if (refusal.isPresent()) {
            AdminRoutes.send(context, refusal.get());
            return;
        }
        Optional<MemberId> leader = route.forwardedBy() != ForwardedBy.NOBODY ? otherLeader() : Optional.empty();
        if (leader.isEmpty()) {
            context.next();
            return;
        }
        ForwardedCommand command = new ForwardedCommand(route.path(), AdminRoutes.body(context));
        Context loop = context.vertx().getOrCreateContext();
        PeerCalls.COMMAND
                .ask(member, leader.get(), command, LIMIT)
                .exceptionally(failure -> lost(leader.get(), failure))
                .thenAccept(reply -> loop.runOnContext(_ -> answer(context, reply)));
    }

    /** Passes a call of this member's own on to the leader. Fails with {@link CommandException}. */
    static <Q, R> CompletableFuture<R> ask(
            ClusterMember member, MemberId other, AdminRoute<Q, R> route, Q request, Duration limit) {
        String leader = other.name();
        return PeerCalls.COMMAND
                .ask(member, other, new ForwardedCommand(route.path(), AdminJson.bytes(request)), limit)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        throw new CommandException(
                                MessageCode.OUTCOME_UNKNOWN, "the leader, " + leader + ", did not answer", failure);
                    }
                    if (reply.status() == AdminReply.NOT_TAKEN.status()) {
                        throw new CommandException(MessageCode.NOT_THE_LEADER, leader);
                    }
                    if (reply.status() != AdminReply.OK) {
                        throw AdminJson.read(reply.body(), FailureReport.class).toException();
                    }
                    return AdminJson.read(reply.body(), route.reply());
                });
    }

    private Optional<MemberId> otherLeader() {
        return member.leadership().role() == RaftRole.LEADER
                ? Optional.empty()
                : view.leader().filter(leader -> !leader.equals(member.self()));
    }

    private static AdminReply lost(MemberId leader, Throwable failure) {
        if (UnknownCallException.caused(failure)) {
            return AdminReply.NOT_TAKEN;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return AdminReply.failed(
                AdminReply.CONFLICT,
                MessageCode.OUTCOME_UNKNOWN,
                "the command was forwarded to the leader, " + leader.name() + ", which did not answer: "
                        + cause.getMessage() + ". If this happens again, run the command on the leader's host");
    }

    private static void answer(RoutingContext context, AdminReply reply) {
        if (reply.status() == AdminReply.NOT_TAKEN.status()) {
            context.next();
        } else {
            AdminRoutes.send(context, reply);
        }
    }
}
