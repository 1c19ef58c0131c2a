package io.raftkms.signer.home;

import org.jspecify.annotations.NullMarked;

/** A {@link CFunction} has failed. The message names the function and its {@code errno}. */
@NullMarked
public final class CFunctionException extends Exception {
    private static final long serialVersionUID = 1L;

    CFunctionException(String function, int errno) {
        super(function + " failed with error " + errno);
    }
}
