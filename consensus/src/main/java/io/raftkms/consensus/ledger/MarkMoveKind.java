package io.raftkms.consensus.ledger;

/** The kind of command that set the mark. */
public enum MarkMoveKind {
    /** A reservation, which always raises the mark. */
    RESERVE,
    /** An enrollment: the key's first mark. */
    ENROL,
    /** An operator's command on an enrolled key: raise, lower, seal, unseal. */
    SET
}
