package io.raftkms.signer.signing.keys;

/**
 * A key gives no signature: it is closed or overloaded, or its device does not sign. The message is for operators: it
 * names the device and the cause, says what to do, and has no secret.
 */
public final class KeyUnusableException extends Exception {
    private static final long serialVersionUID = 1L;

    public KeyUnusableException(String message) {
        super(message);
    }

    public KeyUnusableException(String message, Throwable cause) {
        super(message, cause);
    }
}
