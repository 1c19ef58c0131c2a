package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The health for a report that a test builds by hand. */
@NullMarked
public final class SampleHealth {
    public static final ClusterHealth HEALTHY = ClusterHealth.of(Optional.empty());

    private SampleHealth() {}

    public static ClusterHealth of(boolean healthy, String cause, String next) {
        return healthy ? HEALTHY : ClusterHealth.of(Optional.of(ProblemKind.UNKNOWN.seen(cause, Advice.of(next))));
    }
}
