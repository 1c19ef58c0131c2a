package io.raftkms.consensus.peer;

import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.NullMarked;

/** A {@link PeerHandler} has no service for a request, or none yet. The caller gets an error, and nothing was done. */
@NullMarked
public final class UnknownCallException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The peer port uses this code for nothing else. */
    static final Status STATUS =
            Status.FAILED_PRECONDITION.withDescription("it is starting, or does not support the call");

    public UnknownCallException() {
        super(STATUS.getDescription(), STATUS.asRuntimeException());
    }

    /** Whether a call has failed for this reason, on this member or on the called one. */
    public static boolean caused(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == STATUS.getCode();
    }
}
