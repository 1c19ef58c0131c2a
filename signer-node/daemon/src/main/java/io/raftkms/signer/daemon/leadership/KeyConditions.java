package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * How this member's enrolled keys work at one moment.
 *
 * @param held the keys that it has, including those that fail
 * @param justRemoved whether it signs with every enrolled key, except those that a reload has just taken away
 */
@NullMarked
public record KeyConditions(Set<KeyId> held, Map<KeyId, Failure> failing, boolean justRemoved) {
    /**
     * A key that does not sign.
     *
     * @param invalid whether it has produced an invalid signature
     * @param shared whether it is a threshold key
     * @param late see {@link VerifiedKey.Outage#late}
     * @param lasting the time since the first failed call began
     * @param known the time since that call failed
     */
    public record Failure(boolean invalid, boolean shared, boolean late, Duration lasting, Duration known) {
        static Optional<Failure> of(VerifiedKey key) {
            VerifiedKey.Report report = key.report();
            return report.badSignatures() > 0
                    ? Optional.of(new Failure(true, key.isShared(), false, Duration.ZERO, Duration.ZERO))
                    : key.outage()
                            .map(outage -> new Failure(
                                    false, key.isShared(), outage.late(), report.lasting(), outage.known()));
        }
    }

    /** Whether any key works, so that a handover would hold up its votes. */
    boolean anyWorks() {
        return held.size() > failing.size();
    }
}
