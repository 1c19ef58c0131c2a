package io.raftkms.signer.signing.link;

import io.raftkms.consensus.FailoverBudget;
import java.time.Duration;

/**
 * Time limits and pauses of a link.
 *
 * @param redialMin shortest pause before a redial
 * @param redialMax longest pause before a redial. The pause is chosen uniformly between the two limits and never grows,
 *     since a starting node gives its signer only 3 s
 * @param behindLeader pause before a member other than the leader redials after a refused connection. This lets the
 *     leader connect first, so that requests do not need to be forwarded
 * @param aside pause before redialing a node that requested a chain served by other members. Those members connect in
 *     the meantime, and the node switches to them
 * @param connect time limit for one TCP connect; the connection is in the node's queue only after it succeeded
 * @param read longest time for which a node may be silent after its first request on a connection
 * @param leaderless how long an admitted, idle link stays connected without a leader
 * @param drain on shutdown, how long an outstanding request may still take
 * @param linger on shutdown, time for the last answer to reach the node before the reset
 */
public record LinkTimings(
        Duration redialMin,
        Duration redialMax,
        Duration behindLeader,
        Duration aside,
        Duration connect,
        Duration read,
        Duration leaderless,
        Duration drain,
        Duration linger) {
    public LinkTimings {
        if (redialMin.isNegative() || redialMin.compareTo(redialMax) > 0) {
            throw new IllegalArgumentException("invalid range for the redial pause: " + redialMin + " to " + redialMax);
        }
    }

    /**
     * Returns the timings that suit unmodified validator nodes.
     *
     * @param leaderless see {@link FailoverBudget#leaderless}
     */
    public static LinkTimings standard(Duration leaderless) {
        return new LinkTimings(
                Duration.ofMillis(100),
                Duration.ofMillis(500),
                Duration.ofMillis(1_000),
                Duration.ofSeconds(10),
                Duration.ofSeconds(5),
                Duration.ofSeconds(10),
                leaderless,
                FailoverBudget.DRAIN,
                Duration.ofMillis(100));
    }
}
