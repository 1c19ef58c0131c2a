package io.raftkms.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.chain.Sickness;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sick chains run beside nine healthy ones, which must lose no vote. Each sickness has a chain of its own, so none hides
 * another. No member can write its audit log. The sicknesses last a minute with {@code RAFTKMS_ALL=yes}, and otherwise
 * ten seconds; the property {@code raftkms.sick.seconds} overrides both.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SickChainsLifecycle {
    private static final Duration SICK_FOR = Duration.ofSeconds(Long.getLong(
            "raftkms.sick.seconds",
            System.getenv().getOrDefault("RAFTKMS_ALL", "").isEmpty() ? 10 : 60));

    /** With the chains quiet and a of every history, these are nine. */
    private static final List<String> HEALTHY = List.of("h3", "h4", "h5", "h6", "h7", "h8", "h9");

    @ParameterizedTest(name = "relay: {0}")
    @ValueSource(booleans = {true, false})
    void allSicknessesAtOnceCostTheHealthyChainsNoVote(boolean relay) throws Exception {
        Set<Sickness> sicknesses = EnumSet.allOf(Sickness.class);
        Set<Trait> layout = relay ? Set.of(Trait.AUDIT_BLOCKED, Trait.RELAY) : Set.of(Trait.AUDIT_BLOCKED);
        List<String> chains = Stream.concat(
                        HEALTHY.stream(), sicknesses.stream().map(Words::of))
                .toList();
        Program program = Program.find();
        Path directory = Workplace.create();

        Journal journal = new Replay(new History(layout, List.of(), List.of()), chains, program, program, directory)
                .run(operator -> endure(operator, sicknesses));

        assertThat(journal.findings()).as("the logs are in %s", directory).isEmpty();
        Workplace.remove(directory);
    }

    private static void endure(Operator operator, Set<Sickness> sicknesses) throws Exception {
        Map<Sickness, Validator> sick = sicknesses.stream()
                .collect(Collectors.toMap(
                        sickness -> sickness,
                        sickness -> operator.validators().stream()
                                .filter(validator -> validator.id().equals(Words.of(sickness) + "-1"))
                                .findFirst()
                                .orElseThrow()));
        List<Validator> healthy = operator.validators().stream()
                .filter(validator -> validator.isInCluster() && !sick.containsValue(validator))
                .toList();
        List<Member> members = operator.site().members();
        Map<String, Long> missedBefore = byChain(healthy, validator -> validator.chain.missed());
        assertThat(healthy).hasSize(9);

        for (Sickness sickness : sicknesses) {
            sick.get(sickness).chain.fallSick(sickness);
        }
        Patience.within(SICK_FOR, () -> !members.stream().allMatch(Member::isAlive));
        // A slow machine may need longer to meet each sickness.
        Patience.within(Patience.LONG, () -> sick.values().stream().allMatch(one -> one.chain.symptoms() > 0));

        String logs = "the logs are in " + operator.site().directory();
        Map<String, Long> symptoms = byChain(List.copyOf(sick.values()), validator -> validator.chain.symptoms());
        System.out.println("sick for " + SICK_FOR.toSeconds() + " s: " + symptoms);
        assertThat(members).as(logs).allMatch(Member::isAlive);
        assertThat(symptoms).as(logs).doesNotContainValue(0L);
        assertVoting(healthy, logs);
        assertThat(byChain(healthy, validator -> validator.chain.missed()))
                .as(logs)
                .isEqualTo(missedBefore);

        sick.values().forEach(validator -> validator.chain.heal());
        assertVoting(List.copyOf(sick.values()), logs);
        assertThat(members).as(logs).allMatch(Member::isAlive);
    }

    private static void assertVoting(List<Validator> validators, String logs) {
        Map<String, Long> open = byChain(validators, validator -> validator.chain.height());
        assertThat(validators)
                .filteredOn(
                        one -> !Patience.within(Patience.LONG, () -> one.chain.lastVotedHeight() > open.get(one.id())))
                .extracting(validator -> validator.chain.describe())
                .as(logs)
                .isEmpty();
    }

    private static Map<String, Long> byChain(List<Validator> validators, ToLongFunction<Validator> number) {
        return validators.stream().collect(Collectors.toMap(Validator::id, number::applyAsLong));
    }
}
