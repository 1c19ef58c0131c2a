package io.raftkms.signer.signing.leader;

/** A message of another member cannot be used; nothing is signed for it. */
public final class ForwardFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    ForwardFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
