package io.raftkms.signer.admin.calls;

import io.raftkms.signer.admin.api.RelayState;
import org.jspecify.annotations.NullMarked;

/** The routes that only a relay serves on its socket. */
@NullMarked
public final class RelayRoute {
    public static final AdminRoute<Void, RelayState> STATE = new AdminRoute<>(
            Method.GET, "/v1/relay", Void.class, RelayState.class, Served.SOCKET, ForwardedBy.NOBODY, false);

    private RelayRoute() {}
}
