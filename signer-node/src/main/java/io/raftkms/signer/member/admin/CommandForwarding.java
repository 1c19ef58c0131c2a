package io.raftkms.signer.member.admin;

import io.raftkms.consensus.GroupStatus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.member.admin.AdminApi.ImportRequest;
import io.raftkms.signer.member.admin.AdminRoute.ForwardedBy;
import io.raftkms.signer.member.admin.AdminRoutes.AdminCommand;
import io.raftkms.signer.member.admin.AdminRoutes.RouteGroup;
import io.raftkms.signer.member.admin.PeerCalls.ForwardedCommand;
import io.raftkms.signer.member.peer.PeerService;
import io.vertx.core.Context;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets operators give commands to any member: passes a call for the leader on to it, over the connection between the
 * members, and hands the leader's answer back unchanged. {@link AdminRoute} says which commands.
 *
 * <p>If the leader does not take the command, for example because its program is older, this member answers as without
 * forwarding: it names the leader. A command is sent once. If no answer arrives, its outcome is unknown, and only the
 * operator may repeat it.
 */
public final class CommandForwarding implements RouteGroup {
    /** As long as a command waits for the slowest change; the socket closes a silent connection later. */
    private static final Duration LIMIT = GroupCommands.LIMIT.plusSeconds(5);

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
            if (route.method() == AdminRoute.Method.POST) {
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
                .thenAccept(reply -> loop.runOnContext(ignored -> answer(context, reply)));
    }

    private Optional<MemberId> otherLeader() {
        return member.leadership().role() == Leadership.Role.LEADER
                ? Optional.empty()
                : view.leader().filter(leader -> !leader.equals(member.self()));
    }

    private static AdminReply lost(MemberId leader, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return AdminReply.failed(
                AdminReply.CONFLICT,
                MessageCode.OUTCOME_UNKNOWN,
                "the leader, " + leader.name() + ", did not answer after the command was passed on to it: "
                        + cause.getMessage() + "; if this happens again, run the command on its host");
    }

    private static void answer(RoutingContext context, AdminReply reply) {
        if (reply.status() == AdminReply.NOT_TAKEN.status()) {
            context.next();
        } else {
            AdminRoutes.send(context, reply);
        }
    }

    /**
     * The leader's side of {@link CommandForwarding}: carries out commands that operators gave to other members.
     *
     * <p>Nothing is ever passed on from here, so a call cannot go round in circles.
     */
    public static final class ForwardedCommands implements PeerService<ForwardedCommand, AdminReply> {
        /** A longer answer does not fit into a call between members, once it is encoded. */
        static final int MAX_ANSWER = 768 * 1024;

        private static final Logger LOG = LoggerFactory.getLogger(ForwardedCommands.class);
        private static final int TOO_LARGE = 413;

        private final ClusterMember member;
        private final Router router;
        private final AdminCommand<ImportRequest> importing;
        private final BiConsumer<MemberId, String> audit;

        /**
         * @param router has the routes of the socket
         * @param audit is told which member a command came from, and its path, before it is carried out
         */
        public ForwardedCommands(
                ClusterMember member, LedgerCommands ledger, Router router, BiConsumer<MemberId, String> audit) {
            this.member = member;
            this.router = router;
            this.importing = new AdminCommand<>(
                    AdminRoute.IMPORT.path(), AdminRoute.IMPORT.request(), ledger::importUnlessSealed);
            this.audit = audit;
        }

        @Override
        public CompletableFuture<AdminReply> answer(MemberId caller, ForwardedCommand asked) {
            return command(asked.path())
                    .map(command -> run(caller, command, asked.body()))
                    .orElseGet(() -> CompletableFuture.completedFuture(AdminReply.NOT_TAKEN));
        }

        private Optional<AdminCommand<?>> command(String path) {
            if (path.equals(importing.path())) {
                return Optional.of(importing);
            }
            for (Route route : router.getRoutes()) {
                if (route.metadata().get(AdminRoutes.COMMAND) instanceof AdminCommand<?> command
                        && command.path().equals(path)) {
                    return Optional.of(command);
                }
            }
            return Optional.empty();
        }

        private CompletableFuture<AdminReply> run(MemberId caller, AdminCommand<?> command, byte[] body) {
            if (body.length > AdminRoutes.MAX_BODY) {
                return CompletableFuture.completedFuture(AdminReply.refused(TOO_LARGE));
            }
            LOG.info("command {} came through member {}", command.path(), caller.name());
            audit.accept(caller, command.path());
            return command.call(body).thenApply(reply -> {
                LOG.info("command {} through member {}: status {}", command.path(), caller.name(), reply.status());
                return reply.body().length <= MAX_ANSWER ? reply : onlyHere();
            });
        }

        /** For an answer that is too long: repeated on this host, the command gives it again. */
        private AdminReply onlyHere() {
            return AdminReply.failed(
                    AdminReply.CONFLICT,
                    MessageCode.NOT_THE_LEADER,
                    member.self().name());
        }
    }
}
