package io.raftkms.signer.home.keys;


/** How the member came to have the file. */
public enum KeyOrigin {
    /** It is in {@code pushed-keys/}. */
    PUSHED,
    /** A table under {@code [providers]} names it. */
    CONFIGURED,
    /** Its table was deleted, and the file was left. No chain signs with such a file. */
    FORMERLY_CONFIGURED
}
