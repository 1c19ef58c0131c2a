package io.raftkms.signer.signing.budget;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A token bucket that starts full. Times are those of one monotonic clock, in nanoseconds. Not thread-safe.
 *
 * <p>The debt is limited to one second, so a limit lifts itself within a second after the overload has ended.
 */
public final class RateLimit {
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final long perSecond;
    private final long burst;
    private double balance;
    private long balanceNanos;

    public RateLimit(long perSecond, long burst, long nowNanos) {
        this.perSecond = perSecond;
        this.burst = burst;
        this.balance = burst;
        this.balanceNanos = nowNanos;
    }

    /** Takes one token, if there is one. */
    public boolean tryTake(long nowNanos) {
        refill(nowNanos);
        if (balance < 1) {
            return false;
        }
        balance--;
        return true;
    }

    /** Takes tokens for work that is already done, and returns the time until the debt is paid. */
    public Duration charge(long amount, long nowNanos) {
        refill(nowNanos);
        balance = Math.max((double) -perSecond, balance - amount);
        return balance >= 0 ? Duration.ZERO : Duration.ofNanos((long) (-balance * NANOS_PER_SECOND / perSecond));
    }

    private void refill(long nowNanos) {
        balance = Math.min((double) burst, balance + (nowNanos - balanceNanos) / NANOS_PER_SECOND * perSecond);
        balanceNanos = nowNanos;
    }
}
