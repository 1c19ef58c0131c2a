package io.raftkms.consensus.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.model.Bounds.Option;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cases that the promises do not cover, even with every safeguard in force. docs/internals/threat-model.md
 * describes the same limits.
 */
@Tag("slow")
class LimitsTest {
    private static final int MOST_STATES = 1_000_000;

    /** S4 holds only if a peer that has seen the later state can be reached. */
    @Test
    void aRestoredDiskCanSignTwiceIfEveryInformedMemberIsAway() {
        Bounds bounds = Parts.disksRestoredWithoutInformedMember(2, 2)
                .with(Option.INFORMED_STAY_UP, Option.CRASHES_AFTER_RELEASE);

        assertSignsTwice(bounds, "releases", "is put back", "may run", "releases");
    }

    /**
     * At first only the candidate that got a vote knows about it; the others learn of it from the voter's next
     * greeting.
     */
    @Test
    void aVoteKnownOnlyToAnAbsentCandidateCanBeGivenTwice() {
        Bounds bounds = Parts.disksRestored(1, 2).with(Option.INFORMED_STAY_UP, Option.VOTES_UNTOLD);

        assertSignsTwice(
                bounds, "leads in term 1", "is put back", "may run", "leads in term 1", "releases", "releases");
    }

    /**
     * The same if a process accepts only one leader in a term, as in Ratis. The counterexample then needs one more
     * restart.
     */
    @Test
    void aVoteKnownOnlyToAnAbsentCandidateCanBeGivenTwiceEvenWithOneLeaderInATerm() {
        Bounds bounds = Parts.disksRestored(1, 2)
                .crashes(2)
                .with(Option.INFORMED_STAY_UP, Option.VOTES_UNTOLD, Option.ONE_LEADER_A_LIFE);

        assertSignsTwice(bounds, "is put back", "leads in term 1", "releases", "loses power", "releases");
    }

    /** A single formed member that loses its disk was no majority, but two were. */
    @Test
    void aClusterFormsAgainIfAllFormedMembersLoseTheirDisks() {
        Explored explored = new Search<>(new FormationSpec(2, false, Set.of()), MOST_STATES).run();

        assertBroken(explored, "", "formed with", "loses its disk", "loses its disk", "formed with");
    }

    private static void assertSignsTwice(Bounds bounds, String... told) {
        assertBroken(Models.untilSignedTwice(bounds, MOST_STATES), "S1: signed twice", told);
    }

    private static void assertBroken(Explored explored, String promise, String... told) {
        System.out.println(explored);
        assertThat(explored.counterExample()).isPresent();
        System.out.println(explored.counterExample().get());
        assertThat(explored.counterExample().get().promise()).startsWith(promise);
        assertThat(String.join("\n", explored.counterExample().get().trace())).containsSubsequence(told);
    }
}
