package io.raftkms.signer.member.admin;

import io.raftkms.consensus.GroupStatus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.member.admin.AdminApi.AdminJson;
import io.raftkms.signer.member.admin.AdminApi.ImportRequest;
import io.raftkms.signer.member.admin.AdminRoutes.AdminCommand;
import io.raftkms.signer.member.admin.AdminRoutes.AdminReply;
import io.raftkms.signer.member.admin.AdminRoutes.RouteGroup;
import io.vertx.core.Context;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets operators give commands to any member: passes a call for the leader on to it, over the connection between the
 * members, and hands the leader's answer back unchanged. {@link ForwardedCommands} has the list of commands.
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
        router.post().handler(this::forward);
    }

    private void forward(RoutingContext context) {
        String path = context.normalizedPath();
        Optional<AdminReply> refusal = ForwardedCommands.refusalWhileWitnessLeads(member, path);
        if (refusal.isPresent()) {
            AdminRoutes.send(context, refusal.get());
            return;
        }
        Optional<MemberId> leader = ForwardedCommands.include(path) ? otherLeader() : Optional.empty();
        if (leader.isEmpty()) {
            context.next();
            return;
        }
        ForwardedCommand command = new ForwardedCommand(path, AdminRoutes.body(context));
        Context loop = context.vertx().getOrCreateContext();
        member.callStatus(leader.get(), command.encoded(), LIMIT)
                .thenApply(bytes -> AdminJson.read(bytes, AdminReply.class))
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
                AdminRoutes.CONFLICT,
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
     * Something that another member can ask with a status call. The call contains a marker. Programs that do not know the
     * question ignore the marker and answer with their facts.
     */
    public interface PeerQuery {
        /** Whether a status call asks this. */
        boolean matches(byte[] request);

        /**
         * Answers the call. The future never fails.
         *
         * @param caller named by its certificate
         */
        CompletableFuture<byte[]> answer(MemberId caller, byte[] request);
    }

    /**
     * An operator's command on its way from the asked member to the leader: a status call that contains a marker and this
     * record. Older programs ignore both and answer with their facts, which have no status.
     *
     * @param path of the route
     * @param body as it came over the socket
     */
    public record ForwardedCommand(String path, byte[] body) {
        private static final byte[] MARKER = "command ".getBytes(StandardCharsets.US_ASCII);

        static boolean matches(byte[] request) {
            return request.length > MARKER.length && Arrays.equals(request, 0, MARKER.length, MARKER, 0, MARKER.length);
        }

        byte[] encoded() {
            byte[] json = AdminJson.bytes(this);
            byte[] request = Arrays.copyOf(MARKER, MARKER.length + json.length);
            System.arraycopy(json, 0, request, MARKER.length, json.length);
            return request;
        }

        /** Empty if the caller sent something else. */
        static Optional<ForwardedCommand> read(byte[] request) {
            try {
                return Optional.ofNullable(AdminJson.read(
                                Arrays.copyOfRange(request, MARKER.length, request.length), ForwardedCommand.class))
                        .filter(one -> one.path() != null && one.body() != null);
            } catch (IllegalArgumentException unreadable) {
                return Optional.empty();
            }
        }
    }

    /**
     * The leader's side of {@link CommandForwarding}: carries out commands that operators gave to other members.
     *
     * <p>A command is taken only if it is listed here. What lowers a mark or opens a seal is not: {@code state lower},
     * {@code state recover}, and an import for a sealed key. A stolen certificate must not be enough for that, so these
     * need the leader's own socket. What lets a key sign is taken only from voters that have the keys themselves.
     *
     * <p>A witness is known by the id in its certificate. It may not pass on an export either, which contains a
     * signature, nor add a member, which could be its own second identity.
     *
     * <p>Nothing is ever passed on from here, so a call cannot go round in circles.
     */
    public static final class ForwardedCommands implements PeerQuery {
        /** A longer answer does not fit into a call between members, once it is encoded. */
        static final int MAX_ANSWER = 768 * 1024;

        private static final String IMPORT = "/v1/state/import";
        private static final Set<String> FROM_VOTERS =
                Set.of("/v1/state/init", IMPORT, ConfirmCommands.PATH, "/v1/resume");
        private static final Set<String> FROM_MEMBERS = Set.of(
                "/v1/state/raise",
                "/v1/state/export",
                "/v1/pause",
                "/v1/transfer",
                "/v1/step-down",
                "/v1/group/add",
                "/v1/group/remove",
                "/v1/group/finalize-upgrade");

        private static final Set<String> FROM_WITNESSES = Set.of(
                "/v1/state/raise",
                "/v1/pause",
                "/v1/transfer",
                "/v1/step-down",
                "/v1/group/remove",
                "/v1/group/finalize-upgrade");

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
            this.importing = new AdminCommand<>(IMPORT, ImportRequest.class, ledger::importUnlessSealed);
            this.audit = audit;
        }

        @Override
        public boolean matches(byte[] request) {
            return ForwardedCommand.matches(request);
        }

        /** Whether the leader may take this command from another member. */
        static boolean include(String path) {
            return FROM_VOTERS.contains(path) || FROM_MEMBERS.contains(path);
        }

        /** A witness that leads has no key to check a command against, and must not let one sign. */
        static Optional<AdminReply> refusalWhileWitnessLeads(ClusterMember member, String path) {
            boolean needsKey =
                    (path.startsWith("/v1/state/") || FROM_VOTERS.contains(path)) && !FROM_WITNESSES.contains(path);
            return needsKey && member.self().isWitness() && member.leadership().role() == Leadership.Role.LEADER
                    ? Optional.of(
                            AdminReply.failed(
                                    AdminRoutes.CONFLICT,
                                    MessageCode.NO_LEADER,
                                    "the witness " + member.self().name()
                                            + " leads until a member with the key takes over; then run the command on such a member"))
                    : Optional.empty();
        }

        /**
         * Carries out the command in the call.
         *
         * @return the encoded {@link AdminReply}; with status 0 if this member did not take the command
         */
        @Override
        public CompletableFuture<byte[]> answer(MemberId caller, byte[] request) {
            return ForwardedCommand.read(request)
                    .filter(asked -> takes(caller, asked.path()))
                    .flatMap(asked -> refusal(caller, asked.path())
                            .map(CompletableFuture::completedFuture)
                            .or(() -> command(asked.path()).map(command -> run(caller, command, asked.body()))))
                    .orElseGet(() -> CompletableFuture.completedFuture(AdminReply.NOT_TAKEN))
                    .thenApply(AdminJson::bytes);
        }

        /** The peer port also answers members that are only in raftkms.toml; those may not command. */
        private boolean takes(MemberId caller, String path) {
            return member.leadership().role() == Leadership.Role.LEADER
                    && (member.group().voters().contains(caller)
                            ? include(path)
                            : member.group().listeners().contains(caller) && FROM_MEMBERS.contains(path));
        }

        private Optional<AdminReply> refusal(MemberId caller, String path) {
            if (!caller.isWitness() || FROM_WITNESSES.contains(path)) {
                return refusalWhileWitnessLeads(member, path);
            }
            LOG.warn("refused command {} from the witness {}", path, caller.name());
            return Optional.of(AdminReply.failed(
                    AdminRoutes.CONFLICT,
                    MessageCode.WITNESS_REFUSED,
                    "the leader, " + member.self().name() + ", does not take this command from the witness "
                            + caller.name()));
        }

        private Optional<AdminCommand<?>> command(String path) {
            if (path.equals(IMPORT)) {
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
                    AdminRoutes.CONFLICT,
                    MessageCode.NOT_THE_LEADER,
                    member.self().name());
        }
    }
}
