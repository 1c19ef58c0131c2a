package io.raftkms.signer.marks.rpc;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.io.HttpHost;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * A subscription to {@code CompleteProposal} of CometBFT's event stream: a node has received the whole proposed block, and
 * begins to validate it. Nothing about it is verified: any node can claim it. The node is first asked for its chain, on the same
 * connection, because behind a load balancer another connection may reach another node.
 */
public final class ProposalEvents implements AutoCloseable {
    /** The node sends a ping at least every half minute. */
    private static final long SILENT_NANOS = Duration.ofSeconds(90).toNanos();

    /** From the start of the connection to the node's answer to the subscription. */
    private static final long SUBSCRIBE_NANOS = Duration.ofSeconds(30).toNanos();

    /** In each {@link #WINDOW}. The fastest chains propose a few blocks a second. */
    static final int MOST_FRAMES = 1000;

    private static final Duration WINDOW = Duration.ofSeconds(10);
    private static final int OK = 200;
    private static final String STATUS = "{\"jsonrpc\":\"2.0\",\"id\":0,\"method\":\"status\",\"params\":{}}";
    private static final String SUBSCRIBE = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"subscribe\","
            + "\"params\":{\"query\":\"tm.event='CompleteProposal'\"}}";

    private static final Logger LOG = LoggerFactory.getLogger(ProposalEvents.class);

    private final String chainId;
    private final URI base;
    private final Consumer<Proposed> listener;
    private final LongSupplier nanoTime;
    private final NodeSocket socket = new NodeSocket();
    private volatile Optional<String> ended = Optional.empty();
    private volatile boolean subscribed;
    private volatile long heardNanos;

    /** A proposal that a node has received completely. */
    public record Proposed(long height, int round, BlockId blockId) {}

    private ProposalEvents(String chainId, URI base, Consumer<Proposed> listener, LongSupplier nanoTime) {
        this.chainId = chainId;
        this.base = base;
        this.listener = listener;
        this.nanoTime = nanoTime;
        this.heardNanos = nanoTime.getAsLong();
    }

    /**
     * Connects, without waiting for it.
     *
     * @param base as for {@link NodeRpc}
     * @param listener is called on the subscription's own thread
     * @param nanoTime a monotonic clock
     */
    public static ProposalEvents subscribe(
            String chainId,
            URI base,
            ExtraAuthorities authorities,
            Consumer<Proposed> listener,
            LongSupplier nanoTime) {
        ProposalEvents events = new ProposalEvents(chainId, base, listener, nanoTime);
        DaemonThreads.start("proposals-" + chainId, () -> events.run(authorities));
        return events;
    }

    /**
     * Why the subscription has ended, as {@code node HOST:PORT: reason}; empty while it works, or may still begin to work.
     * Call this regularly: it also ends a subscription that is overdue.
     */
    public Optional<String> ended() {
        if (ended.isEmpty() && nanoTime.getAsLong() - heardNanos > (subscribed ? SILENT_NANOS : SUBSCRIBE_NANOS)) {
            end(subscribed ? "the websocket is silent" : "the node did not accept the subscription in time");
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
        String name = HttpHost.of(base).map(HttpHost::toString).orElse("?");
        ended = ended.or(() -> Optional.of("node " + name + ": " + reason));
        socket.close();
    }

    private void run(ExtraAuthorities authorities) {
        try {
            socket.open(base, authorities);
            socket.send(STATUS);
            listen();
        } catch (IOException e) {
            boolean lost = subscribed && !(e instanceof UnusableAnswerException);
            end(lost ? "the websocket connection was lost" : RpcFailure.reason(e, NodeHttp.CONNECT));
        } catch (RuntimeException defect) {
            // An exception that ends a thread would stop the member, and with it all other chains.
            LOG.error("chain {}: reading proposals failed", chainId, defect);
            end("internal error; the log has the details");
        }
    }

    private void listen() throws IOException {
        boolean namedChain = false;
        long windowNanos = nanoTime.getAsLong();
        int frames = 0;
        while (ended.isEmpty()) {
            Optional<byte[]> message = socket.read();
            long now = nanoTime.getAsLong();
            if (now - windowNanos > WINDOW.toNanos()) {
                windowNanos = now;
                frames = 0;
            }
            if (++frames > MOST_FRAMES) {
                end("the websocket sent more than " + MOST_FRAMES + " messages in " + WINDOW.toSeconds() + " s");
            } else if (message.isPresent() && take(message.get(), namedChain) && !namedChain) {
                namedChain = true;
                socket.send(SUBSCRIBE);
            }
            if (subscribed) {
                heardNanos = now;
            }
        }
    }

    /** Returns false if the message has ended the subscription. */
    private boolean take(byte[] message, boolean namedChain) {
        try {
            NodeAnswer answer = answer(message);
            if (namedChain) {
                subscribed = true;
                proposed(answer).ifPresent(listener);
            } else {
                answer.status(chainId);
            }
            return true;
        } catch (IOException e) {
            end(e.getMessage());
            return false;
        }
    }

    /** @throws IOException if it is an error, or not a message of a node */
    static NodeAnswer answer(byte[] message) throws IOException {
        return NodeAnswer.read("the websocket", new RpcReply(OK, message), answer -> answer);
    }

    /** Empty for the answer to the subscription, which has no such fields, and for a malformed proposal. */
    static Optional<Proposed> proposed(NodeAnswer message) {
        JsonNode value = message.result().path("data").path("value");
        try {
            long height = Long.parseLong(value.path("height").asString(""));
            int round = value.path("round").asInt(-1);
            BlockId id = Precommit.blockId(value.path("block_id"));
            return height < 1 || round < 0 || id.isNil()
                    ? Optional.empty()
                    : Optional.of(new Proposed(height, round, id));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
