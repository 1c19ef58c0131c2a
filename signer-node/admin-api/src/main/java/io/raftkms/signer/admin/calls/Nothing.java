package io.raftkms.signer.admin.calls;

/** A request or a reply without bytes. */
public enum Nothing {
    NOTHING
}
