package io.raftkms.signer.service.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.service.rpc.NodeRpc.SharedClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A subscription to {@code CompleteProposal} of CometBFT's event stream: a node has received the whole proposed block, and
 * begins to validate it. Nothing about it is verified: any node can claim it. The node is first asked for its chain, on the same
 * connection, because behind a load balancer another connection may reach another node.
 */
public final class ProposalEvents implements AutoCloseable {
    /** The node sends a ping at least every half minute. */
    private static final long SILENT_NANOS = Duration.ofSeconds(90).toNanos();

    private static final int OK = 200;
    private static final int MOST_CHARACTERS = 16 * 1024;
    private static final String STATUS = "{\"jsonrpc\":\"2.0\",\"id\":0,\"method\":\"status\",\"params\":{}}";
    private static final String SUBSCRIBE = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"subscribe\","
            + "\"params\":{\"query\":\"tm.event='CompleteProposal'\"}}";

    private final String chainId;
    private final URI base;
    private final Consumer<Proposed> listener;
    private volatile Optional<WebSocket> open = Optional.empty();
    private volatile Optional<String> ended = Optional.empty();
    private volatile boolean subscribed;
    private volatile long heardNanos = System.nanoTime();

    /** A proposal that a node has received completely. */
    public record Proposed(long height, int round, BlockId blockId) {}

    /**
     * Connects, without waiting for it.
     *
     * @param base as for {@link NodeRpc}
     * @param listener is called on the client's threads; must return at once
     */
    public ProposalEvents(String chainId, URI base, ExtraAuthorities authorities, Consumer<Proposed> listener) {
        this.chainId = chainId;
        this.base = base;
        this.listener = listener;
        URI address = URI.create(base.toString().replaceFirst("^http", "ws").replaceAll("/+$", "") + "/websocket");
        SharedClient.trusting(authorities)
                .newWebSocketBuilder()
                .connectTimeout(SharedClient.CONNECT)
                .buildAsync(address, new Messages())
                .whenComplete((socket, failure) -> {
                    if (failure != null) {
                        end(RpcFailure.reason(failure, SharedClient.CONNECT));
                    }
                });
    }

    /** Why the subscription has ended, as {@code node HOST:PORT: reason}; empty while it works, or may still begin to work. */
    public Optional<String> ended() {
        if (ended.isEmpty() && System.nanoTime() - heardNanos > SILENT_NANOS) {
            end("the websocket is silent");
        }
        return ended;
    }

    /** Whether the node has answered. */
    public boolean works() {
        return subscribed && ended.isEmpty();
    }

    @Override
    public void close() {
        end("closed");
    }

    private synchronized void end(String reason) {
        ended = ended.or(() -> Optional.of("node " + NodeRpc.name(base) + ": " + reason));
        open.ifPresent(WebSocket::abort);
    }

    private final class Messages implements WebSocket.Listener {
        private final StringBuilder message = new StringBuilder();
        /** Present until the node has named its chain. */
        private Optional<CompletableFuture<WebSocket>> statusSent = Optional.empty();

        @Override
        public void onOpen(WebSocket socket) {
            open = Optional.of(socket);
            if (ended.isPresent()) {
                socket.abort();
                return;
            }
            statusSent = Optional.of(socket.sendText(STATUS, true));
            socket.request(1);
        }

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            heardNanos = System.nanoTime();
            message.append(data);
            if (message.length() > MOST_CHARACTERS) {
                end("a message has more than " + MOST_CHARACTERS + " characters");
                return null;
            }
            if (last) {
                read(message.toString().getBytes(StandardCharsets.UTF_8));
                message.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onPing(WebSocket socket, ByteBuffer message) {
            heardNanos = System.nanoTime();
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            end("the node closed the websocket");
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable failure) {
            end("the websocket connection was lost");
        }

        private void read(byte[] text) {
            if (ended.isPresent()) {
                return;
            }
            try {
                NodeAnswer answer = answer(text);
                if (statusSent.isPresent()) {
                    answer.status(chainId);
                    // A websocket takes one message at a time. If sending fails, the connection ends, which is
                    // reported.
                    CompletableFuture<WebSocket> unused =
                            statusSent.get().thenCompose(socket -> socket.sendText(SUBSCRIBE, true));
                    statusSent = Optional.empty();
                } else {
                    subscribed = true;
                    proposed(answer).ifPresent(listener);
                }
            } catch (IOException e) {
                end(e.getMessage());
            }
        }
    }

    /** @throws IOException if it is an error, or not a message of a node */
    static NodeAnswer answer(byte[] message) throws IOException {
        try {
            return NodeAnswer.parse(OK, message);
        } catch (IOException e) {
            throw new IOException("the websocket returned " + e.getMessage(), e);
        }
    }

    /** Empty for the answer to the subscription, which has no such fields, and for a malformed proposal. */
    static Optional<Proposed> proposed(NodeAnswer message) {
        JsonNode value = message.result().path("data").path("value");
        try {
            long height = Long.parseLong(value.path("height").asText());
            int round = value.path("round").asInt(-1);
            BlockId id = Precommit.blockId(value.path("block_id"));
            return height < 1 || round < 0 || id.isNil()
                    ? Optional.empty()
                    : Optional.of(new Proposed(height, round, id));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
