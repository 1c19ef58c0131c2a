package io.raftkms.consensus.ratis;

import io.raftkms.consensus.PlainCause;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Describes the failure of a call to another member for operators, without gRPC's own text. See {@link PlainCause}. */
public final class CallFailure {
    private CallFailure() {}

    /** @param failure an exception whose cause chain may contain the gRPC failure */
    public static String of(Throwable failure) {
        return of(Status.fromThrowable(failure));
    }

    /** Shows the status description only for refusals by a raftkms server; other descriptions do not help operators. */
    public static String of(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return PlainCause.NO_ANSWER;
        }
        if (status.getCause() != null) {
            return PlainCause.of(status.getCause());
        }
        return switch (status.getCode()) {
            case PERMISSION_DENIED, FAILED_PRECONDITION, INVALID_ARGUMENT ->
                status.getDescription() == null ? "the call was refused" : status.getDescription();
            case UNAVAILABLE -> "it is not accepting calls right now";
            case UNIMPLEMENTED -> "this port or release does not support the call";
            case CANCELLED -> "the call was canceled";
            case RESOURCE_EXHAUSTED -> "a message is too long";
            default -> "the call failed on the remote member";
        };
    }
}
