package io.raftkms.protocol.noise;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.raftkms.protocol.noise.XxHandshake.Ciphers;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.protocol.secretconnection.SecretConnection.Inbound;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * The signer's end of a {@code noise://} link. Every message is prefixed with its length as two big-endian bytes. In
 * the handshake, each end sends its Ed25519 identity key, and signs its static Noise key with it.
 *
 * <pre>
 * phase          left by                then
 * NEW            open()                 our ephemeral key is sent
 * AWAITING_NODE  the node's identity    our identity is sent, but only to the pinned node
 * ESTABLISHED                           seal() and plaintext
 * CLOSED                                every call fails; any failure in any phase leads here
 * </pre>
 *
 * <p>The node does not confirm the handshake. If it does not accept our identity, it closes the socket.
 *
 * <p>Does no I/O itself: the caller transports the bytes, in chunks of any size, and enforces the deadlines. At most
 * one message is buffered. Confined to one thread.
 */
public final class NoiseConnection {
    /** The longest handshake message accepted, in bytes. A real node sends about 200. */
    private static final int MAX_HANDSHAKE_MESSAGE = 1024;

    private static final int MAX_MESSAGE = 65_535;
    private static final int MAX_PLAINTEXT = MAX_MESSAGE - XxHandshake.TAG_BYTES;
    private static final int KEY_TAG = 0x0a;
    private static final int SIGNATURE_TAG = 0x12;
    private static final ByteString SIGNED_PREFIX = ByteString.copyFromUtf8("noise-libp2p-static-key:");
    private static final byte[] NOTHING = {};

    private enum Phase {
        NEW,
        AWAITING_NODE,
        ESTABLISHED,
        CLOSED
    }

    private final IdentityKey identity;
    private final NodeId pin;
    private final XxHandshake handshake;
    private final ByteBuffer length = ByteBuffer.allocate(Short.BYTES);
    /** The message that is arriving; null until its length is known. */
    private ByteBuffer message;

    private Phase phase = Phase.NEW;
    private Ciphers ciphers;

    /**
     * @param identity the identity of this end; not destroyed by this connection
     * @param pin the id of the key with which the node must authenticate
     * @param random source of this connection's keys
     */
    public NoiseConnection(IdentityKey identity, NodeId pin, SecureRandom random) {
        this.identity = identity;
        this.pin = pin;
        this.handshake = new XxHandshake(random);
    }

    /**
     * Returns the bytes that must be sent first.
     *
     * @throws IllegalStateException if it was called before, or the connection is closed
     */
    public byte[] open() {
        require(Phase.NEW);
        phase = Phase.AWAITING_NODE;
        return withLength(handshake.writeFirst());
    }

    /**
     * Processes bytes in the order in which they come from the socket.
     *
     * @throws NoiseException if the connection must end; every later call fails, too
     * @throws IllegalStateException before {@link #open()}
     */
    public Inbound receive(byte[] bytes) throws NoiseException {
        switch (phase) {
            case CLOSED -> throw new NoiseException("connection is closed");
            case NEW -> throw new IllegalStateException("open() must be called first");
            case AWAITING_NODE, ESTABLISHED -> {}
        }
        boolean accepted = false;
        try {
            Inbound inbound = advance(ByteBuffer.wrap(bytes));
            accepted = true;
            return inbound;
        } finally {
            if (!accepted) {
                destroy();
            }
        }
    }

    /** True if the node has proved the pinned identity and the connection has not failed since. */
    public boolean established() {
        return phase == Phase.ESTABLISHED;
    }

    /**
     * Encrypts the plaintext into as few messages as possible, which must be sent in the order of the calls.
     *
     * @throws IllegalStateException unless {@link #established()}
     */
    public byte[] seal(byte[] plaintext) {
        require(Phase.ESTABLISHED);
        return seal(ciphers.toResponder(), plaintext);
    }

    static byte[] seal(XxHandshake.CipherState cipher, byte[] plaintext) {
        ByteArrayOutputStream sealed = new ByteArrayOutputStream();
        for (int from = 0; from < plaintext.length; from += MAX_PLAINTEXT) {
            byte[] part = Arrays.copyOfRange(plaintext, from, Math.min(plaintext.length, from + MAX_PLAINTEXT));
            sealed.writeBytes(withLength(cipher.encrypt(NOTHING, part)));
        }
        return sealed.toByteArray();
    }

