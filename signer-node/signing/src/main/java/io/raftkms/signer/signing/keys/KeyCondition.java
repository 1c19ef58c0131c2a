package io.raftkms.signer.signing.keys;

/** Whether a key is known to work. */
public enum KeyCondition {
    UNTESTED,
    USABLE,
    UNUSABLE
}
