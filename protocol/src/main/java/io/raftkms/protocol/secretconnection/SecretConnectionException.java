package io.raftkms.protocol.secretconnection;

/**
 * The connection must end because the peer, or a third party on the network path, sent invalid data. The connection
 * cannot recover: close the socket. Messages contain no secret and no plaintext.
 */
public final class SecretConnectionException extends Exception {
    private static final long serialVersionUID = 1;

    /** What was wrong. */
    public enum Reason {
        /** A handshake message declares a length above the limit. */
        MESSAGE_TOO_LONG,
        /** A handshake message, or its length, is not protobuf. */
        MALFORMED_MESSAGE,
        /** The peer's ephemeral key is not 32 bytes long. */
        EPHEMERAL_KEY_LENGTH,
        /** The peer sent our own ephemeral key back. */
        REFLECTED_EPHEMERAL_KEY,
        LOW_ORDER_POINT,
        /** The peer's identity key is missing or is not an Ed25519 key of 32 bytes. */
        IDENTITY_KEY_TYPE,
        /**
         * The peer presents our own identity. Both ends sign the same challenge, so an attacker could reflect our
         * own message.
         */
        REFLECTED_IDENTITY_KEY,
        /** The peer's signature is not 64 bytes long or does not verify over the challenge. */
        BAD_SIGNATURE,
        /** A frame fails authentication: it is damaged, forged, repeated or out of order. */
        FRAME_AUTHENTICATION,
        /** An authentic frame declares more than 1024 bytes of content. */
        CHUNK_LENGTH,
        /** All frame numbers of one direction are used. */
        FRAMES_EXHAUSTED,
        /** The connection failed earlier or was destroyed. */
        CLOSED
    }

    private final Reason reason;

    SecretConnectionException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    SecretConnectionException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
