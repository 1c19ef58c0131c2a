package io.raftkms.signer.devices.yubihsm;

/** A device has another password for an authentication key. */
public final class WrongPasswordException extends Exception {
    private static final long serialVersionUID = 1L;

    WrongPasswordException(String message) {
        super(message);
    }
}
