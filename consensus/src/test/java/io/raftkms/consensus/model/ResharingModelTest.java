package io.raftkms.consensus.model;

import static io.raftkms.consensus.model.Resharing.Fault.LIAR;
import static io.raftkms.consensus.model.Resharing.Fault.LOSS;
import static io.raftkms.consensus.model.Resharing.Fault.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Resharing never loses the key, and needs each of its safeguards for that. */
class ResharingModelTest {
    private static final int MOST_STATES = 1_000_000;

    static Stream<Resharing> parts() {
        return Stream.of(
                Resharing.refresh(LIAR, 4),
                Resharing.refresh(LOSS, 2),
                Resharing.overlap(LIAR, 4),
                Resharing.replacement(LIAR, 4),
                Resharing.raise(LIAR, 3),
                Resharing.raise(LOSS, 1),
                Resharing.raiseAgainstRefresh(LIAR, 3),
                Resharing.lower(LIAR, 3),
                Resharing.noSpare(NONE, 4));
    }

    @ParameterizedTest
    @MethodSource("parts")
    void everyReachableStateKeepsThePromises(Resharing part) {
        Explored explored = explore(part);

        assertThat(explored.counterExample()).isEmpty();
        assertThat(explored.complete()).isTrue();
    }

    static Stream<Arguments> removals() {
        Resharing refresh = Resharing.refresh(LIAR, 4);
        return Stream.of(
                arguments(Safeguard.WHOLE_PLAN_COMPARED, refresh, "settles"),
                arguments(Safeguard.NUMBER_RISES, refresh, "drops"),
                arguments(Safeguard.NEWCOMER_STORES_BESIDE, Resharing.raise(LIAR, 2), "d stores 2 and has {2}"),
                arguments(Safeguard.NOTED_BEFORE_ASKING, refresh, "drops"),
                arguments(Safeguard.OWN_SHARES_UNCHANGED, refresh, "settles"),
                arguments(Safeguard.SPARE_COUNTED, refresh, "settles"),
                arguments(Safeguard.SPARE_COUNTED, Resharing.refresh(LOSS, 2), "is removed"),
                arguments(Safeguard.THRESHOLD_OF_GENERATION, Resharing.raise(LIAR, 2), "settles"),
                arguments(Safeguard.ONLY_FITTING_COUNTED, Resharing.overlap(LIAR, 4), "stores 1'"),
                arguments(Safeguard.ONLY_NEWEST_COUNTED, refresh, "drops"),
                arguments(Safeguard.EVERY_RECEIVER_ANSWERS, refresh, "drops"),
                arguments(Safeguard.OWN_NEWEST_KEPT, refresh, "drops"),
                arguments(Safeguard.OWN_OLDEST_KEPT, refresh, "drops"),
                arguments(Safeguard.OTHERS_NEWEST_KEPT, refresh, "drops"),
                arguments(Safeguard.OTHERS_OLDEST_KEPT, refresh, "drops"));
    }

    @ParameterizedTest
    @MethodSource("removals")
    void theKeyIsLostWithoutTheSafeguard(Safeguard removed, Resharing part, String step) {
        assertThat(counterExample(part, removed)).containsSubsequence(step, "The key is lost");
    }

    @Test
    void generationsPileUpIfNoneIsDropped() {
        assertThat(counterExample(Resharing.noSpare(NONE, 4), Safeguard.FAILED_ATTEMPTS_DROPPED))
                .contains("Generations pile up");
    }

    @Test
    void aLiarCanDestroyAKeyThatHasNoSpareHolder() {
        assertThat(counterExample(Resharing.noSpare(LIAR, 1))).containsSubsequence("a settles 1", "The key is lost");
    }

    private static String counterExample(Resharing part, Safeguard... removed) {
        return explore(part, removed).counterExample().map(Object::toString).orElse("none");
    }

    private static Explored explore(Resharing part, Safeguard... removed) {
        Explored explored = new Search<>(new ResharingSpec(part, Set.of(removed)), MOST_STATES).run();
        System.out.println(part + " without " + Set.of(removed) + ": " + explored);
        explored.counterExample().ifPresent(System.out::println);
        return explored;
    }
}
