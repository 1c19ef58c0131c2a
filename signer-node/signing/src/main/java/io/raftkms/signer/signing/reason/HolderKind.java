package io.raftkms.signer.signing.reason;

/** Whose configuration file has the link. */
public enum HolderKind {
    THIS_MEMBER,
    OTHER_MEMBER,
    RELAY
}
