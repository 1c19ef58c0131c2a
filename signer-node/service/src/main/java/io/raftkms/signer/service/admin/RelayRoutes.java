package io.raftkms.signer.service.admin;

import io.raftkms.signer.service.api.RelayState;
import io.raftkms.signer.service.api.ReloadReport;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.calls.ForwardedBy;
import io.raftkms.signer.service.calls.Method;
import io.raftkms.signer.service.calls.Served;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The routes on the socket of a relay: {@link #STATE}, and {@link AdminRoute#RELOAD} as on a member.
 *
 * @param blocking runs the reload
 */
public record RelayRoutes(Supplier<RelayState> state, Supplier<ReloadReport> reload, Executor blocking)
        implements RouteGroup {
    public static final AdminRoute<Void, RelayState> STATE = new AdminRoute<>(
            Method.GET, "/v1/relay", Void.class, RelayState.class, Served.SOCKET, ForwardedBy.NOBODY, false);

    @Override
    public void addTo(Router router) {
        AdminRoutes.get(router, STATE, () -> CompletableFuture.completedFuture(state.get()));
        router.post().handler(BodyHandler.create(false).setBodyLimit(AdminRoutes.MAX_BODY));
        AdminRoutes.post(router, AdminRoute.RELOAD, request -> CompletableFuture.supplyAsync(reload, blocking));
    }
}
