package io.raftkms.protocol.privval;

/** The length prefix of a message is invalid or exceeds the limit, so the start of the next message is unknown. */
public final class MessageLengthException extends Exception {
    private static final long serialVersionUID = 1L;

    MessageLengthException(String message) {
        super(message);
    }
}
