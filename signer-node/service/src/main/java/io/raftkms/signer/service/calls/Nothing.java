package io.raftkms.signer.service.calls;

/** A request or a reply without bytes. */
public enum Nothing {
    NOTHING
}
