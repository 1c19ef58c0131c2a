package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answer of {@code AdminRoute.PLAN}: a plan in JSON. Without a failure, a question or a clearance, the intent is fulfilled.
 *
 * @param result what the mark would be; may be null if there is a failure
 * @param file the path of the state file that counts; null if there is none
 * @param failure why the intent is refused, or has to wait
 * @param waits whether the failure may go away by itself
 * @param cleared if set, submit the same request with it
 */
@NullMarked
public record PlanReport(
        List<String> notes,
        @Nullable EnrolmentReport result,
        @Nullable String file,
        @Nullable FailureReport failure,
        boolean waits,
        @Nullable Question question,
        @Nullable Observation cleared) {
    /** A statement that the operator has to make first. */
    public record Question(String statement, long height) {}
}
