package io.raftkms.consensus.cluster;

/** Thrown if leadership was not handed over; the message states the reason. */
public final class TransferException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean begun;

    /** Creates the exception for a handover during which commands were refused. */
    public TransferException(String message, Throwable cause) {
        this(message, cause, true);
    }

    public TransferException(String message, Throwable cause, boolean begun) {
        super(message, cause);
        this.begun = begun;
    }

    /** Whether the leader had stopped accepting commands. If not, the attempt did not delay any signature. */
    public boolean begun() {
        return begun;
    }
}
