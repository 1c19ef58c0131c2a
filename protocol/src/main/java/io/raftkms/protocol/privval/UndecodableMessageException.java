package io.raftkms.protocol.privval;

/**
 * A body is not a message that the other end may send. The rest of the stream can still be read, but no reply can
 * be matched to this message.
 */
public final class UndecodableMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    /** What is wrong with the body. */
    public enum Reason {
        /** No bytes at all. */
        EMPTY,
        /**
         * Not protobuf of this schema: invalid wire format, wrong wire type, a repeated field, text that is not
         * UTF-8.
         */
        MALFORMED,
        /** Valid protobuf, but the envelope holds no message that raftkms knows. */
        UNKNOWN_MESSAGE,
        /** A message that only the other side sends: a response where a request is expected, or the reverse. */
        WRONG_DIRECTION,
        /**
         * A year outside 1 to 9999, or nanoseconds outside one second: Go does not decode such a timestamp either.
         */
        TIMESTAMP_OUT_OF_RANGE
    }

    private final Reason reason;

    public UndecodableMessageException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    UndecodableMessageException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Creates the exception for a message that upstream nodes accept but a fork's nodes reject. */
    public static UndecodableMessageException malformed(String message) {
        return new UndecodableMessageException(Reason.MALFORMED, message);
    }

    public Reason reason() {
        return reason;
    }
}
