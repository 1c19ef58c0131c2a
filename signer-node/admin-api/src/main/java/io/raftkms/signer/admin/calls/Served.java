package io.raftkms.signer.admin.calls;

/** Where a route can be reached. */
public enum Served {
    /** Only on the unix socket, which only its owner may open. */
    SOCKET,
    /** Also on the HTTP port, which has no authentication. For reports that tell no secret. */
    SOCKET_AND_HTTP
}
