package io.raftkms.signer.service.admin;

import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.keys.KeySender;
import io.vertx.ext.web.Router;

/** The routes that push keys. They are never forwarded: a key goes from the asked member directly to each receiver. */
public final class KeyCommands implements RouteGroup {
    private final KeySender sender;

    public KeyCommands(KeySender sender) {
        this.sender = sender;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.KEY_HOLDERS, sender::holders);
        AdminRoutes.post(router, AdminRoute.PUSH_KEYS, sender::push);
    }
}
