package io.raftkms.signer.signing.keys;

/** What is known about a key. */
public enum KeyCondition {
    UNTESTED,
    USABLE,
    UNUSABLE
}
