package io.raftkms.signer.io;

import java.io.IOException;

/** The body of an answer is longer than the limit. */
public final class TooLongException extends IOException {
    private static final long serialVersionUID = 1L;

    TooLongException(long limit) {
        super("the response is larger than " + limit + " bytes");
    }
}
