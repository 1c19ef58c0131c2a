package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Served;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.daemon.status.ClusterView;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the routes of a member's admin side: those of the table [AdminRoute], and these.
///
/// Routes:
///
/// | route           | served on | answer                                                                 |
/// |-----------------|-----------|------------------------------------------------------------------------|
/// | GET /healthz    | both      | 200 while the process runs                                             |
/// | GET /readyz     | both      | 200 when a vote would be signed on every chain, else 503 and the cause |
/// | GET /healthz/…, | both      | [StatusRoutes]                                                         |
/// |   /api/chains/… |           |                                                                        |
/// | GET /metrics    | both      | Prometheus text                                                        |
/// | GET /           | both      | the page of the cluster: [PageRoutes]                                  |
///
/// Every GET route also takes HEAD. The socket also serves the routes of every [RouteGroup].
///
/// An expected failure is answered with status 409 and a {@link FailureReport}; a body that does not fit the route,
/// with status 400 and a {@link FailureReport}.
public final class AdminRoutes {
    static final int UNAVAILABLE = 503;
    /** A state file has a few hundred bytes; base64 and JSON make it longer. */
    static final long MAX_BODY = 256 * 1024;
    /** Under this name, the route of a command has its {@link AdminCommand} for a call of another member. */
    static final String COMMAND = "command";

    /** Under this name, a router says where it is served. */
    private static final String SERVED = "served";

    private static final Logger LOG = LoggerFactory.getLogger(AdminRoutes.class);

    private final Vertx vertx;
    private final ClusterView view;
    private final SignerMetrics metrics;
    private final List<RouteGroup> groups;

    AdminRoutes(Vertx vertx, ClusterView view, SignerMetrics metrics, List<RouteGroup> groups) {
        this.vertx = vertx;
        this.view = view;
        this.metrics = metrics;
        this.groups = List.copyOf(groups);
    }

    /** The routes that members and relays have alike. */
    static Router health(Vertx vertx, Supplier<Optional<String>> notReady, Supplier<String> metrics) {
        Router router = Router.router(vertx);
        router.route().failureHandler(AdminRoutes::failed);
        read(router, "/healthz").handler(context -> text(context, AdminReply.OK, "ok\n"));
        read(router, "/readyz").handler(context -> ready(context, notReady.get()));
        read(router, "/metrics")
                .handler(context -> context.response()
                        .putHeader("content-type", SignerMetrics.CONTENT_TYPE)
                        .end(metrics.get()));
        return router;
    }

    Router readOnly() {
        return reports(Served.SOCKET_AND_HTTP);
    }

    private Router reports(Served served) {
        Router router = health(vertx, () -> view.notReady().map(Problem::cause), metrics::text);
        router.putMetadata(SERVED, served);
        get(router, AdminRoute.STATUS, view::report);
        new StatusRoutes(view).addTo(router);
        groups.stream().filter(RouteGroup::readOnly).forEach(group -> group.addTo(router));
        return router;
    }

    Router all() {
        Router router = reports(Served.SOCKET);
        get(router, AdminRoute.STATE, () -> CompletableFuture.completedFuture(view.ledger()));
        get(router, AdminRoute.PHASES, () -> CompletableFuture.completedFuture(metrics.phases()));
        router.post().handler(BodyHandler.create(false).setBodyLimit(MAX_BODY));
        post(router, AdminRoute.MEMBERS, view::members);
        groups.stream().filter(group -> !group.readOnly()).forEach(group -> group.addTo(router));
        return router;
    }

    /** For a member that cannot start yet: it is alive, not ready, and answers every command with the reason. */
    static Router notYet(Vertx vertx, CommandException why) {
        Router router = Router.router(vertx);
        read(router, "/healthz").handler(context -> text(context, AdminReply.OK, "ok\n"));
        read(router, "/readyz").handler(context -> text(context, UNAVAILABLE, "not ready: " + why.getMessage() + "\n"));
        read(router, "/healthz/*")
                .handler(context -> text(context, UNAVAILABLE, "not healthy: " + why.getMessage() + "\n"));
        router.route().handler(context -> answer(context, CompletableFuture.failedFuture(why)));
        return router;
    }

    /** Monitors ask with HEAD for what browsers get. Vert.x leaves the body out then. */
    static Route read(Router router, String path) {
        return router.route(path).method(HttpMethod.GET).method(HttpMethod.HEAD);
    }

