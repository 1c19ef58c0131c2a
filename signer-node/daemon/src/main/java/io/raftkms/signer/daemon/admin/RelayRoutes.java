package io.raftkms.signer.daemon.admin;

import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.api.RelayUpdateReport;
import io.raftkms.signer.admin.api.RelayUpdateRequest;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The routes on the socket of a relay: each {@link RelayRoute}, and {@link AdminRoute#RELOAD} as on a member.
 *
 * @param blocking runs the reload
 */
public record RelayRoutes(
        Supplier<RelayState> state,
        Supplier<ReloadReport> reload,
        Function<RelayUpdateRequest, CompletableFuture<RelayUpdateReport>> update,
        Executor blocking)
        implements RouteGroup {

    @Override
    public void addTo(Router router) {
        AdminRoutes.get(router, RelayRoute.STATE, () -> CompletableFuture.completedFuture(state.get()));
        router.post().handler(BodyHandler.create(false).setBodyLimit(AdminRoutes.MAX_BODY));
        AdminRoutes.post(router, AdminRoute.RELOAD, _ -> CompletableFuture.supplyAsync(reload, blocking));
        AdminRoutes.post(router, RelayRoute.UPDATE, update);
    }
}
