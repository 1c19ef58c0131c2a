package io.raftkms.consensus.storage;

/** The kind of change; it determines whether the new mark may be below the previous one. */
public enum MarkChangeKind {
    /** A reservation, which always raises the mark. */
    RESERVE,
    /** The first mark of a key that has no record yet. */
    ENROL,
    /** An operator's command that sets the mark of an enrolled key: raise, lower, seal, unseal. */
    SET
}
