package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.missed.MissedBlocks;
import io.raftkms.signer.daemon.status.ClusterView;
import io.vertx.ext.web.Router;
import org.jspecify.annotations.NullMarked;

/** Serves {@link AdminRoute#MISSED}. */
@NullMarked
public record MissedRoutes(MissedBlocks missed) implements RouteGroup {
    /** Serves {@link AdminRoute#WEEK}, also on the HTTP port. */
    public record Week(MissedBlocks missed, ClusterView view) implements RouteGroup {
        @Override
        public boolean readOnly() {
            return true;
        }

        @Override
        public void addTo(Router router) {
            AdminRoutes.get(router, AdminRoute.WEEK, () -> missed.week(view::report));
        }
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.MISSED, request -> {
            if (request.chainId() == null) {
                throw new CommandException(MessageCode.USAGE, "the request names no chain");
            }
            return missed.report(request);
        });
    }
}
