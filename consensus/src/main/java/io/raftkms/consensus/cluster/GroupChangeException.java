package io.raftkms.consensus.cluster;

/** Thrown if a membership change failed or its outcome is unknown. The message states why. */
public final class GroupChangeException extends Exception {
    private static final long serialVersionUID = 1L;

    private final GroupChangeFailure reason;

    public GroupChangeException(GroupChangeFailure reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public GroupChangeFailure reason() {
        return reason;
    }
}
