package io.raftkms.signer.admin.api;

import io.raftkms.signer.signing.link.RequestOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * How this member's links answered votes and proposals: for each chain since the member's start, and for each period of
 * the last minutes. It needs the same memory at any load; the chains are those of the configuration.
 */
public final class AnswerHistory {
    public static final Duration PERIOD = Duration.ofSeconds(2);
    /** Number of periods that are kept: five minutes. */
    public static final int PERIODS = 150;
    /** A signature that takes longer is late. A failover drill has the same limit. */
    public static final Duration LATE = Duration.ofSeconds(1);

    private final LongSupplier nanoTime;
    private final long start;
    private final Period[] periods = new Period[PERIODS];
    private final Map<String, Counts> chains = new TreeMap<>();

    /**
     * Requests, each counted once.
     *
     * @param signed in time
     * @param late signed, but after more than {@link #LATE}
     * @param unanswered their connection ended without an answer; the node asks again
     * @param refused for example because they conflict with an earlier signature
     */
    public record Counts(long signed, long late, long unanswered, long refused) {
        private static Counts of(RequestOutcome outcome, Duration took) {
            return switch (outcome) {
                case SIGNED -> took.compareTo(LATE) > 0 ? new Counts(0, 1, 0, 0) : new Counts(1, 0, 0, 0);
                case REFUSED -> new Counts(0, 0, 0, 1);
                case SILENT, DROPPED, PUBLIC_KEY, PONG -> new Counts(0, 0, 1, 0);
            };
        }

        private Counts plus(Counts more) {
            return new Counts(
                    signed + more.signed, late + more.late, unanswered + more.unanswered, refused + more.refused);
        }
    }

    /**
     * The requests that ended within one period, without the refused ones.
     *
     * @param number counts the periods since the start of the member
     * @param slowest the longest time from a request to its answer, or to the end of its connection
     */
    public record Period(long number, long requests, Duration slowest) {
        private static Period empty(long number) {
            return new Period(number, 0, Duration.ZERO);
        }

        private Period with(Duration took) {
            return new Period(number, requests + 1, took.compareTo(slowest) > 0 ? took : slowest);
        }
    }

    /** @param nanoTime a monotonic clock */
    public AnswerHistory(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
    }

    public synchronized void add(String chainId, RequestOutcome outcome, Duration took) {
        chains.merge(chainId, Counts.of(outcome, took), Counts::plus);
        if (outcome != RequestOutcome.REFUSED) {
            long now = now();
            periods[place(now)] = period(now).with(took);
        }
    }

    public synchronized Map<String, Counts> chains() {
        return Map.copyOf(chains);
    }

    /** The last {@value #PERIODS} periods; the first one is the present one, which has not ended yet. */
    public synchronized List<Period> latest() {
        long now = now();
        List<Period> latest = new ArrayList<>(PERIODS);
        for (int age = 0; age < PERIODS; age++) {
            latest.add(period(now - age));
        }
        return latest;
    }

    private Period period(long number) {
        Period there = periods[place(number)];
        return there != null && there.number() == number ? there : Period.empty(number);
    }

    private static int place(long number) {
        return Math.floorMod(number, PERIODS);
    }

    private long now() {
        return (nanoTime.getAsLong() - start) / PERIOD.toNanos();
    }
}
