package io.raftkms.consensus.ledger;

/** The reason why a snapshot cannot be read. */
public enum SnapshotDefect {
    /** The magic bytes do not match, so the file is not a snapshot. */
    NOT_A_SNAPSHOT,
    /** Written by a different version of the program, probably a newer one. */
    UNKNOWN_VERSION,
    /** Too short, too long or with a wrong checksum: the file changed after it was written. */
    DAMAGED,
    /** The checksum is correct, but the content is not a ledger: a defective or foreign program wrote it. */
    MALFORMED
}
