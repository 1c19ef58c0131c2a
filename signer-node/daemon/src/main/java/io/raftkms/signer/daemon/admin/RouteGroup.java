package io.raftkms.signer.daemon.admin;

import io.vertx.ext.web.Router;

/** Routes for one subject on the admin socket, in addition to those of {@link AdminRoutes}. */
public interface RouteGroup {
    void addTo(Router router);

    /** Whether these routes change nothing and tell no secret; if so, they are also served over HTTP. */
    default boolean readOnly() {
        return false;
    }
}
