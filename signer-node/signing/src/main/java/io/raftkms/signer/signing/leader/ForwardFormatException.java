package io.raftkms.signer.signing.leader;

/** A message from another member is invalid. Nothing is signed in response to it. */
public final class ForwardFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    ForwardFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
