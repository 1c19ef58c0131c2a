package io.raftkms.consensus.model;

import static io.raftkms.consensus.model.EarlySharePart.Option.ALL_CRASH;
import static io.raftkms.consensus.model.EarlySharePart.Option.GUESSES;
import static io.raftkms.consensus.model.EarlySharePart.Option.LEADERS_CRASH;
import static io.raftkms.consensus.model.EarlySharePart.Option.NO_VOTE_LOST;
import static io.raftkms.consensus.model.EarlySharePart.Option.NO_VOTE_LOST_WITH_ONE_DOWN;
import static io.raftkms.consensus.model.EarlySharePart.Option.UNPROVEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftkms.consensus.model.IntruderSpec.Event;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What holds if partners give their signature shares before the commit, which safeguards that needs, and its limits. */
@Tag("slow")
class EarlyShareModelTest {
    private static final int MOST_STATES = 1_000_000;
    private static final String LOST = "A vote is lost";
    private static final String TWICE = "S1: signed twice";

    static Stream<EarlySharePart> parts() {
        return Stream.of(
                EarlySharePart.of(2, 3, 1, 3, GUESSES, ALL_CRASH, NO_VOTE_LOST_WITH_ONE_DOWN),
                EarlySharePart.of(2, 3, 2, 2, GUESSES, ALL_CRASH, NO_VOTE_LOST_WITH_ONE_DOWN),
                EarlySharePart.of(2, 3, 2, 2, UNPROVEN, GUESSES, ALL_CRASH, NO_VOTE_LOST_WITH_ONE_DOWN),
                EarlySharePart.of(3, 4, 2, 2, GUESSES, ALL_CRASH, NO_VOTE_LOST_WITH_ONE_DOWN),
                EarlySharePart.of(4, 5, 2, 1, ALL_CRASH, NO_VOTE_LOST_WITH_ONE_DOWN));
    }

    @ParameterizedTest
    @MethodSource("parts")
    void honestMembersKeepThePromises(EarlySharePart part) {
        assertHolds(explore(part));
    }

    static Stream<Arguments> removals() {
        EarlySharePart low = EarlySharePart.of(2, 3, 1, 3, GUESSES, NO_VOTE_LOST_WITH_ONE_DOWN);
        return Stream.of(
                arguments(Safeguard.OWN_SHARE_AFTER_COMMIT, low, "early share", "S2"),
                arguments(Safeguard.OWN_SHARE_AFTER_REQUEST, low, "returns its guess", TWICE),
                arguments(Safeguard.SIGNED_GUESS_NOT_RETURNED, low, "returns its guess", "S2"),
                arguments(Safeguard.NOT_RECORDED_IF_LOW, low, "returns its guess", LOST),
                arguments(
                        Safeguard.NO_EARLY_SHARE_IF_HIGH,
                        EarlySharePart.of(3, 4, 1, 3, GUESSES, NO_VOTE_LOST),
                        "returns its guess",
                        LOST),
                arguments(
                        Safeguard.NO_EARLY_SHARE_IF_HIGH,
                        EarlySharePart.of(3, 4, 2, 1, ALL_CRASH, NO_VOTE_LOST),
                        "early share",
                        LOST));
    }

    @ParameterizedTest
    @MethodSource("removals")
    void aPromiseBreaksWithoutTheSafeguard(Safeguard removed, EarlySharePart part, String step, String promise) {
        assertBreaks(explore(part, removed), step, promise);
    }

    /** No partner crashes here, so it would not help if a partner waited for its own fsync. */
    static Stream<EarlySharePart> lostVotes() {
        return Stream.of(
                EarlySharePart.of(3, 4, 2, 1, LEADERS_CRASH, NO_VOTE_LOST_WITH_ONE_DOWN),
                EarlySharePart.of(4, 5, 2, 1, NO_VOTE_LOST_WITH_ONE_DOWN),
                EarlySharePart.of(4, 5, 2, 1, LEADERS_CRASH, NO_VOTE_LOST));
    }

    @ParameterizedTest
    @MethodSource("lostVotes")
    void aPartnerThatIsBoundBeforeTheCommitLosesTheVoteOfAnOverwrittenEntry(EarlySharePart part) {
        assertBreaks(explore(part, Safeguard.NO_EARLY_SHARE_IF_HIGH), "early share", "overwrites", LOST);
    }

    @ParameterizedTest
    @CsvSource({"3, 4", "4, 5"})
    void aHighThresholdStopsAnIntruderWhoLeads(int threshold, int holders) {
        assertHolds(intrude(threshold, holders, Event.STOPPED_HOLDER_REPLACED));
    }

    @ParameterizedTest
    @CsvSource({
        "NO_EARLY_SHARE_IF_HIGH, early share",
        "PROVEN_HOLDERS_COUNTED, early share",
        "RECORD_OUTWEIGHS_LEDGER, applies",
        "RECORDS_TAKEN_OVER, e replaces b"
    })
    void theIntruderSignsTwiceWithoutTheSafeguard(Safeguard removed, String step) {
        assertBreaks(intrude(3, 4, Event.STOPPED_HOLDER_REPLACED, removed), step, TWICE);
    }

    @ParameterizedTest
    @CsvSource({
        "2, 3, NONE, share of",
        "3, 5, NONE, share of",
        "3, 4, POWER_FAILURE, loses power",
        "3, 4, RUNNING_HOLDER_REPLACED, e replaces b"
    })
    void theIntruderSignsTwiceWhereNothingIsPromised(int threshold, int holders, Event event, String step) {
        assertBreaks(intrude(threshold, holders, event), step, TWICE);
    }

    private static Explored explore(EarlySharePart part, Safeguard... removed) {
        return run(part + " without " + Set.of(removed), new EarlyShareSpec(part, Set.of(removed)));
    }

    private static Explored intrude(int threshold, int holders, Event event, Safeguard... removed) {
        return run(
                "intruder, " + threshold + " of " + holders + ", " + event + " without " + Set.of(removed),
                new IntruderSpec(threshold, holders, event, Set.of(removed)));
    }

    private static Explored run(String title, Spec<?> spec) {
        Explored explored = new Search<>(spec, MOST_STATES).run();
        System.out.println(title + ": " + explored);
        explored.counterExample().ifPresent(System.out::println);
        return explored;
    }

    private static void assertHolds(Explored explored) {
        assertThat(explored.counterExample()).isEmpty();
        assertThat(explored.complete()).isTrue();
    }

    private static void assertBreaks(Explored explored, String... told) {
        assertThat(explored.counterExample().map(Object::toString).orElse("none"))
                .containsSubsequence(told);
    }
}
