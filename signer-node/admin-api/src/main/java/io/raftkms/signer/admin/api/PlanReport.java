package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answer of {@code AdminRoute.PLAN}: a plan in JSON. Without a failure, a question or a call, the intent is
 * fulfilled.
 *
 * @param result what the mark would be; may be null if there is a failure
 * @param file the path of the state file that counts; null if there is none
 * @param failure why the intent is refused, or has to wait
 * @param waits whether the failure may go away by itself
 * @param calls what to submit, in this order
 * @param horcruxKey the file with which the chain's old signer can sign. Only the command can see whether it still exists
 */
@NullMarked
public record PlanReport(
        List<String> notes,
        @Nullable EnrolmentReport result,
        @Nullable String file,
        @Nullable FailureReport failure,
        boolean waits,
        @Nullable Question question,
        List<Call> calls,
        @Nullable String horcruxKey) {
    /** For a chain that does not come from Horcrux. */
    public PlanReport(
            List<String> notes,
            @Nullable EnrolmentReport result,
            @Nullable String file,
            @Nullable FailureReport failure,
            boolean waits,
            @Nullable Question question,
            List<Call> calls) {
        this(notes, result, file, failure, waits, question, calls, null);
    }

    public PlanReport from(@Nullable ChainOrigin origin) {
        return new PlanReport(
                notes, result, file, failure, waits, question, calls, origin == null ? null : origin.horcruxKey());
    }

    /** A statement that the operator has to make first. */
    public record Question(String statement, long height) {}

    /** A command, as the body of a route that the leaders of all releases serve. Exactly one field is set. */
    public record Call(
            @Nullable EnrolRequest enrol,
            @Nullable ImportRequest importing,
            @Nullable RaiseRequest raise) {
        public static Call toEnrol(EnrolRequest request) {
            return new Call(request, null, null);
        }

        public static Call toImport(ImportRequest request) {
            return new Call(null, request, null);
        }

        public static Call toRaise(RaiseRequest request) {
            return new Call(null, null, request);
        }
    }
}
