package io.raftkms.signer.common.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkms.protocol.signbytes.SignBytes.BlockId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A subscription to {@code CompleteProposal} of CometBFT's event stream: a node has received the whole proposed block, and
 * begins to validate it. Nothing about it is verified: any node can claim it.
 */
public final class ProposalEvents implements AutoCloseable {
    private static final Duration CONNECT = Duration.ofSeconds(5);
    /** The node sends a ping at least every half minute. */
    private static final long SILENT_NANOS = Duration.ofSeconds(90).toNanos();

    private static final int OK = 200;
    private static final int MOST_CHARACTERS = 16 * 1024;
    private static final String SUBSCRIBE = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"subscribe\","
            + "\"params\":{\"query\":\"tm.event='CompleteProposal'\"}}";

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
    public ProposalEvents(HttpClient http, URI base, Consumer<Proposed> listener) {
        this.base = base;
        this.listener = listener;
        URI address = URI.create(base.toString().replaceFirst("^http", "ws").replaceAll("/+$", "") + "/websocket");
        http.newWebSocketBuilder()
                .connectTimeout(CONNECT)
                .buildAsync(address, new Messages())
                .whenComplete((socket, failure) -> {
                    if (failure != null) {
                        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                        end(cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage());
                    }
                });
    }

    public URI base() {
        return base;
    }

    /** Why the subscription has ended; empty while it works, or may still begin to work. */
    public Optional<String> ended() {
        if (ended.isEmpty() && System.nanoTime() - heardNanos > SILENT_NANOS) {
            end("it is silent");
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
        ended = ended.or(() -> Optional.of(reason));
        open.ifPresent(WebSocket::abort);
    }

    private final class Messages implements WebSocket.Listener {
        private final StringBuilder message = new StringBuilder();

        @Override
        public void onOpen(WebSocket socket) {
            open = Optional.of(socket);
            if (ended.isPresent()) {
                socket.abort();
                return;
            }
            socket.sendText(SUBSCRIBE, true);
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
                read(message.toString());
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
            end("the node closed it");
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable failure) {
            end(String.valueOf(failure.getMessage()));
        }
    }

    private void read(String text) {
        try {
            Optional<Proposed> proposed = proposed(text.getBytes(StandardCharsets.UTF_8));
            subscribed = true;
            proposed.ifPresent(listener);
        } catch (IOException e) {
            end("it answered with " + e.getMessage());
        }
    }

    /**
     * Reads a message. Empty for the answer to the subscription, which has no such fields, and for a malformed proposal.
     *
     * @throws IOException if it is an error, or not a message of a node
     */
    static Optional<Proposed> proposed(byte[] message) throws IOException {
        JsonNode value = NodeAnswer.parse(OK, message).result().path("data").path("value");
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
