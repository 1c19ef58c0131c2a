package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.admin.api.RelayReadReport;
import io.raftkms.signer.admin.api.RelayReadRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.OtherChainException;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import io.raftkms.signer.marks.rpc.RpcQuestion;
import io.vertx.ext.web.Router;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Lets a command read the node behind a relay through its member: {@link AdminRoute#RELAY_READ}. */
public final class RelayReads implements RouteGroup {
    private final RelayedRpc relays;

    public RelayReads(RelayedRpc relays) {
        this.relays = relays;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.RELAY_READ, this::read);
    }

    private CompletableFuture<RelayReadReport> read(RelayReadRequest request) {
        if (request.relay() == null || request.chainId() == null || request.port() < 1 || request.port() > 65_535) {
            throw new CommandException(MessageCode.USAGE, "an RPC query needs a relay, a port and a chain");
        }
        RpcQuestion question =
                Arguments.usage(() -> RpcQuestion.of(request.method(), request.height(), request.page()));
        Duration limit = Duration.ofMillis(Math.clamp(request.limitMs(), 0, NodeRpc.CALL.toMillis()));
        return relays.ask(new RelayPort(request.relay(), request.port()), request.chainId(), question, limit)
                .handle((reply, failure) -> failure == null
                        ? new RelayReadReport(reply.status(), reply.body(), null, null)
                        : new RelayReadReport(
                                0,
                                null,
                                failure.getMessage(),
                                failure instanceof OtherChainException other ? other.reported() : null));
    }
}
