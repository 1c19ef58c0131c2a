package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.Overview;
import io.raftkms.signer.daemon.status.ClusterView;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;

/// The questions of the status, for probes and monitors. They answer at once, from [ClusterView#recent]. Only
/// `/healthz/member` asks the other members first, because a restart may depend on its answer.
///
/// Routes:
///
/// | route                  | answer                                                                              |
/// |------------------------|-------------------------------------------------------------------------------------|
/// | GET /healthz/verdict   | 503 if the verdict is DOWN, or with `?fail=degraded` if it is not OK; else 200      |
/// | GET /healthz/cluster   | 200 if the cluster is healthy and no recovery is unfinished, else 503 and the cause |
/// | GET /healthz/member    | 200 if this member is in service, else 503 and the cause: [MemberHealth]            |
/// | GET /healthz/chains/ID | 200 if the chain signs, else 503 with its state and the cause                       |
/// | GET /api/chains/ID     | [ChainStatus]                                                                       |
///
/// A chain that the cluster does not know is answered with 404.
final class StatusRoutes {
    private static final int UNKNOWN_CHAIN = 404;

    private final ClusterView view;
    private final MemberHealth member = new MemberHealth();

    StatusRoutes(ClusterView view) {
        this.view = view;
    }

    void addTo(Router router) {
        AdminRoutes.read(router, "/healthz/verdict").handler(this::answerVerdict);
        AdminRoutes.read(router, "/healthz/cluster")
                .handler(context ->
                        answerHealth(context, view.recent().assessment().unhealthy()));
        AdminRoutes.read(router, "/healthz/member")
                .handler(context -> Future.fromCompletionStage(
                                view.report(), context.vertx().getOrCreateContext())
                        .map(member::fault)
                        .onSuccess(fault -> answerHealth(context, fault))
                        .onFailure(context::fail));
        AdminRoutes.read(router, "/healthz/chains/:id")
                .handler(context -> chain(context)
                        .ifPresent(chain -> answer(
                                context, chain.signs(), chain.state() + (chain.signs() ? "" : ": " + chain.cause()))));
        AdminRoutes.read(router, "/api/chains/:id")
                .handler(context -> chain(context)
                        .ifPresent(chain ->
                                AdminRoutes.send(context, new AdminReply(AdminReply.OK, AdminJson.bytes(chain)))));
    }

    private void answerVerdict(RoutingContext context) {
        List<String> failsOn = context.queryParam("fail");
        boolean strict = failsOn.equals(List.of("degraded"));
        // A monitor with a mistyped address must not stay green.
        if (!context.queryParams().isEmpty() && !strict && !failsOn.equals(List.of("down"))) {
            AdminRoutes.text(context, AdminReply.BAD_BODY, "the query must be fail=down or fail=degraded\n");
            return;
        }
        Overview overview = view.recent().overview();
        answer(
                context,
                overview.severity().compareTo(strict ? Verdict.DEGRADED : Verdict.DOWN) < 0,
                overview.headline()
                        + overview.problems().stream()
                                .findFirst()
                                .map(worst -> "\n" + worst.title())
                                .orElse(""));
    }

    /** The chain that the path names. If there is none, the request is answered here. */
    private Optional<ChainStatus> chain(RoutingContext context) {
        Optional<ChainStatus> chain = view.recent().chain(context.pathParam("id"));
        if (chain.isEmpty()) {
            AdminRoutes.text(context, UNKNOWN_CHAIN, "unknown chain\n");
        }
        return chain;
    }

    private static void answerHealth(RoutingContext context, Optional<String> fault) {
        answer(
                context,
                fault.isEmpty(),
                fault.map(cause -> "not healthy: " + cause).orElse("healthy"));
    }

    private static void answer(RoutingContext context, boolean good, String line) {
        AdminRoutes.text(context, good ? AdminReply.OK : AdminRoutes.UNAVAILABLE, line + "\n");
    }
}
