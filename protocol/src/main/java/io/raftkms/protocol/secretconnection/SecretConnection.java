package io.raftkms.protocol.secretconnection;

import io.raftkms.protocol.secretconnection.Frames.FrameOpener;
import io.raftkms.protocol.secretconnection.Frames.FrameSealer;
import io.raftkms.protocol.secretconnection.HandshakeMessages.AuthMessage;
import io.raftkms.protocol.secretconnection.HandshakeMessages.DelimitedMessage;
import io.raftkms.protocol.secretconnection.HandshakeMessages.EphemeralMessage;
import io.raftkms.protocol.secretconnection.KeyDerivation.SessionKeys;
import io.raftkms.protocol.secretconnection.SecretConnectionException.Reason;
import java.util.Arrays;

/// One end of a Secret Connection, as CometBFT uses it on `tcp://` addresses. Both ends run the same steps:
///
/// Steps of one end:
///
/// | phase                  | left by                  | then                                                         |
/// |------------------------|--------------------------|--------------------------------------------------------------|
/// | NEW                    | [#open()]                | our ephemeral key is sent unencrypted                        |
/// | AWAITING_EPHEMERAL_KEY | the peer's ephemeral key | keys are derived; our identity and signature are sent as the |
/// |                        |                          |   first frame                                                |
/// | AWAITING_AUTH          | the peer's identity and  | [#peerId()] is known                                         |
/// |                        |   signature              |                                                              |
/// | ESTABLISHED            |                          | [#seal] and plaintext                                        |
/// | CLOSED                 |                          | every call fails; any failure in any phase leads here        |
///
/// Does no I/O itself: the caller transports the bytes, in chunks of any size, and enforces the deadlines. At most one
/// handshake message and one frame are buffered. The handshake only proves that the peer holds the key of [#peerId()];
/// the caller must check that this is the expected peer. An unmodified CometBFT node creates a new identity at every
/// start.
///
/// Confined to one thread. Ephemeral key, X25519 secret and key material are wiped as soon as they are no longer
/// needed.
public final class SecretConnection {
    /**
     * The longest handshake message accepted, in bytes. The two real messages have 34 and 102 bytes. CometBFT itself
     * accepts up to 1 MiB.
     */
    static final int HANDSHAKE_MESSAGE_LIMIT = 1024;

    private static final byte[] NOTHING = {};

    private enum Phase {
        NEW,
        AWAITING_EPHEMERAL_KEY,
        AWAITING_AUTH,
        ESTABLISHED,
        CLOSED
    }

    private final IdentityKey identity;
    private final EphemeralKey ephemeral;
    private final DelimitedMessage ephemeralMessage = new DelimitedMessage(HANDSHAKE_MESSAGE_LIMIT);
    private final DelimitedMessage authMessage = new DelimitedMessage(HANDSHAKE_MESSAGE_LIMIT);
    private Phase phase = Phase.NEW;
    private byte[] challenge;
    private FrameSealer sealer;
    private FrameOpener opener;
    private NodeId peerId;

    /**
     * @param identity the identity of this end; not destroyed by this connection
     * @param ephemeral a fresh key; this connection takes ownership of it
     */
    public SecretConnection(IdentityKey identity, EphemeralKey ephemeral) {
        this.identity = identity;
        this.ephemeral = ephemeral;
    }

    /**
     * Returns the message that must be sent first: this end's ephemeral public key, 35 bytes with the length prefix.
     * Call it once.
     *
     * @throws IllegalStateException if it was called before, or the connection is closed
     */
    public byte[] open() {
        require(Phase.NEW);
        phase = Phase.AWAITING_EPHEMERAL_KEY;
        return DelimitedMessage.encode(EphemeralMessage.encode(ephemeral.publicKey()));
    }

    /**
     * Processes bytes in the order in which they come from the socket.
     *
     * @throws SecretConnectionException if the connection must end; every later call fails with {@link Reason#CLOSED}
     * @throws IllegalStateException before {@link #open()}
     */
    public Inbound receive(byte[] bytes) throws SecretConnectionException {
        switch (phase) {
            case CLOSED -> throw new SecretConnectionException(Reason.CLOSED, "connection is closed");
            case NEW -> throw new IllegalStateException("open() must be called first");
            case AWAITING_EPHEMERAL_KEY, AWAITING_AUTH, ESTABLISHED -> {}
        }
        boolean accepted = false;
        try {
            Inbound inbound = advance(bytes);
            accepted = true;
            return inbound;
        } finally {
            if (!accepted) {
                destroy();
            }
        }
    }

