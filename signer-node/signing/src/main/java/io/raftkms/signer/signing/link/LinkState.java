package io.raftkms.signer.signing.link;

import java.util.Locale;

/** The state of a link; the table at {@link Link} shows the transitions. Reports show {@link #text()}. */
public enum LinkState {
    /** There is no connection: the link is dialing, or will dial after the redial pause. */
    DIALING,
    /** The node has accepted the connection from its queue; the handshake is not complete yet. */
    HANDSHAKE,
    /**
     * Connected and silent: the connection is in the node's accept queue, or the node keeps it in reserve. This is
     * healthy for any length of time.
     */
    PARKED,
    /** The node has sent a request on this connection, and this member answers it. */
    ADMITTED,
    /**
     * There is no connection, and the link does not dial until this member hears from a leader. In mode leader, it
     * waits until this member is the leader.
     */
    WAITING_FOR_LEADER,
    /**
     * There is no connection, and the link does not dial, because its key is wrong or is not yet known to be correct.
     */
    WAITING_FOR_KEY,
    /** Ended by {@link ValidatorLinks#close()}. */
    CLOSED;

    /** The name of the state in reports, in text and in JSON: {@code waiting-for-leader}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
