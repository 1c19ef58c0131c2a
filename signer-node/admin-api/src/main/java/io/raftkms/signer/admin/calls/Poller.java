package io.raftkms.signer.admin.calls;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The monotonic clock of a procedure, and its only way to wait.
 *
 * @param nanoTime as {@link System#nanoTime}
 */
@NullMarked
public record Poller(LongSupplier nanoTime, Sleep sleep) {
    public static final Poller SYSTEM =
            new Poller(System::nanoTime, time -> TimeUnit.NANOSECONDS.sleep(time.toNanos()));

    private static final Duration USUAL_INTERVAL = Duration.ofMillis(250);

    private static final Set<MessageCode> LEADER_CHANGE =
            EnumSet.of(MessageCode.NO_LEADER, MessageCode.NOT_THE_LEADER, MessageCode.OUTCOME_UNKNOWN);

    /** Whether an election explains this failure. The call may have had its effect, so repeat only what is idempotent. */
    public static boolean isLeaderChange(CommandException failed) {
        return LEADER_CHANGE.contains(failed.failures().getFirst().code());
    }

    /** Starts to wait, with the usual interval between two questions to a member. */
    public Wait start(Duration limit) {
        return start(limit, USUAL_INTERVAL);
    }

    public Wait start(Duration limit, Duration interval) {
        return new Wait(this, nanoTime.getAsLong(), limit, interval);
    }

    /**
     * Sleeps.
     *
     * @throws CommandException {@code OUTCOME_UNKNOWN} if the thread is interrupted; it then stays interrupted
     */
    public void pause(Duration time) {
        try {
            sleep.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "interrupted while waiting", e);
        }
    }

    /** One period of waiting. Its caller always checks once more after the last pause. */
    public record Wait(Poller poller, long beganNanos, Duration limit, Duration interval) {
        public Duration elapsed() {
            return Duration.ofNanos(poller.nanoTime.getAsLong() - beganNanos);
        }

        public boolean isOver() {
            return elapsed().compareTo(limit) >= 0;
        }

        /** Pauses for one interval, unless the time is over. Returns whether to check again. */
        public boolean again() {
            if (isOver()) {
                return false;
            }
            poller.pause(interval);
            return true;
        }

        /** Returns whether the condition came true in time. */
        public boolean until(BooleanSupplier condition) {
            while (!condition.getAsBoolean()) {
                if (!again()) {
                    return false;
                }
            }
            return true;
        }
    }
}
