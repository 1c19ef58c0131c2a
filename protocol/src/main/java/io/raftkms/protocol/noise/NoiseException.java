package io.raftkms.protocol.noise;

/**
 * The peer, or a third party on the network path, sent invalid data. The caller must close the socket. Messages contain
 * no secret and no plaintext.
 */
public class NoiseException extends Exception {
    private static final long serialVersionUID = 1;

    NoiseException(String message) {
        super(message);
    }

    NoiseException(String message, Throwable cause) {
        super(message, cause);
    }
}
