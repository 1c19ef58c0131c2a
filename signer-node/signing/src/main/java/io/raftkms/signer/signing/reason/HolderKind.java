package io.raftkms.signer.signing.reason;

/** The process whose configuration file defines the link. */
public enum HolderKind {
    THIS_MEMBER,
    OTHER_MEMBER,
    RELAY
}
