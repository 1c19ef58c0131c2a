package io.raftkms.consensus.model;

import static io.raftkms.consensus.model.ResharingPart.Fault.LIAR;
import static io.raftkms.consensus.model.ResharingPart.Fault.LOSS;
import static io.raftkms.consensus.model.ResharingPart.Fault.NONE;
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

    static Stream<ResharingPart> parts() {
        return Stream.of(
                ResharingPart.refresh(LIAR, 4),
                ResharingPart.refresh(LOSS, 2),
                ResharingPart.overlap(LIAR, 4),
                ResharingPart.replacement(LIAR, 4),
                ResharingPart.raise(LIAR, 3),
                ResharingPart.raise(LOSS, 1),
                ResharingPart.raiseAgainstRefresh(LIAR, 3),
                ResharingPart.lower(LIAR, 3),
                ResharingPart.noSpare(NONE, 4));
    }

    @ParameterizedTest
    @MethodSource("parts")
    void everyReachableStateKeepsThePromises(ResharingPart part) {
        Explored explored = explore(part);

        assertThat(explored.counterExample()).isEmpty();
        assertThat(explored.complete()).isTrue();
    }

    static Stream<Arguments> removals() {
        ResharingPart refresh = ResharingPart.refresh(LIAR, 4);
        return Stream.of(
                arguments(Safeguard.WHOLE_PLAN_COMPARED, refresh, "settles"),
                arguments(Safeguard.NUMBER_RISES, refresh, "drops"),
                arguments(Safeguard.NEWCOMER_STORES_BESIDE, ResharingPart.raise(LIAR, 2), "d stores 2 and has {2}"),
                arguments(Safeguard.NOTED_BEFORE_ASKING, refresh, "drops"),
                arguments(Safeguard.OWN_SHARES_UNCHANGED, refresh, "settles"),
                arguments(Safeguard.SPARE_COUNTED, refresh, "settles"),
                arguments(Safeguard.SPARE_COUNTED, ResharingPart.refresh(LOSS, 2), "is removed"),
                arguments(Safeguard.THRESHOLD_OF_GENERATION, ResharingPart.raise(LIAR, 2), "settles"),
                arguments(Safeguard.ONLY_FITTING_COUNTED, ResharingPart.overlap(LIAR, 4), "stores 1'"),
                arguments(Safeguard.ONLY_NEWEST_COUNTED, refresh, "drops"),
                arguments(Safeguard.EVERY_RECEIVER_ANSWERS, refresh, "drops"),
                arguments(Safeguard.OWN_NEWEST_KEPT, refresh, "drops"),
                arguments(Safeguard.OWN_OLDEST_KEPT, refresh, "drops"),
                arguments(Safeguard.OTHERS_NEWEST_KEPT, refresh, "drops"),
                arguments(Safeguard.OTHERS_OLDEST_KEPT, refresh, "drops"));
    }

    @ParameterizedTest
    @MethodSource("removals")
    void theKeyIsLostWithoutTheSafeguard(Safeguard removed, ResharingPart part, String step) {
        assertThat(counterExample(part, removed)).containsSubsequence(step, "The key is lost");
    }

    @Test
    void generationsPileUpIfNoneIsDropped() {
        assertThat(counterExample(ResharingPart.noSpare(NONE, 4), Safeguard.FAILED_ATTEMPTS_DROPPED))
                .contains("Generations pile up");
    }

    @Test
    void aLiarCanDestroyAKeyThatHasNoSpareHolder() {
        assertThat(counterExample(ResharingPart.noSpare(LIAR, 1)))
                .containsSubsequence("a settles 1", "The key is lost");
    }

    private static String counterExample(ResharingPart part, Safeguard... removed) {
        return explore(part, removed).counterExample().map(Object::toString).orElse("none");
    }

    private static Explored explore(ResharingPart part, Safeguard... removed) {
        Explored explored = new Search<>(new ResharingSpec(part, Set.of(removed)), MOST_STATES).run();
        System.out.println(part + " without " + Set.of(removed) + ": " + explored);
        explored.counterExample().ifPresent(System.out::println);
        return explored;
    }
}
