package io.raftkms.consensus.model;

import static io.raftkms.consensus.model.Safeguard.DECIDED_AT_APPLY;
import static io.raftkms.consensus.model.Safeguard.FORCED_BEFORE_ACKNOWLEDGED;
import static io.raftkms.consensus.model.Safeguard.FRESH_RUNS;
import static io.raftkms.consensus.model.Safeguard.HELLO_REFUSES_NEW_DISK;
import static io.raftkms.consensus.model.Safeguard.HELLO_REFUSES_OLD_LOG;
import static io.raftkms.consensus.model.Safeguard.HELLO_REFUSES_OLD_VOTE;
import static io.raftkms.consensus.model.Safeguard.LEADER_FORCED_BEFORE_COUNTED;
import static io.raftkms.consensus.model.Safeguard.LOG_COMPARED_IN_VOTE;
import static io.raftkms.consensus.model.Safeguard.ONE_AT_A_TIME;
import static io.raftkms.consensus.model.Safeguard.ONLY_OWN_GUESS_SIGNED;
import static io.raftkms.consensus.model.Safeguard.OWN_FILES_COMPARED;
import static io.raftkms.consensus.model.Safeguard.REFUSAL_OUTWEIGHS;
import static io.raftkms.consensus.model.Safeguard.RESERVED_BYTES_SIGNED;
import static io.raftkms.consensus.model.Safeguard.RETURNED_GUESS_NOT_SIGNED;
import static io.raftkms.consensus.model.Safeguard.REWRITTEN_AT_START;
import static io.raftkms.consensus.model.Safeguard.SIGNED_AFTER_COMMIT;
import static io.raftkms.consensus.model.Safeguard.SIGNED_GUESS_NOT_RETURNED;
import static io.raftkms.consensus.model.Safeguard.SNAPSHOT_KEEPS_MARK;
import static io.raftkms.consensus.model.Safeguard.SNAPSHOT_KEEPS_RESERVATIONS;
import static io.raftkms.consensus.model.Safeguard.VOTE_FORCED;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.model.Bounds.Option;
import io.raftkms.testing.Effort;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shows that the model can detect errors: if a safeguard is removed, a promise breaks in the expected way. If two
 * safeguards protect against the same error, removing one has no effect, but removing both does.
 */
class SafeguardsTest {
    private static final int MOST_STATES = 1_000_000;

    /**
     * @param promises the numbers of the promises to check; with S1 alone the search continues until the key has signed
     *     twice
     * @param broken the beginning of the text for the broken promise
     * @param told texts that the shortest counterexample must contain, in this order
     */
    private record Removal(
            Bounds bounds, Set<Integer> promises, List<Safeguard> removed, String broken, List<String> told) {
        @Override
        public String toString() {
            return bounds.title() + " without " + removed + ": " + broken;
        }
    }

