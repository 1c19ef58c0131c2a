package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.RemedyReport;
import java.util.List;
import java.util.Optional;

/**
 * The answer to "is the cluster healthy?", as one member sees it: the member belongs to a majority with a working
 * leader, has the keys that are in use, and sees no expired certificate. The state of a chain or of its node never
 * changes it. The JSON form is final: fields may be added, but never changed or removed.
 *
 * @param headline the cause in a few words; null if the cluster is healthy
 * @param cause null if the cluster is healthy
 * @param next what to do; null if the cluster is healthy
 * @param remedies the steps of {@code next}
 * @param code that of the problem; null if the cluster is healthy
 */
public record ClusterHealth(
        boolean healthy, String headline, String cause, String next, List<RemedyReport> remedies, String code) {
    public static ClusterHealth of(Optional<Problem> fault) {
        return fault.map(why -> new ClusterHealth(
                        false,
                        why.headline(),
                        why.cause(),
                        why.next(),
                        RemedyReport.of(why.advice()),
                        why.code().word()))
                .orElseGet(() -> new ClusterHealth(true, null, null, null, List.of(), null));
    }

    /** Empty if the cluster is healthy. */
    public Optional<Problem> fault() {
        return healthy
                ? Optional.empty()
                : Optional.of(ProblemReport.read(code, headline, cause, RemedyReport.advice(next, remedies)));
    }
}
