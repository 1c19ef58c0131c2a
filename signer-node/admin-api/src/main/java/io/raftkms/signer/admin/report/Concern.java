package io.raftkms.signer.admin.report;

import static io.raftkms.consensus.message.Verdict.DEGRADED;
import static io.raftkms.consensus.message.Verdict.DOWN;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.raftkms.consensus.message.Verdict;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The one table of how bad a problem is, and of how long it may last before it wakes the operator. The verdict, the
 * health routes, the web UI, the messages and the alerts follow it. {@link Concerns} finds the row of a problem.
 *
 * <p>The rows are in the order of urgency. Their {@link #word}s are in JSON and metrics: never change one.
 */
@NullMarked
public enum Concern {
    TOMBSTONED(DOWN, ZERO),
    SECOND_SIGNER(DOWN, ZERO),
    JAILED(DOWN, ZERO),
    /** The chain will jail the validator at the end of its first window, even if it signs. */
    JAIL_AHEAD(DOWN, ZERO),
    /** A quarter of the allowed misses is used up, and the validator is missing blocks, even if on purpose. */
    NEAR_JAIL(DOWN, ofSeconds(15)),
    NO_LEADER(DOWN, ofSeconds(30)),
    /** Long enough for the restart of a node or a relay. */
    NOT_SIGNING(DOWN, ofMinutes(1)),
    MISSING_BLOCKS(DOWN, ofMinutes(1)),
    /** The validator has left the set within the last hour, and the chain does not say why. */
    LEFT_SET(DOWN, ofMinutes(1)),
    /** A pause, a halt or the wait for genesis has lasted so long that it may be forgotten, or be a fault of the node. */
    OVERDUE(DOWN, ofMinutes(1)),
    /** A certificate or a token expires within days, and signing stops then. */
    EXPIRING(DOWN, ofMinutes(1)),

    /** The validator signs again, but a quarter of the allowed misses is used up. */
    LOW_ALLOWANCE(DEGRADED, ofMinutes(5)),
    /** Long enough for the restart of a member. */
    MEMBER_DOWN(DEGRADED, ofMinutes(2)),
    /** A relay is silent, and no chain loses votes because of that. */
    RELAY_DOWN(DEGRADED, ofMinutes(2)),
    OUTSIDE_SET(DEGRADED, ofMinutes(5)),
    /** The chain is halted and has the validator's vote, or waits for genesis. */
    WAITING(DEGRADED, ofMinutes(5)),
    /** An operator has paused the chain, or limited its height. */
    STOPPED(DEGRADED, ofMinutes(5)),
    /** Any other problem. */
    ATTENTION(DEGRADED, ofMinutes(5)),
    /** A drained member, a drill, or a member that still runs the old Java. */
    MAINTENANCE(DEGRADED, ofHours(1));

    private final Verdict severity;
    private final Duration patience;

    Concern(Verdict severity, Duration patience) {
        this.severity = severity;
        this.patience = patience;
    }

    /** @throws IllegalArgumentException if no row has this {@link #word} */
    public static Concern ofWord(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    /** The stable name: {@code near_jail}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public Verdict severity() {
        return severity;
    }

    /** How long the problem may last before a message is sent. */
    public Duration patience() {
        return patience;
    }

    /** The more urgent of the two. */
    Concern or(Concern other) {
        return compareTo(other) <= 0 ? this : other;
    }
}
