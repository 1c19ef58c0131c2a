package io.raftkms.chaos.history;

/** What must hold in every history. */
enum Check {
    /** No two signatures conflict, among all signers and all clusters. */
    SAFETY,
    /** The members can produce every key that they were given. */
    KEYS,
    /**
     * A refused command changes nothing. An interrupted command, repeated, ends like an uninterrupted one. A dry run
     * agrees with the real run.
     */
    REPEATS,
    /** The manual's procedures work, and the status's advice brings every chain back into the commits. */
    LIVENESS,
    /**
     * The status says "signing" only if votes get into blocks, "OK" only if all members run and no recovery is unfinished
     * too, and "may fail" only if that is true. A key is paused for a second signer only if one has signed.
     */
    TRUTH,
    /** Only a compared host becomes a member, an invitation works once, and removed members and old CAs stay out. */
    TRUST,
    /** While no member has a fault, neither a command on one chain nor a sick chain costs the untouched chain a vote. */
    ISOLATION
}
