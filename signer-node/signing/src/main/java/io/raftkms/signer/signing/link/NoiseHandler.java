package io.raftkms.signer.signing.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.raftkms.protocol.noise.NoiseConnection;
import io.raftkms.protocol.noise.NoiseException;
import io.raftkms.protocol.noise.PeerId;
import io.raftkms.protocol.noise.WrongPeerException;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.SecretConnection.Inbound;
import io.raftkms.signer.signing.link.HandshakeHandler.Begun;
import io.raftkms.signer.signing.link.HandshakeHandler.Established;
import io.raftkms.signer.signing.link.LinkEvents.CloseReason;
import io.raftkms.signer.signing.link.RequestHandler.ViolationException;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.security.SecureRandom;
import java.time.Duration;

/**
 * Encrypts a {@code noise://} link. This is the counterpart of {@link HandshakeHandler} for {@code tcp://}: it fires
 * the same events and also has no time limit. It detects these configuration mistakes:
 *
 * <pre>
 * observation                                 cause
 * the first message of a Secret Connection    the node listens on tcp://, or this is its P2P port
 * an identity that differs from the pin       a wrong pin, or a different node
 * a close right after the handshake           the node expects a different signer identity
 * </pre>
 */
final class NoiseHandler extends ChannelDuplexHandler {
    /**
     * A node immediately closes the connection of a signer that it does not accept. If it closes an unused connection
     * later, it was keeping that connection in reserve and is shutting down.
     */
    private static final Duration REJECTED_WITHIN = Duration.ofSeconds(3);

    /** A Secret Connection begins with the length 34 and the tag of field 1. No Noise handshake message is that long. */
    private static final String SECRET_CONNECTION = "\"\n";

    private final ValidatorAddress.Tcp address;
    private final IdentityKey identity;
    private final NoiseConnection connection;
    private boolean begun;
    private boolean established;
    private long establishedNanos;
    private boolean spoken;

    NoiseHandler(ValidatorAddress.Tcp address, IdentityKey identity, SecureRandom random) {
        this.address = address;
        this.identity = identity;
        this.connection = new NoiseConnection(identity, address.pin().orElseThrow(), random);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        ctx.writeAndFlush(Unpooled.wrappedBuffer(connection.open()));
        ctx.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws ViolationException {
        byte[] received = HandshakeHandler.readAndRelease((ByteBuf) message);
        if (!begun) {
            begun = true;
            HandshakeHandler.requireNoHttp(received);
            if (HandshakeHandler.text(received).startsWith(SECRET_CONNECTION)) {
                throw ViolationException.wrongPort(
                        "addr is noise://, but the node listens on tcp:// or this is its P2P port; to use noise://,"
                                + " the node needs CometBFT v0.40 or later and " + listenLine());
            }
            ctx.fireUserEventTriggered(new Begun());
        }
        Inbound inbound = receive(received);
        if (!established && connection.established()) {
            established = true;
            establishedNanos = ctx.executor().ticker().nanoTime();
            ctx.writeAndFlush(Unpooled.wrappedBuffer(inbound.toSend()));
            ctx.fireUserEventTriggered(new Established(address.pin().orElseThrow()));
        }
        if (inbound.plaintext().length > 0) {
            spoken = true;
            ctx.fireChannelRead(Unpooled.wrappedBuffer(inbound.plaintext()));
        }
    }

    private Inbound receive(byte[] received) throws ViolationException {
        try {
            return connection.receive(received);
        } catch (WrongPeerException wrong) {
            throw new ViolationException(
                    CloseReason.WRONG_NODE,
                    ReasonCode.WRONG_NODE.because("the validator node has peer id " + wrong.proved() + " (node id "
                            + wrong.proved().nodeId() + "), but addr pins "
                            + address.noisePin().orElseThrow()
                            + "; before you change addr, verify the id by running \"cometbft show-node-id --libp2p\""
                            + " on your node"),
                    wrong);
        } catch (NoiseException broken) {
            throw new ViolationException("Noise: " + broken.getMessage(), broken);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        byte[] plaintext = HandshakeHandler.readAndRelease((ByteBuf) message);
        ctx.write(Unpooled.wrappedBuffer(connection.seal(plaintext)), promise);
    }

    /** If this member closed the connection itself, its own reason was recorded first and takes precedence. */
    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        connection.destroy();
        if (established
                && !spoken
                && ctx.executor().ticker().nanoTime() - establishedNanos < REJECTED_WITHIN.toNanos()) {
            ctx.fireExceptionCaught(new ViolationException(
                    CloseReason.WRONG_NODE,
                    ReasonCode.WRONG_NODE.because(
                            "the validator node closed the connection right after the handshake, probably because it"
                                    + " expects a different peer id. All members must use the same secret_key file."
                                    + " To accept this member's identity, the node needs " + listenLine()),
                    null));
        }
        ctx.fireChannelInactive();
    }

    private String listenLine() {
        return address.listenLine(PeerId.of(identity));
    }
}
