package io.raftkms.chaos.simulation;

/** What no rule can prevent. A history counts these cases instead of failing. */
enum Risk {
    /** The first enrollment took an old file, RPC did not show the newer votes, and the mark is still unconfirmed. */
    IMPORTED_MARK_TOO_LOW,
    /** The next signer has signed since the seal, and a repeated export warns that it is only a lower bound. */
    REPEATED_EXPORT,
    /** An old copy was given as the last signer's file, whose newest state would have been high enough. */
    OLD_FILE_AT_EXIT
}
