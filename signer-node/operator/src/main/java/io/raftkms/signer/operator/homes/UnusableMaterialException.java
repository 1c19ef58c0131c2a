package io.raftkms.signer.operator.homes;

/** A file with certificates, keys or requests cannot be used; the message is a sentence for people. */
public final class UnusableMaterialException extends Exception {
    private static final long serialVersionUID = 1;

    public UnusableMaterialException(String message) {
        super(message);
    }

    UnusableMaterialException(String message, Throwable cause) {
        super(message, cause);
    }
}
