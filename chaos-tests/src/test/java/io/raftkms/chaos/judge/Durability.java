package io.raftkms.chaos.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * What {@link DurabilityCheck} has found since the run began.
 *
 * @param signaturesChecked votes and proposals that nodes received
 * @param claimsChecked how often a member recorded an entry as applied, or as acknowledged by another member
 * @param breaches in the order of time
 * @param missing evidence without which the check shows nothing
 */
public record Durability(long signaturesChecked, long claimsChecked, List<Breach> breaches, List<String> missing) {
    private static final int SHOWN_OF_EACH_KIND = 3;

    public enum Kind {
        /** A node had a signature before a majority had fsynced the reservation. */
        RELEASED_EARLY,
        /** A member applied an entry before a majority had fsynced it. */
        COMMITTED_EARLY,
        /** A member applied an entry that was not on its own disk. */
        APPLIED_EARLY,
        /** A member acknowledged or reported an entry that was not on its own disk. */
        ANNOUNCED_EARLY
    }

    /**
     * Something counted before it was on disk.
     *
     * @param nanos when, on the clock of the observations
     */
    public record Breach(Kind kind, long nanos, String what) {}

    public long releasedEarly() {
        return count(Kind.RELEASED_EARLY);
    }

    public long count(Kind kind) {
        return breaches.stream().filter(breach -> breach.kind == kind).count();
    }

    /** The first breaches of each kind, and all missing evidence; empty if S2 held. */
    public List<String> faults() {
        List<String> faults = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            breaches.stream()
                    .filter(breach -> breach.kind == kind)
                    .limit(SHOWN_OF_EACH_KIND)
                    .forEach(breach -> faults.add("S2 broken: " + breach.what));
        }
        missing.forEach(evidence -> faults.add("S2 not shown: " + evidence));
        return faults;
    }

    /** The figures in one line. */
    public String text() {
        return String.format(
                Locale.ROOT,
                "signatures checked %d, released early %d; claims checked %d, committed early %d, applied early %d,"
                        + " announced early %d",
                signaturesChecked,
                releasedEarly(),
                claimsChecked,
                count(Kind.COMMITTED_EARLY),
                count(Kind.APPLIED_EARLY),
                count(Kind.ANNOUNCED_EARLY));
    }
}
