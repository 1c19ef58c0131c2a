package io.raftkms.signer.signing.keys;

/**
 * A key cannot sign because it is closed or overloaded, or because its device failed to sign. The message is intended
 * for operators. It names the device and the cause, gives advice, and contains no secret.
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
