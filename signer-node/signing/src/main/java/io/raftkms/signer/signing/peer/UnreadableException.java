package io.raftkms.signer.signing.peer;

import java.util.concurrent.CompletionException;

/** Bytes arrived, but they are not what the {@link Codec} of the call reads. */
public final class UnreadableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UnreadableException(IllegalArgumentException cause) {
        super(cause.getMessage(), cause);
    }

    /** Whether {@link PeerCall#ask} failed because of what the other member answered, and not for lack of an answer. */
    public static boolean caused(Throwable failure) {
        return (failure instanceof CompletionException ? failure.getCause() : failure) instanceof UnreadableException;
    }
}
