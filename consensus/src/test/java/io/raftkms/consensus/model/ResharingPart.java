package io.raftkms.consensus.model;

import java.util.ArrayList;
import java.util.List;

/**
 * The bounds of one part of {@link ResharingSpec}.
 *
 * @param generations the generation that exists at first, then one for each attempt, in the order of their numbers
 */
record ResharingPart(String name, Fault fault, List<Generation> generations) {
    /** What can happen in addition to crashes. */
    enum Fault {
        NONE,
        /** Member c gives any answer, coordinates in any order, and withholds its shares. */
        LIAR,
        /** Any one member is removed from the cluster or loses its share file. */
        LOSS
    }

    /**
     * The shares of one polynomial. Two generations have the same number if coordinators overlap, or if a dealer sends
     * different commitments to different receivers.
     *
     * @param receivers the members, as bits
     */
    record Generation(int number, int threshold, int receivers) {
        boolean isFor(int member) {
            return (receivers >> member & 1) != 0;
        }
    }

    static ResharingPart refresh(Fault fault, int attempts) {
        return from("refresh of 2 of 3", fault, 2, "abc").then(attempts, 2, "abc");
    }

    static ResharingPart overlap(Fault fault, int attempts) {
        return from("two attempts with one number", fault, 2, "abc")
                .then(1, 2, "abc")
                .rival(2, "abc")
                .then(attempts - 2, 2, "abc");
    }

    /** Member d takes the place of b. */
    static ResharingPart replacement(Fault fault, int attempts) {
        return from("a holder is replaced", fault, 2, "abc").then(attempts, 2, "acd");
    }

    static ResharingPart raise(Fault fault, int attempts) {
        return from("2 of 3 to 3 of 4", fault, 2, "abc").then(attempts, 3, "abcd");
    }

    static ResharingPart raiseAgainstRefresh(Fault fault, int attempts) {
        return from("2 of 3 to 3 of 4 against a refresh", fault, 2, "abc")
                .then(1, 3, "abcd")
                .then(1, 2, "abc")
                .then(attempts - 2, 3, "abcd");
    }

    static ResharingPart lower(Fault fault, int attempts) {
        return from("3 of 4 to 2 of 3", fault, 3, "abcd").then(attempts, 2, "abc");
    }

    static ResharingPart noSpare(Fault fault, int attempts) {
        return from("2 of 3 to 2 of 2", fault, 2, "abc").then(attempts, 2, "ac");
    }

    private static ResharingPart from(String name, Fault fault, int threshold, String holders) {
        return new ResharingPart(name, fault, List.of()).with(0, threshold, holders);
    }

    private ResharingPart then(int attempts, int threshold, String receivers) {
        return attempts == 0
                ? this
                : with(lastNumber() + 1, threshold, receivers).then(attempts - 1, threshold, receivers);
    }

    private ResharingPart rival(int threshold, String receivers) {
        return with(lastNumber(), threshold, receivers);
    }

    private int lastNumber() {
        return generations.get(generations.size() - 1).number();
    }

    private ResharingPart with(int number, int threshold, String receivers) {
        List<Generation> all = new ArrayList<>(generations);
        all.add(new Generation(
                number,
                threshold,
                receivers.chars().map(letter -> 1 << (letter - 'a')).sum()));
        return new ResharingPart(name, fault, List.copyOf(all));
    }

    int members() {
        return Integer.bitCount(
                generations.stream().mapToInt(Generation::receivers).reduce(0, (a, b) -> a | b));
    }

    @Override
    public String toString() {
        return "resharing, " + name + " (fault " + fault + ", " + (generations.size() - 1) + " attempts)";
    }
}
