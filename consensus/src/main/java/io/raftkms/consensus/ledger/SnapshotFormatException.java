package io.raftkms.consensus.ledger;

/** The bytes are not a snapshot that this program can use. No part of them may be used. */
public final class SnapshotFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    private final SnapshotDefect reason;

    public SnapshotFormatException(SnapshotDefect reason, String message) {
        this(reason, message, null);
    }

    public SnapshotFormatException(SnapshotDefect reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public SnapshotDefect reason() {
        return reason;
    }
}
