package io.raftkms.signer.signing.link;

import java.time.Duration;

/**
 * Time limits and pauses of a link.
 *
 * @param redialMin shortest pause before a redial
 * @param redialMax longest pause before a redial. The pause is drawn evenly between the two and never grows, since a
 *     starting node gives its signer only 3 s
 * @param behindLeader if the node refused a connection, pause before the redial of a member that does not lead. So the
 *     leader connects first, and its answers take no detour over another member
 * @param aside pause before the redial of a link whose node asked for a chain of other members. Until then they are
 *     connected, and the node turns to them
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
     * The times that fit unmodified validator nodes.
     *
     * @param leaderless 1.5 s, or three times the largest election timeout if that is longer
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
                Duration.ofMillis(4_500),
                Duration.ofMillis(100));
    }
}
