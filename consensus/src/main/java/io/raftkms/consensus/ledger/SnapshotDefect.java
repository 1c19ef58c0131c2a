package io.raftkms.consensus.ledger;

/** The kind of problem. */
public enum SnapshotDefect {
    /** The first bytes are not those of a snapshot: this is another kind of file. */
    NOT_A_SNAPSHOT,
    /** Written by another version of the program, probably a newer one. */
    UNKNOWN_VERSION,
    /** Too short, too long or with a wrong checksum: the file changed after it was written. */
    DAMAGED,
    /** The checksum is correct, but the content is not a ledger: a defective or foreign program wrote it. */
    MALFORMED
}
