package io.raftkms.protocol.noise;

/**
 * The connection must end because the peer, or somebody in between, sent invalid data: close the socket. Messages
 * contain no secret and no plaintext.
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
