package io.raftkms.consensus.model;

import java.util.List;
import java.util.Set;

/**
 * The bounds of one part of {@link EarlyShareSpec}. Every member holds a share.
 *
 * @param terms the highest Raft term; leaders guess only in the first {@link Setup#RUNS} terms
 * @param entries the highest log index
 */
record EarlySharePart(int threshold, int members, int terms, int entries, List<Option> options) {
    /** Additional events and promises. */
    enum Option {
        GUESSES,
        /** Leaders crash, any number of times. */
        LEADERS_CRASH,
        /** All members crash, any number of times. */
        ALL_CRASH,
        /** The members have not seen that their threshold is low, and act as if it were high. */
        UNPROVEN,
        /** Promises that the leader can sign each reserved vote if all members run. */
        NO_VOTE_LOST,
        /** Promises the same if any one other member is down. */
        NO_VOTE_LOST_WITH_ONE_DOWN
    }

    static EarlySharePart of(int threshold, int members, int terms, int entries, Option... options) {
        return new EarlySharePart(threshold, members, terms, entries, List.of(options));
    }

    /** True if a lying leader can find two sets of partners that have no member in common. */
    static boolean isLow(int threshold, int holders) {
        return holders >= 2 * threshold - 1;
    }

    boolean has(Option option) {
        return options.contains(option);
    }

    Setup setup(Set<Safeguard> removed) {
        return new Setup(Parts.guesses(terms, entries), removed, Set.of());
    }

    String name() {
        return "early shares, " + threshold + " of " + members + " " + options;
    }

    @Override
    public String toString() {
        return name() + " (" + terms + " terms, " + entries + " entries)";
    }
}