    /** True if the peer has proved its identity and the connection has not failed since. */
    public boolean established() {
        return phase == Phase.ESTABLISHED;
    }

    /**
     * The identity that the peer has proved.
     *
     * @throws IllegalStateException unless {@link #established()}
     */
    public NodeId peerId() {
        require(Phase.ESTABLISHED);
        return peerId;
    }

    /**
     * Encrypts the plaintext into frames of 1044 bytes, which must be sent in the order of the calls. Empty input
     * produces no frames.
     *
     * @throws IllegalStateException unless {@link #established()}, or when all frame numbers are used
     */
    public byte[] seal(byte[] plaintext) {
        require(Phase.ESTABLISHED);
        boolean sealed = false;
        try {
            byte[] frames = sealer.seal(plaintext);
            sealed = true;
            return frames;
        } catch (SecretConnectionException e) {
            throw new IllegalStateException("the connection cannot encrypt any more frames", e);
        } finally {
            if (!sealed) {
                destroy();
            }
        }
    }

    /**
     * Ends the connection and drops every key. Callers invoke this when the socket closes; repeated calls have no
     * effect.
     */
    public void destroy() {
        phase = Phase.CLOSED;
        ephemeral.destroy();
        if (sealer != null) {
            sealer.destroy();
            opener.destroy();
        }
        challenge = null;
    }

    @Override
    public String toString() {
        return "SecretConnection[" + phase + "]";
    }

    private Inbound advance(byte[] bytes) throws SecretConnectionException {
        int taken = 0;
        byte[] toSend = NOTHING;
        if (phase == Phase.AWAITING_EPHEMERAL_KEY) {
            taken = ephemeralMessage.accept(bytes, 0);
            if (!ephemeralMessage.isComplete()) {
                return new Inbound(NOTHING, NOTHING);
            }
            toSend = agree(EphemeralMessage.decode(ephemeralMessage.body()));
        }
        byte[] plaintext = opener.open(bytes, taken);
        if (phase == Phase.AWAITING_AUTH) {
            plaintext = authenticate(plaintext);
        }
        return new Inbound(toSend, plaintext);
    }

    /** Derives the keys and returns the frame with our auth message. */
    private byte[] agree(byte[] peerEphemeralKey) throws SecretConnectionException {
        byte[] ownEphemeralKey = ephemeral.publicKey();
        if (Arrays.equals(ownEphemeralKey, peerEphemeralKey)) {
            throw new SecretConnectionException(
                    Reason.REFLECTED_EPHEMERAL_KEY, "the peer sent back the ephemeral key of this process");
        }
        SessionKeys keys = sessionKeys(ownEphemeralKey, peerEphemeralKey);
        challenge = keys.challenge();
        sealer = new FrameSealer(keys.sendKey());
        opener = new FrameOpener(keys.receiveKey());
        keys.wipe();
        phase = Phase.AWAITING_AUTH;
        return sealer.seal(DelimitedMessage.encode(AuthMessage.encode(identity, challenge)));
    }

    private SessionKeys sessionKeys(byte[] ownEphemeralKey, byte[] peerEphemeralKey) throws SecretConnectionException {
        byte[] secret = ephemeral.agree(peerEphemeralKey);
        try {
            return KeyDerivation.derive(secret, ownEphemeralKey, peerEphemeralKey);
        } finally {
            Arrays.fill(secret, (byte) 0);
        }
    }

    /** Checks the peer's auth message once it is complete, and returns the bytes that follow it. */
    private byte[] authenticate(byte[] plaintext) throws SecretConnectionException {
        int taken = authMessage.accept(plaintext, 0);
        if (!authMessage.isComplete()) {
            return NOTHING;
        }
        byte[] peerKey = AuthMessage.decode(authMessage.body()).verify(challenge);
        if (Arrays.equals(peerKey, identity.publicKey())) {
            throw new SecretConnectionException(
                    Reason.REFLECTED_IDENTITY_KEY, "the peer presented the same identity as this process");
        }
        peerId = NodeId.of(peerKey);
        challenge = null;
        phase = Phase.ESTABLISHED;
        return Arrays.copyOfRange(plaintext, taken, plaintext.length);
    }

    private void require(Phase needed) {
        if (phase != needed) {
            throw new IllegalStateException("connection is " + phase + ", not " + needed);
        }
    }

    /**
     * The result of processing received bytes. Either array may be empty; both belong to the caller.
     *
     * @param toSend bytes that must be sent to the peer now, before any frame that is sealed later
     * @param plaintext the next bytes of the stream that the peer wrote; message boundaries are not preserved
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared or shared, so frames need not be copied
    public record Inbound(byte[] toSend, byte[] plaintext) {}
}
