package io.raftkms.signer.signing.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.protocol.secretconnection.SecretConnection;
import io.raftkms.protocol.secretconnection.SecretConnection.Inbound;
import io.raftkms.protocol.secretconnection.SecretConnectionException;
import io.raftkms.signer.signing.link.LinkEvents.CloseReason;
import io.raftkms.signer.signing.link.RequestHandler.ViolationException;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The Secret Connection of a TCP link: first the handshake, then encrypted frames in both directions. There is no time
 * limit for the node's part of the handshake. If a node already has another signer, it leaves this connection in its
 * accept queue for as long as that signer stays connected.
 *
 * <p>A node also listens on ports other than its signer port. This handler recognizes them and reports the mistake,
 * because the operator would otherwise see only a decoding error.
 */
final class HandshakeHandler extends ChannelDuplexHandler {
    /** The first bytes from the node have arrived: it has accepted this connection from its queue. */
    record Begun() {}

    /**
     * The handshake is complete.
     *
     * @param peer node id of the other side
     */
    record Established(NodeId peer) {}

    private static final String RIGHT_PORT = "; set addr to the port of the node's priv_validator_laddr";

    private final SecretConnection connection;
    private final Optional<NodeId> pin;
    private boolean begun;
    private boolean established;
    private boolean spoken;

    HandshakeHandler(SecretConnection connection, Optional<NodeId> pin) {
        this.connection = connection;
        this.pin = pin;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        ctx.writeAndFlush(Unpooled.wrappedBuffer(connection.open()));
        ctx.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        byte[] received = readAndRelease((ByteBuf) message);
        if (!begun) {
            begun = true;
            requireNoHttp(received);
            ctx.fireUserEventTriggered(new Begun());
        }
        Inbound inbound;
        try {
            inbound = connection.receive(received);
        } catch (SecretConnectionException broken) {
            throw new ViolationException("Secret Connection: " + broken.getMessage(), broken);
        }
        if (inbound.toSend().length > 0) {
            ctx.writeAndFlush(Unpooled.wrappedBuffer(inbound.toSend()));
        }
        if (!established && connection.established()) {
            established = true;
            NodeId peer = connection.peerId();
            if (pin.isPresent() && !pin.get().equals(peer)) {
                throw new ViolationException(
                        CloseReason.WRONG_NODE,
                        ReasonCode.WRONG_NODE.because("the validator node has id " + peer + ", but addr pins "
                                + pin.get() + "; unmodified nodes generate a new id for this port at every start, so"
                                + " remove the id from addr unless you know that this node keeps its id"),
                        null);
            }
            ctx.fireUserEventTriggered(new Established(peer));
        }
        if (inbound.plaintext().length > 0) {
            // A node performs the same handshake on its P2P port. It then sends its node id, which it never sends to a
            // signer.
            if (!spoken
                    && text(inbound.plaintext()).contains(connection.peerId().toString())) {
                throw ViolationException.wrongPort("this is the P2P port of a node" + RIGHT_PORT);
            }
            spoken = true;
            ctx.fireChannelRead(Unpooled.wrappedBuffer(inbound.plaintext()));
        }
    }

    static void requireNoHttp(byte[] firstBytes) throws ViolationException {
        if (text(firstBytes).startsWith("HTTP/")) {
            throw ViolationException.wrongPort(
                    "an HTTP server answers at this address, possibly the RPC server of a node" + RIGHT_PORT);
        }
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
        ctx.write(Unpooled.wrappedBuffer(connection.seal(readAndRelease((ByteBuf) message))), promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        connection.destroy();
        if (!begun) {
            // A node on noise:// interprets our first bytes as the length of a long message, waits for that message,
            // and times out. A node that shuts down resets its queued connections instead. In that case the reset was
            // reported first and takes precedence.
            ctx.fireExceptionCaught(
                    new ViolationException(CloseReason.PEER_CLOSED, ReasonCode.NO_HANDSHAKE.because(), null));
        }
        ctx.fireChannelInactive();
    }

    /** Returns the bytes of a buffer and releases the buffer. */
    static byte[] readAndRelease(ByteBuf buffer) {
        try {
            return ByteBufUtil.getBytes(buffer);
        } finally {
            buffer.release();
        }
    }
}
