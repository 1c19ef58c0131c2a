package io.raftkms.consensus.message;

/** The kinds of host in a {@link Remedy}. The names appear in JSON: never change them. */
public enum RemedyPlace {
    /** The member that was asked, unless one is named. */
    MEMBER,
    LEADER,
    EVERY_MEMBER,
    RELAY,
    /** The validator node of the named chain. */
    NODE,
    /** Wherever the files or the other signer are. */
    OTHER
}
