package io.raftkms.signer.admin.calls;

/** Which other members may pass a command on to the leader. A witness is known by the id in its certificate. */
public enum ForwardedBy {
    /**
     * The command is for the asked member itself, or it lowers a mark or opens a seal. A stolen certificate must not be
     * enough for that, so it needs the leader's own socket.
     */
    NOBODY,
    /** Voters that are no witnesses. For commands that let a key sign. */
    VOTERS_WITH_KEYS,
    /**
     * Voters and listeners that are no witnesses. An export contains a signature, and a new member could be a witness's
     * second identity.
     */
    MEMBERS_WITH_KEYS,
    /** Voters and listeners, including witnesses. */
    ANY_MEMBER
}
