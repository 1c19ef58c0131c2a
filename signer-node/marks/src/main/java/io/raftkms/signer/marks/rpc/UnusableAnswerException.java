package io.raftkms.signer.marks.rpc;

import java.io.IOException;

/** A node has sent more than a limit allows, or something else that ends the call. The message has nothing of what it sent. */
final class UnusableAnswerException extends IOException {
    private static final long serialVersionUID = 1L;

    UnusableAnswerException(String message) {
        super(message);
    }
}
