package io.raftkms.signer.admin.calls;

import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.api.RelayUpdateReport;
import io.raftkms.signer.admin.api.RelayUpdateRequest;
import org.jspecify.annotations.NullMarked;

/** The routes that only a relay serves on its socket. */
@NullMarked
public final class RelayRoute {
    public static final AdminRoute<Void, RelayState> STATE = new AdminRoute<>(
            Method.GET, "/v1/relay", Void.class, RelayState.class, Served.SOCKET, ForwardedBy.NOBODY, false);

    /** Replies when the new process is ready, and before the old process leaves its nodes. */
    public static final AdminRoute<RelayUpdateRequest, RelayUpdateReport> UPDATE = new AdminRoute<>(
            Method.POST,
            "/v1/relay/update",
            RelayUpdateRequest.class,
            RelayUpdateReport.class,
            Served.SOCKET,
            ForwardedBy.NOBODY,
            false);

    private RelayRoute() {}
}
