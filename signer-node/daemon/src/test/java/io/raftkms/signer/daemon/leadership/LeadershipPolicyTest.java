package io.raftkms.signer.daemon.leadership;

import static io.raftkms.signer.FakeMember.B;
import static io.raftkms.signer.FakeMember.C;
import static io.raftkms.signer.FakeMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Cause;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Decision;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Event;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Facts;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Tenure;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.WithoutNode;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The table, row by row. The waits are spelled out, so that a changed constant fails here. */
class LeadershipPolicyTest {
    private static final Decision STAY = new Decision.Stay();
    private static final Event TICK = new Event.Tick();
    private static final Event PRECOMMIT = new Event.Precommit();
    private static final Duration HOUR = Duration.ofHours(1);

    private final Set<LeaderObstacle> against = EnumSet.noneOf(LeaderObstacle.class);
    private final Map<Cause, Duration> sinceAsked = new EnumMap<>(Cause.class);
    private Leadership leadership = new Leadership(RaftRole.LEADER, Optional.of(SELF), 1, true);
    private WithoutNode withoutNode = new WithoutNode(Duration.ZERO, 0);
    private Optional<MemberId> awaited = Optional.empty();

    @Test
    void leaderWithoutACauseAsksNobody() {
        assertThat(decide(TICK)).isEqualTo(STAY);
        assertThat(decide(PRECOMMIT)).isEqualTo(STAY);
    }

    @ParameterizedTest
    @EnumSource(value = RaftRole.class, mode = EnumSource.Mode.EXCLUDE, names = "LEADER")
    void memberThatDoesNotLeadAlwaysStays(RaftRole role) {
        leadership = new Leadership(role, Optional.of(C), 1, false);
        against.addAll(EnumSet.allOf(LeaderObstacle.class));
        withoutNode = new WithoutNode(HOUR, 0);

        assertThat(decide(TICK)).isEqualTo(STAY);
        for (Cause cause : Cause.values()) {
            assertThat(decide(new Event.Found(cause, B, true, true))).isEqualTo(STAY);
        }
    }

    @Test
    void row1LeavesTheQuestionToTheWatchOverKeys() {
        against.addAll(Set.of(LeaderObstacle.KEYS, LeaderObstacle.DRAINED));

        assertThat(decide(TICK)).isEqualTo(STAY);
    }

