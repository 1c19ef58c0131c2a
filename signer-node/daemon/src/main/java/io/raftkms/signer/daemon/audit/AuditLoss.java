package io.raftkms.signer.daemon.audit;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.home.audit.AuditLine;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.node.ObjectNode;

/**
 * A line which records that written lines are gone, or that the member could not check this. Nobody can repair such a
 * loss, so its warning ends by itself. The line stays, and {@code audit verify} keeps reporting it.
 *
 * @param certain false if only the anchor was unusable
 * @param lines how many lines are known to be gone
 */
@NullMarked
record AuditLoss(Instant time, boolean certain, long lines) {
    static final Duration WARNING = Duration.ofHours(1);

    /** Empty for any other line. */
    static Optional<AuditLoss> of(Instant time, String kind, ObjectNode fields) {
        if (AuditLine.recordsRemoval(kind, fields)) {
            return Optional.of(new AuditLoss(time, true, fields.path("events").asLong(0)));
        }
        boolean unchecked = kind.equals("opened")
                && fields.has("anchor")
                && !fields.path("anchor").asString("").equals(AuditAnchor.EMPTY);
        return unchecked ? Optional.of(new AuditLoss(time, false, 0)) : Optional.empty();
    }

    /** A clock that was set back does not prolong the warning without end. */
    Optional<Problem> warning(Instant now) {
        if (Duration.between(time, now).abs().compareTo(WARNING) >= 0) {
            return Optional.empty();
        }
        String when = ", as found at " + time.truncatedTo(ChronoUnit.SECONDS) + "; signing is unaffected";
        String headline = certain
                ? "a file of the audit log was deleted, renamed or changed"
                : "the audit log's anchor was missing or damaged, so removed lines could not be detected";
        return Optional.of((certain ? ProblemKind.AUDIT_LOST : ProblemKind.AUDIT_UNCHECKED)
                .because(
                        headline,
                        headline + when,
                        "keep logrotate and clean-up jobs away from the audit log and its anchor, because the log"
                                + " rotates itself. This warning ends after an hour. To check the log, run: ",
                        Remedy.run("audit verify")));
    }
}
