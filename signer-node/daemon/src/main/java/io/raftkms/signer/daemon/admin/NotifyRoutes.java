package io.raftkms.signer.daemon.admin;

import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.notify.Notifier;
import io.vertx.ext.web.Router;
import org.jspecify.annotations.NullMarked;

/** The route of {@code raftkms notify test}. */
@NullMarked
public record NotifyRoutes(Notifier notifier) implements RouteGroup {
    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.NOTIFY_TEST, _ -> notifier.test());
    }
}