    /** Ends the connection and wipes its keys; repeated calls have no effect. */
    public void destroy() {
        phase = Phase.CLOSED;
        handshake.destroy();
        if (ciphers != null) {
            ciphers.toResponder().destroy();
            ciphers.toInitiator().destroy();
        }
    }

    private Inbound advance(ByteBuffer input) throws NoiseException {
        byte[] toSend = NOTHING;
        ByteArrayOutputStream plaintext = new ByteArrayOutputStream();
        while (completesMessage(input)) {
            byte[] whole = message.array();
            message = null;
            length.clear();
            if (phase == Phase.AWAITING_NODE) {
                toSend = authenticate(whole);
            } else {
                plaintext.writeBytes(ciphers.toInitiator().decrypt(NOTHING, whole));
            }
        }
        return new Inbound(toSend, plaintext.toByteArray());
    }

    /** Consumes input up to the end of the current message. Returns false if the input ends first. */
    private boolean completesMessage(ByteBuffer input) throws NoiseException {
        if (message == null) {
            if (!fill(length, input)) {
                return false;
            }
            int declared = Short.toUnsignedInt(length.getShort(0));
            if (phase == Phase.AWAITING_NODE && declared > MAX_HANDSHAKE_MESSAGE) {
                throw new NoiseException("a handshake message of " + declared + " bytes is too long");
            }
            message = ByteBuffer.allocate(declared);
        }
        return fill(message, input);
    }

    private static boolean fill(ByteBuffer target, ByteBuffer input) {
        int taken = Math.min(target.remaining(), input.remaining());
        target.put(input.array(), input.position(), taken);
        input.position(input.position() + taken);
        return !target.hasRemaining();
    }

    /** Verifies the node's identity, and returns the handshake message that contains our identity. */
    private byte[] authenticate(byte[] second) throws NoiseException {
        byte[] payload = handshake.readSecond(second);
        PeerId node = verify(payload, handshake.remoteStaticKey());
        if (!node.nodeId().equals(pin)) {
            throw new WrongPeerException(node);
        }
        byte[] third = handshake.writeThird(credentials(identity, handshake.staticKey()));
        ciphers = handshake.split();
        phase = Phase.ESTABLISHED;
        return withLength(third);
    }

    /** The payload of a handshake message: protobuf, with the identity key as field 1 and its signature as field 2. */
    static byte[] credentials(IdentityKey identity, byte[] staticKey) {
        ByteString key = PeerId.of(identity).encodedKey();
        byte[] signature = identity.sign(signed(staticKey));
        return ByteBuffer.allocate(2 + key.size() + 2 + signature.length)
                .put((byte) KEY_TAG)
                .put((byte) key.size())
                .put(key.asReadOnlyByteBuffer())
                .put((byte) SIGNATURE_TAG)
                .put((byte) signature.length)
                .put(signature)
                .array();
    }

    /**
     * Returns the identity that signed this static key. Other fields advertise libp2p extensions, which a signer does
     * not need.
     */
    static PeerId verify(byte[] payload, byte[] staticKey) throws NoiseException {
        ByteString key = ByteString.EMPTY;
        byte[] signature = NOTHING;
        try {
            CodedInputStream in = CodedInputStream.newInstance(payload);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == KEY_TAG) {
                    key = in.readBytes();
                } else if (tag == SIGNATURE_TAG) {
                    signature = in.readByteArray();
                } else if (!in.skipField(tag)) {
                    throw new IOException("end-group tag without a matching start-group tag");
                }
            }
        } catch (IOException e) {
            throw new NoiseException("the peer's identity is not valid protobuf", e);
        }
        PeerId peer = PeerId.ofEncodedKey(key)
                .orElseThrow(() -> new NoiseException("the peer's identity key is not an Ed25519 key"));
        byte[] signed = signed(staticKey);
        if (signature.length != Ed25519.SIGNATURE_SIZE
                || !Ed25519.verify(signature, 0, peer.publicKey().toByteArray(), 0, signed, 0, signed.length)) {
            throw new NoiseException("the peer's signature is invalid");
        }
        return peer;
    }

    private static byte[] signed(byte[] staticKey) {
        return SIGNED_PREFIX.concat(ByteString.copyFrom(staticKey)).toByteArray();
    }

    static byte[] withLength(byte[] message) {
        return ByteBuffer.allocate(Short.BYTES + message.length)
                .putShort((short) message.length)
                .put(message)
                .array();
    }

    private void require(Phase needed) {
        if (phase != needed) {
            throw new IllegalStateException("connection is " + phase + ", not " + needed);
        }
    }
}
