package io.raftkms.signer.home.keys;

import org.jspecify.annotations.NullMarked;

/** How the member came to have the file. */
@NullMarked
public enum KeyOrigin {
    /** It is in {@code pushed-keys/}. */
    PUSHED,
    /** A table under {@code [providers]} names it. */
    CONFIGURED,
    /** Its table was deleted, and the file was left. No chain signs with such a file. */
    FORMERLY_CONFIGURED
}
