package io.raftkms.consensus;

import static io.raftkms.consensus.FailoverBudget.DISK_STALL;
import static io.raftkms.consensus.FailoverBudget.DRAIN;
import static io.raftkms.consensus.FailoverBudget.HANDOVER;
import static io.raftkms.consensus.FailoverBudget.HOLD;
import static io.raftkms.consensus.FailoverBudget.KEY_CHECK;
import static io.raftkms.consensus.FailoverBudget.KEY_FAILURE;
import static io.raftkms.consensus.FailoverBudget.KEY_PROOF;
import static io.raftkms.consensus.FailoverBudget.KEY_SELF_TEST;
import static io.raftkms.consensus.FailoverBudget.NODE_DEADLINE;
import static io.raftkms.consensus.FailoverBudget.RELAY_PATIENCE;
import static io.raftkms.consensus.FailoverBudget.RELAY_RETRY;
import static io.raftkms.consensus.FailoverBudget.SUCCESSOR_ANSWER;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Adds up the durations of a failover. */
@NullMarked
class FailoverBudgetTest {
    /** Pre-vote, Raft vote, the leader's first entry, the reservation, and forwarding. */
    private static final int ROUND_TRIPS = 5;

    /** Each profile with the longest round trip for which it is meant. */
    static Stream<Arguments> profiles() {
        return Stream.of(
                Arguments.of(Timeouts.LAN, Duration.ofMillis(5)),
                Arguments.of(Timeouts.REGION, Duration.ofMillis(30)),
                Arguments.of(Timeouts.CONTINENT, Duration.ofMillis(150)));
    }

    /** The profiles, and the extremes that the configuration allows. */
    static Stream<Timeouts> timeouts() {
        return Stream.of(
                Timeouts.LAN,
                Timeouts.REGION,
                Timeouts.CONTINENT,
                of(50, 51),
                of(50, 30_000),
                of(1000, 2000),
                of(29_999, 30_000));
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void requestOutlastsEverySingleFault(Timeouts timeouts, Duration roundTrip) {
        FailoverBudget budget = timeouts.budget();
        Duration election = roundTrip.multipliedBy(ROUND_TRIPS);
        Duration silentLeader = timeouts.max().multipliedBy(2).plus(election);

        assertThat(silentLeader).isLessThan(budget.leaderless());
        assertThat(budget.leaderless()).isLessThan(HOLD);
        assertThat(DISK_STALL.plus(silentLeader)).isLessThan(HOLD);
        assertThat(KEY_FAILURE.plus(KEY_PROOF).plus(KEY_CHECK).plus(election)).isLessThan(HOLD);
        assertThat(budget.takeOver()).isStrictlyBetween(election, HANDOVER);
        assertThat(budget.unfitStands().plus(timeouts.max())).isLessThanOrEqualTo(HOLD);
        assertThat(budget.voteGrace()).isLessThan(HOLD);
        assertThat(RELAY_PATIENCE.multipliedBy(2).plus(RELAY_RETRY)).isLessThan(budget.leaderless());
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void messagesArriveBeforeAFollowerStands(Timeouts timeouts, Duration roundTrip) {
        FailoverBudget budget = timeouts.budget();

        assertThat(budget.heartbeat().plus(roundTrip)).isLessThan(timeouts.min());
        assertThat(budget.afterDisconnect(0, 4, timeouts.max()).plus(roundTrip))
                .as("the first follower's pre-vote, with five members")
                .isLessThan(budget.afterDisconnect(1, 4, timeouts.max()));
    }

    @ParameterizedTest
    @MethodSource("timeouts")
    void noLimitUndercutsAnyElectionTimeout(Timeouts timeouts) {
        FailoverBudget budget = timeouts.budget();
        for (Duration inEffect :
                List.of(timeouts.max(), budget.starvedElection(), budget.patientElection(), budget.longestBackoff())) {
            assertThat(inEffect).isGreaterThanOrEqualTo(timeouts.max());
            assertThat(budget.voteCall()).isGreaterThanOrEqualTo(inEffect);
            assertThat(budget.longestPause()).isGreaterThanOrEqualTo(inEffect);
            assertThat(FailoverBudget.appendAnswer(inEffect)).isGreaterThanOrEqualTo(inEffect);
            assertThat(FailoverBudget.probeAnswer(inEffect)).isGreaterThan(FailoverBudget.appendAnswer(inEffect));
            assertThat(budget.afterStepDown()).isLessThanOrEqualTo(inEffect);
            assertThat(budget.lateTimer()).isLessThanOrEqualTo(inEffect);
        }
    }

    @ParameterizedTest
    @MethodSource("timeouts")
    void followersStandWithinTheConfiguredRange(Timeouts timeouts) {
        for (int followers = 1; followers < 9; followers++) {
            for (int rank = 0; rank < followers; rank++) {
                assertThat(timeouts.budget().afterDisconnect(rank, followers, timeouts.max()))
                        .isBetween(timeouts.min().plus(timeouts.budget().disconnectMargin()), timeouts.max());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("timeouts")
    void membersThatShouldNotLeadStandLast(Timeouts timeouts) {
        FailoverBudget budget = timeouts.budget();

        assertThat(List.of(timeouts.max(), budget.witnessStands(), budget.leaderless(), budget.unfitStands()))
                .isSorted();
        assertThat(budget.patientElection().multipliedBy(2).plus(budget.voteGrace()))
                .isLessThan(budget.unfitStandsAtStart());
    }

    @Test
    void fixedLimitsEndBeforeTheNodeGivesUp() {
        assertThat(DRAIN).isStrictlyBetween(HOLD, NODE_DEADLINE);
        assertThat(SUCCESSOR_ANSWER.plus(HANDOVER)).isLessThanOrEqualTo(HOLD);
        assertThat(KEY_CHECK.plus(KEY_SELF_TEST)).isLessThan(KEY_PROOF);
    }

    private static Timeouts of(long minMillis, long maxMillis) {
        return new Timeouts(Duration.ofMillis(minMillis), Duration.ofMillis(maxMillis));
    }
}