    private static void ready(RoutingContext context, Optional<String> notReady) {
        text(
                context,
                notReady.isPresent() ? UNAVAILABLE : AdminReply.OK,
                notReady.map(why -> "not ready: " + why + "\n").orElse("ready\n"));
    }

    static <R> void get(Router router, AdminRoute<Void, R> route, Supplier<CompletableFuture<R>> report) {
        read(router, route).handler(context -> answer(context, report.get()));
    }

    static Route read(Router router, AdminRoute<Void, ?> route) {
        return read(router, pathOn(router, route));
    }

    static <Q, R> void post(Router router, AdminRoute<Q, R> route, Function<Q, CompletableFuture<R>> command) {
        postTellingForwarded(router, route, (request, _) -> command.apply(request));
    }

    /** As {@code post}, for a command that must know whether another member has passed the call on. */
    static <Q, R> void postTellingForwarded(
            Router router, AdminRoute<Q, R> route, BiFunction<Q, Boolean, ? extends CompletableFuture<R>> command) {
        AdminCommand<Q> local = new AdminCommand<>(route.path(), route.request(), body -> command.apply(body, false));
        router.post(pathOn(router, route))
                .putMetadata(
                        COMMAND, new AdminCommand<>(route.path(), route.request(), body -> command.apply(body, true)))
                .handler(context -> send(context, local.call(body(context))));
    }

    /** @throws IllegalStateException if the router is that of the HTTP port, and the table keeps the route off it */
    private static String pathOn(Router router, AdminRoute<?, ?> route) {
        Served where = router.getMetadata(SERVED);
        if (where == Served.SOCKET_AND_HTTP && route.served() != where) {
            throw new IllegalStateException(route.path() + " may be served only on the socket");
        }
        return route.path();
    }

    static byte[] body(RoutingContext context) {
        Buffer buffer = context.body().buffer();
        return buffer == null ? new byte[0] : buffer.getBytes();
    }

    static void answer(RoutingContext context, CompletableFuture<?> result) {
        send(context, AdminReply.of(context.request().path(), result));
    }

    private static void send(RoutingContext context, CompletableFuture<AdminReply> reply) {
        reply.thenAccept(whole -> context.vertx().runOnContext(_ -> send(context, whole)));
    }

    static void send(RoutingContext context, AdminReply reply) {
        context.response()
                .setStatusCode(reply.status())
                .putHeader("content-type", "application/json")
                .end(Buffer.buffer(reply.body()));
    }

    /** Answers a request whose handler threw an exception, or whose body was too large. */
    private static void failed(RoutingContext context) {
        int status = context.statusCode() < 0 ? AdminReply.DEFECT : context.statusCode();
        if (status == AdminReply.DEFECT) {
            LOG.error("admin call {} failed", context.request().path(), context.failure());
        }
        send(context, AdminReply.refused(status));
    }

    static void text(RoutingContext context, int status, String text) {
        context.response()
                .setStatusCode(status)
                .putHeader("content-type", "text/plain")
                .end(text);
    }

    /**
     * A command of the admin side. It gives the same answer to a call over the socket and to one that another member passes
     * on.
     *
     * @param path of its route
     * @param type of its body
     * @param run carries it out; an expected failure is a {@link CommandException}
     */
    record AdminCommand<T>(String path, Class<T> type, Function<T, ? extends CompletableFuture<?>> run) {
        CompletableFuture<AdminReply> call(byte[] body) {
            Optional<T> request = read(body);
            if (request.isEmpty()) {
                return CompletableFuture.completedFuture(AdminReply.failed(
                        AdminReply.BAD_BODY, MessageCode.USAGE, "the request body is not valid JSON for this route"));
            }
            CompletableFuture<?> done;
            try {
                done = run.apply(request.get());
            } catch (RuntimeException failed) {
                done = CompletableFuture.failedFuture(failed);
            }
            return AdminReply.of(path, done);
        }

        /** Empty if there is no body, or if it is not of this type. */
        private Optional<T> read(byte[] body) {
            try {
                return Optional.ofNullable(AdminJson.read(body, type));
            } catch (IllegalArgumentException notOne) {
                LOG.debug("admin call {} has an unreadable body", path, notOne);
                return Optional.empty();
            }
        }
    }
}
