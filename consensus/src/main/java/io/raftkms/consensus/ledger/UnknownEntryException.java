package io.raftkms.consensus.ledger;

/**
 * Thrown if this program cannot fully decode a log entry: the entry has a newer version or an unknown kind, or it is
 * damaged. The member must exit before it signs anything more, because its ledger would differ from the other members'
 * ledgers.
 */
public final class UnknownEntryException extends Exception {
    private static final long serialVersionUID = 1L;

    public UnknownEntryException(String message) {
        super(message);
    }

    public UnknownEntryException(String message, Throwable cause) {
        super(message, cause);
    }
}
