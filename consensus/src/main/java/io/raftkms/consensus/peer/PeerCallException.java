package io.raftkms.consensus.peer;

import java.util.OptionalLong;

/** Thrown if a call to another member got no reply. The requested action may or may not have happened. */
public final class PeerCallException extends Exception {
    private static final long serialVersionUID = 1L;

    private final long excludingMembershipIndex;

    public PeerCallException(String message, Throwable cause) {
        this(message, cause, OptionalLong.empty());
    }

    /** @param excludingMembershipIndex see {@link #excludingMembershipIndex()} */
    public PeerCallException(String message, Throwable cause, OptionalLong excludingMembershipIndex) {
        super(message, cause);
        this.excludingMembershipIndex = excludingMembershipIndex.orElse(-1);
    }

    /**
     * If the other member refused the call because this member is not in the committed membership, the index of that
     * configuration entry; empty on any other failure.
     */
    public OptionalLong excludingMembershipIndex() {
        return excludingMembershipIndex < 0 ? OptionalLong.empty() : OptionalLong.of(excludingMembershipIndex);
    }
}