    @Test
    void row2AsksFourTimesASecondInPlaceOfRow3() {
        against.addAll(Set.of(LeaderObstacle.WITNESS, LeaderObstacle.DRAINED));

        assertAsksEvery(Cause.WITNESS, Duration.ofMillis(250));
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK_SPACE", "DISK_SPEED", "NO_FILES", "DRAINED", "CONFIGURED"})
    void row3AsksEverySecond(LeaderObstacle reason) {
        against.add(reason);

        assertAsksEvery(Cause.UNFIT, Duration.ofSeconds(1));
    }

    @Test
    void row3StaysIfTheReasonEndedBeforeTheAnswer() {
        assertThat(decide(new Event.Found(Cause.UNFIT, B, true, true))).isEqualTo(STAY);
    }

    @Test
    void row4AsksEveryMinute() {
        against.add(LeaderObstacle.NOT_CALLED);

        assertAsksEvery(Cause.NOT_CALLED, Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @CsvSource({"0, 10", "1, 20", "4, 160", "5, 300", "100000, 300"})
    void row5DoublesEachTurnUpToFiveMinutes(int turns, int seconds) {
        withoutNode = new WithoutNode(Duration.ofSeconds(seconds).minusNanos(1), turns);
        assertThat(decide(TICK)).isEqualTo(STAY);

        withoutNode = new WithoutNode(Duration.ofSeconds(seconds), turns);
        assertThat(decide(TICK)).isEqualTo(askAll(Cause.NO_NODE));
    }

    @ParameterizedTest
    @CsvSource({
        "3, 3, 10000, false, true",
        "2, 2, 10000, false, false",
        "75, 100, 10000, false, true",
        "74, 100, 10000, false, false",
        "9, 9, 9999, false, false",
        "9, 9, 299999, true, false",
        "9, 9, 300000, true, true"
    })
    void row6NeedsThreeQuartersOfEnoughRequestsAndASettledLeader(
            int count, int all, long ledMillis, boolean movedBefore, boolean applies) {
        assertThat(decide(new Event.Counted(B, count, all, Duration.ofMillis(ledMillis), movedBefore)))
                .isEqualTo(applies ? new Decision.AwaitPrecommit(B) : STAY);
    }

    @Test
    void row6AsksTheBusiestMemberAfterAPrecommitOrAtTheNextCount() {
        awaited = Optional.of(B);
        Decision askB = new Decision.Ask(Cause.REQUESTS, Optional.of(B));

        assertThat(decide(TICK)).isEqualTo(STAY);
        assertThat(decide(PRECOMMIT)).isEqualTo(askB);
        assertThat(decide(allRequestsBy(B))).isEqualTo(askB);
        assertThat(decide(allRequestsBy(C))).isEqualTo(new Decision.AwaitPrecommit(C));
        assertThat(decide(allRequestsBy(SELF))).isEqualTo(STAY);
    }

    @Test
    void row6DoesNotApplyToAWitness() {
        against.add(LeaderObstacle.WITNESS);

        assertThat(decide(allRequestsBy(B))).isEqualTo(STAY);
    }

    @ParameterizedTest
    @CsvSource({
        "KEYS, false, false, true",
        "WITNESS, true, false, true",
        "WITNESS, false, true, false",
        "UNFIT, true, true, true",
        "UNFIT, true, false, false",
        "UNFIT, false, true, false",
        "NOT_CALLED, true, false, true",
        "NOT_CALLED, false, true, false",
        "NO_NODE, false, false, true",
        "REQUESTS, true, false, true",
        "REQUESTS, false, true, false"
    })
    void eachRowMovesOnlyWithTheAnswerThatItNeeds(Cause cause, boolean upToDate, boolean repeated, boolean moves) {
        against.add(LeaderObstacle.DRAINED);

        assertThat(decide(new Event.Found(cause, B, upToDate, repeated)))
                .isEqualTo(moves ? new Decision.Move(B, cause) : STAY);
    }

    @Test
    void rowsAskInTheirOrderAndDoNotWaitForEachOther() {
        against.addAll(Set.of(LeaderObstacle.DISK_SPEED, LeaderObstacle.NOT_CALLED));
        withoutNode = new WithoutNode(HOUR, 0);

        assertThat(decide(TICK)).isEqualTo(askAll(Cause.UNFIT));
        sinceAsked.put(Cause.UNFIT, Duration.ZERO);
        assertThat(decide(TICK)).isEqualTo(askAll(Cause.NOT_CALLED));
        sinceAsked.put(Cause.NOT_CALLED, Duration.ZERO);
        assertThat(decide(TICK)).isEqualTo(askAll(Cause.NO_NODE));
    }

    @Test
    void leaderThatIsNotReadyFollowsOnlyRows1And4() {
        leadership = new Leadership(RaftRole.LEADER, Optional.of(SELF), 1, false);
        against.add(LeaderObstacle.DRAINED);
        withoutNode = new WithoutNode(HOUR, 0);
        awaited = Optional.of(B);
        assertThat(decide(TICK)).isEqualTo(STAY);
        assertThat(decide(PRECOMMIT)).isEqualTo(STAY);
        against.add(LeaderObstacle.WITNESS);
        assertThat(decide(TICK)).isEqualTo(STAY);

        against.add(LeaderObstacle.NOT_CALLED);

        assertThat(decide(TICK)).isEqualTo(askAll(Cause.NOT_CALLED));
        assertThat(decide(new Event.Found(Cause.KEYS, B, false, false))).isEqualTo(new Decision.Move(B, Cause.KEYS));
    }

    private void assertAsksEvery(Cause cause, Duration interval) {
        assertThat(decide(TICK)).as("the first time").isEqualTo(askAll(cause));
        sinceAsked.put(cause, interval.minusNanos(1));
        assertThat(decide(TICK)).isEqualTo(STAY);
        sinceAsked.put(cause, interval);
        assertThat(decide(TICK)).isEqualTo(askAll(cause));
    }

    private static Decision askAll(Cause cause) {
        return new Decision.Ask(cause, Optional.empty());
    }

    private static Event allRequestsBy(MemberId member) {
        return new Event.Counted(member, 9, 9, HOUR, false);
    }

    private Decision decide(Event event) {
        Tenure first = new Tenure(Optional.empty(), HOUR, Optional.empty(), 0, false);
        return LeadershipPolicy.decide(
                new Facts(SELF, leadership, against, sinceAsked, withoutNode, awaited, first), event);
    }
}
