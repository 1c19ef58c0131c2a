package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.names.SocketAddressText;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses a request that arrives on loopback under a foreign name. A web page can point its own name at 127.0.0.1 (DNS
 * rebinding), and would then read the port through the operator's browser and tunnel. It cannot choose the Host header.
 *
 * @param listens the configured host. A tunnel also reaches a port that listens on every address
 */
@NullMarked
record LocalHostNames(String listens, Handler<HttpServerRequest> next) implements Handler<HttpServerRequest> {
    /** Not 127.0.1.1, which Debian gives to the host's own name. */
    private static final Set<String> TUNNEL_ENDS = Set.of("127.0.0.1", "0:0:0:0:0:0:0:1");

    @Override
    public void handle(HttpServerRequest request) {
        boolean onLoopback = SocketAddressText.isLoopback(listens)
                || TUNNEL_ENDS.contains(request.localAddress().hostAddress());
        if (onLoopback && !request.headers().getAll("host").stream().allMatch(this::isLocal)) {
            request.response()
                    .setStatusCode(403)
                    .end("Use localhost or an IP address in the URL. A reverse proxy must send Host: localhost.\n");
        } else {
            next.handle(request);
        }
    }

    private boolean isLocal(String header) {
        String name = header.toLowerCase(Locale.ROOT).replaceFirst(":[0-9]*$", "");
        return name.matches("localhost|[0-9.]*|\\[[0-9a-f:.]+]") || name.equalsIgnoreCase(listens);
    }
}
