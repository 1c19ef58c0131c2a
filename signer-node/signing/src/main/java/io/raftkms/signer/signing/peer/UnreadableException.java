package io.raftkms.signer.signing.peer;

import java.util.concurrent.CompletionException;

/** The call's {@link Codec} cannot decode the received bytes. */
public final class UnreadableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UnreadableException(IllegalArgumentException cause) {
        super(cause.getMessage(), cause);
    }

    /**
     * Returns whether {@link PeerCall#ask} failed because the reply was unreadable, rather than because there was no
     * reply.
     */
    public static boolean caused(Throwable failure) {
        return (failure instanceof CompletionException ? failure.getCause() : failure) instanceof UnreadableException;
    }
}
