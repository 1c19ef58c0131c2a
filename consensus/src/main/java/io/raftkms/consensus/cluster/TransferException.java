package io.raftkms.consensus.cluster;

/** Leadership was not handed over; the message states the reason. */
public final class TransferException extends Exception {
    private static final long serialVersionUID = 1L;

    public TransferException(String message, Throwable cause) {
        super(message, cause);
    }
}