    static Stream<Removal> removals() {
        return Stream.of(
                        twice(
                                Parts.raftWithoutCrashes(2, 3),
                                List.of("leads in term 1", "leads in term 2", "releases", "releases"),
                                LOG_COMPARED_IN_VOTE),
                        twice(
                                Parts.raft(2, 3).crashes(1),
                                List.of("which is not forced", "loses power", "releases"),
                                VOTE_FORCED),
                        twice(
                                Parts.raft(2, 3).crashes(1),
                                List.of("acknowledges", "loses power", "releases"),
                                FORCED_BEFORE_ACKNOWLEDGED),
                        broken(Parts.raft(2, 3), "S2", List.of("acknowledges", "releases"), FORCED_BEFORE_ACKNOWLEDGED),
                        twice(
                                Parts.raft(2, 3).crashes(1).with(Option.CRASHES_AFTER_RELEASE),
                                List.of("releases", "loses power", "releases"),
                                LEADER_FORCED_BEFORE_COUNTED),
                        broken(Parts.raft(2, 3), "S2", List.of("releases"), LEADER_FORCED_BEFORE_COUNTED),
                        broken(Parts.raft(2, 3), "S2", List.of("for it, and releases"), SIGNED_AFTER_COMMIT),
                        twice(Parts.raft(2, 4), List.of("for it, and releases", "for it"), SIGNED_AFTER_COMMIT),
                        twice(Parts.raft(2, 4), List.of("block A", "block B", "commits"), DECIDED_AT_APPLY),
                        twice(Parts.heights(2, 3), List.of("releases", "another timestamp"), RESERVED_BYTES_SIGNED),
                        twice(
                                Parts.guessed(2, 4),
                                List.of("has guessed", "returns", "releases"),
                                ONLY_OWN_GUESS_SIGNED),
                        twice(
                                Parts.guesses(1, 4),
                                List.of("guesses", "returns", "releases"),
                                RETURNED_GUESS_NOT_SIGNED),
                        twice(
                                Parts.guesses(1, 4),
                                List.of("guesses", "releases", "returns"),
                                SIGNED_GUESS_NOT_RETURNED),
                        twice(
                                Parts.guessed(2, 4),
                                List.of("has guessed", "is killed", "returns", "releases"),
                                FRESH_RUNS),
                        twice(
                                Parts.lateAppends(2, 3),
                                List.of(
                                        "sends entry",
                                        "leads in term 2",
                                        "of term 1 arrives",
                                        "forced and acknowledged",
                                        "releases"),
                                ONE_AT_A_TIME),
                        broken(Parts.kills(2, 2), "S2", List.of("is killed", "acknowledges"), REWRITTEN_AT_START),
                        broken(
                                Parts.snapshots(2, 2),
                                "S2",
                                List.of("releases", "writes a snapshot"),
                                SNAPSHOT_KEEPS_MARK),
                        twice(
                                Parts.lowered(2, 3),
                                List.of("writes a snapshot", "releases"),
                                SNAPSHOT_KEEPS_RESERVATIONS),
                        broken(Parts.raftRestored(2, 2), "S2", List.of("releases", "is put back"), OWN_FILES_COMPARED),
                        twice(
                                Parts.disksRestoredBesideSteadyPeers(2, 2).with(Option.CRASHES_AFTER_RELEASE),
                                List.of("releases", "is put back", "may run", "releases"),
                                HELLO_REFUSES_OLD_LOG,
                                HELLO_REFUSES_OLD_VOTE),
                        twice(
                                Parts.disksRestoredBesideSteadyPeers(1, 2),
                                List.of(
                                        "leads in term 1",
                                        "is put back",
                                        "may run",
                                        "leads in term 1",
                                        "releases",
                                        "releases"),
                                HELLO_REFUSES_OLD_VOTE),
                        twice(
                                Parts.disksRestoredAfterRelease(2, 2),
                                List.of("releases", "is put back", "may run", "releases"),
                                HELLO_REFUSES_OLD_LOG),
                        twice(
                                Parts.disksRestoredAfterRelease(2, 2),
                                List.of("releases", "is put back", "asks on", "may run", "releases"),
                                REFUSAL_OUTWEIGHS),
                        twice(
                                Parts.disksLostBesideSteadyPeers(2, 2).with(Option.CRASHES_AFTER_RELEASE),
                                List.of("releases", "is lost", "may run", "releases"),
                                HELLO_REFUSES_NEW_DISK))
                .limit(Effort.count(10, Integer.MAX_VALUE));
    }

    @ParameterizedTest
    @MethodSource("removals")
    void aPromiseBreaksWithoutTheSafeguard(Removal removal) {
        Explored explored = new Search<>(
                        new ClusterSpec(removal.bounds(), Set.copyOf(removal.removed()), removal.promises()),
                        MOST_STATES)
                .run();

        System.out.println(removal + "\n" + explored);
        assertThat(explored.counterExample()).isPresent();
        Explored.CounterExample example = explored.counterExample().get();
        System.out.println(example);
        assertThat(example.promise()).startsWith(removal.broken());
        assertThat(String.join("\n", example.trace())).containsSubsequence(removal.told());
    }

    private static Removal twice(Bounds bounds, List<String> told, Safeguard... removed) {
        return new Removal(bounds, Set.of(1), List.of(removed), "S1: signed twice", told);
    }

    private static Removal broken(Bounds bounds, String promise, List<String> told, Safeguard... removed) {
        return new Removal(bounds, Set.of(1, 2, 3), List.of(removed), promise, told);
    }
}
