package io.raftkms.consensus.cluster;

/** Leadership was not handed over; the message states the reason. */
public final class TransferException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean begun;

    /** For a handover during which commands were refused. */
    public TransferException(String message, Throwable cause) {
        this(message, cause, true);
    }

    public TransferException(String message, Throwable cause, boolean begun) {
        super(message, cause);
        this.begun = begun;
    }

    /** Whether the leader had stopped taking commands. If not, the attempt has delayed no signature. */
    public boolean begun() {
        return begun;
    }
}
