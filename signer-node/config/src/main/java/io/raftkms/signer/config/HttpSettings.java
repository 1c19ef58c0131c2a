package io.raftkms.signer.config;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.util.List;
import java.util.Optional;

/** Where the read side listens. */
public record HttpSettings(SocketAddressText listen) {
    static final SocketAddressText DEFAULT_LISTEN = new SocketAddressText("127.0.0.1", 26680);

    static final Key<SocketAddressText> LISTEN = Key.optional(
            "listen",
            ValueTypes.hostAndPort("`host:port`; port 0 selects a free port", "127.0.0.1:26680"),
            DEFAULT_LISTEN,
            "Address of the web UI, `/healthz`, `/readyz`, `/metrics` and `/api/status`. These endpoints are"
                    + " read-only and have no authentication, so use a loopback address or a firewall. If the"
                    + " default port is in use, the member selects a free port and logs it.");

    static final Table TABLE =
            new Table("[http]", "The HTTP server for the web UI, health checks, metrics and status.", List.of(LISTEN));

    static Optional<HttpSettings> read(Section section) {
        section.read(LISTEN)
                .filter(address -> !address.loopback())
                .ifPresent(address -> section.notice(
                        LISTEN,
                        "[http] listens on " + address + ": anyone who can reach this address can read status and"
                                + " metrics; restrict access with a firewall"));
        return section.ifSound(() -> new HttpSettings(section.value(LISTEN)));
    }

    /** The address, with the member's public name in place of an address that it binds to behind NAT. */
    public SocketAddressText advertised(ClusterSettings cluster) {
        boolean own = listen.host().equals(cluster.bindHost())
                && !listen.loopback()
                && !SocketAddressText.isEveryAddress(listen.host());
        return own ? new SocketAddressText(cluster.self().host(), listen.port()) : listen;
    }

    /**
     * Whether somebody chose the address. The default one is also in the files that {@code init} writes, so several
     * members on one host have it without anybody's wish.
     */
    public boolean isChosen() {
        return !listen.equals(DEFAULT_LISTEN);
    }
}
