package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.daemon.admin.AdminRoutes.AdminCommand;
import io.raftkms.signer.daemon.calls.PeerCalls.ForwardedCommand;
import io.raftkms.signer.signing.peer.PeerService;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of {@link CommandForwarding}: carries out commands that operators gave to other members.
 *
 * <p>Nothing is ever passed on from here, so a call cannot go round in circles.
 */
public final class ForwardedCommands implements PeerService<ForwardedCommand, AdminReply> {
    /** A longer answer does not fit into a call between members, once it is encoded. */
    static final int MAX_ANSWER = 768 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(ForwardedCommands.class);
    private static final int TOO_LARGE = 413;

    private final ClusterMember member;
    private final Router router;

    private final BiConsumer<MemberId, String> audit;

    /**
     * @param router has the routes of the socket
     * @param audit is told which member a command came from, and its path, before it is carried out
     */
    public ForwardedCommands(ClusterMember member, Router router, BiConsumer<MemberId, String> audit) {
        this.member = member;
        this.router = router;
        this.audit = audit;
    }

    @Override
    public CompletableFuture<AdminReply> answer(MemberId caller, ForwardedCommand asked) {
        return command(asked.path())
                .map(command -> run(caller, command, asked.body()))
                .orElseGet(() -> CompletableFuture.completedFuture(AdminReply.NOT_TAKEN));
    }

    private Optional<AdminCommand<?>> command(String path) {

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
        LOG.info("command {} was forwarded by member {}", command.path(), caller.name());
        audit.accept(caller, command.path());
        return command.call(body).thenApply(reply -> {
            LOG.info("command {} forwarded by member {}: status {}", command.path(), caller.name(), reply.status());
            return reply.body().length <= MAX_ANSWER ? reply : onlyHere();
        });
    }

    /** For an answer that is too long: repeated on this host, the command gives it again. */
    private AdminReply onlyHere() {
        return AdminReply.failed(
                AdminReply.CONFLICT, MessageCode.NOT_THE_LEADER, member.self().name());
    }
}
