package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.MemberPlaceBuilder;
import io.raftkms.signer.daemon.status.Successors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CandidacyTest {
    private static final Duration LEADERLESS = Duration.ofMillis(1500);

    private final FakeMember member = new FakeMember();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final AtomicLong nanos = new AtomicLong(7);
    private final KeyId key = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private boolean hasKey = true;
    private final Successors successors = new Successors(member, () -> List.of(MemberFacts.Key.of(key, hasKey)));
    private final Candidacy candidacy = new Candidacy(member, successors, Timeouts.LAN.budget(), nanos::get);

    @BeforeEach
    void followB() {
        member.commit(new Command.Enrol(key, new Enrolment.NewChain(1)));
        member.firstLeaderAtWork.complete(null);
        member.follow(FakeMember.B, 1);
        member.othersAreBehind(0);
        answer(FakeMember.B, true, false);
        answer(FakeMember.C, true, false);
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        LeadershipParts.loop(member, candidacy, successors, nanos::get).start(scheduler);
    }

    /** For example, it alone has the newest entries, so that it votes for nobody. */
    @ParameterizedTest
    @EnumSource(
            value = LeaderObstacle.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NO_FILES", "WITNESS"})
    void memberThatShouldNotLeadStandsWhenNobodyElseWasElected(LeaderObstacle reason) {
        candidacy.setReason(reason, true);
        member.heardLeader(LEADERLESS.multipliedBy(2).minusMillis(1));
        second();
        assertThat(member.candidacies).containsExactly(false);

        member.heardLeader(LEADERLESS.multipliedBy(2));
        second();
        assertThat(member.candidacies).containsExactly(false, true);

        member.heardLeader(Duration.ZERO);
        second();
        assertThat(member.candidacies).containsExactly(false, true, false);
    }

    @Test
    void witnessStandsSoonerWhenNobodyElseWasElected() {
        hasKey = false;
        candidacy.setReason(LeaderObstacle.WITNESS, true);
        member.heardLeader(LEADERLESS.dividedBy(2).minusMillis(1));
        second();
        assertThat(member.candidacies).containsExactly(false);

        member.heardLeader(LEADERLESS.dividedBy(2));
        second();
        assertThat(member.candidacies).containsExactly(false, true);
    }

    @Test
    void witnessThatLeadsHandsOverEvenToADrainedMemberWithTheKey() {
        hasKey = false;
        candidacy.setReason(LeaderObstacle.WITNESS, true);
        answer(FakeMember.B, false, false);
        answer(FakeMember.C, true, true);
        member.lead(2);

        second();

        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.C));
    }

    @Test
    void witnessIsNoSuccessorWhateverKeysItClaims() {
        member.joins(FakeMember.WITNESS);
        answer(FakeMember.WITNESS, true, false);
        answer(FakeMember.B, false, false);
        answer(FakeMember.C, false, false);
        candidacy.setReason(LeaderObstacle.DRAINED, true);
        member.lead(2);

        second();
        second();
        second();

        assertThat(member.transfers).isEmpty();
    }

    @Test
    void memberThatCouldNotRecordItsVoteNeverStands() {
        candidacy.setReason(LeaderObstacle.NO_FILES, true);
        candidacy.setReason(LeaderObstacle.DRAINED, true);
        member.heardLeader(Duration.ofHours(1));
        second();

        assertThat(member.candidacies).containsExactly(false);
    }

    @Test
    void timeBeforeRaftRunsDoesNotCount() {
        FakeMember fresh = new FakeMember();
        Successors ofFresh = new Successors(fresh, List::of);
        Candidacy young = new Candidacy(fresh, ofFresh, Timeouts.LAN.budget(), nanos::get);
        LeadershipParts.loop(fresh, young, ofFresh, nanos::get).start(scheduler);
        young.setReason(LeaderObstacle.CONFIGURED, true);
        fresh.heardLeader(Duration.ofHours(1));
        second();
        assertThat(fresh.candidacies).containsExactly(false);

        nanos.addAndGet(LEADERLESS.multipliedBy(2).toNanos());
        second();
        assertThat(fresh.candidacies)
                .as("members that have just started need longer")
                .containsExactly(false);
        nanos.addAndGet(LEADERLESS.multipliedBy(4).toNanos());
        second();

        assertThat(fresh.candidacies).containsExactly(false, true);
    }

    @Test
    void drainedMemberStandsWhileItAloneCanSign() {
        candidacy.setReason(LeaderObstacle.DRAINED, true);
        second();
        assertThat(member.candidacies).containsExactly(false);

        answer(FakeMember.B, false, false);
        second();
        assertThat(member.candidacies).as("c has the key too").containsExactly(false);
        answer(FakeMember.C, false, false);
        second();
        assertThat(member.candidacies).containsExactly(false, true);

        answer(FakeMember.C, true, false);
        second();
        assertThat(member.candidacies).containsExactly(false, true, false);
    }

    @Test
    void memberWithoutAKeyIsNotNeededWhenNobodyHasOne() {
        hasKey = false;
        answer(FakeMember.B, false, false);
        answer(FakeMember.C, false, false);
        candidacy.setReason(LeaderObstacle.CONFIGURED, true);
        second();

        assertThat(member.candidacies).containsExactly(false);
    }

    @Test
    void leaderAgainstWhichSomethingSpeaksHandsOverOnceAnotherIsUpToDate() {
        candidacy.setReason(LeaderObstacle.CONFIGURED, true);
        member.lead(2);
        for (int i = 0; i < 200; i++) {
            member.commit(new Command.Noop());
        }
        member.othersAreBehind(200);
        second();
        second();
        assertThat(member.transfers).isEmpty();
        assertThat(candidacy.leadsDespite().orElseThrow())
                .contains(LeaderObstacle.CONFIGURED.text)
                .as("names the successor")
                .containsPattern("\\bb\\b");

        member.othersAreBehind(1);
        second();
        assertThat(member.transfers).as("a drain may be under way").isEmpty();
        second();
        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.B));

        member.follow(FakeMember.B, 3);
        second();
        assertThat(candidacy.leadsDespite()).isEmpty();
    }

    @Test
    void leaderWithFewerKeysIsLeftToTheWatchOverKeys() {
        candidacy.setReason(LeaderObstacle.KEYS, true);
        candidacy.setReason(LeaderObstacle.DRAINED, true);
        member.lead(2);
        second();
        second();

        assertThat(member.transfers).isEmpty();
    }

    @Test
    void leaderThatAloneCanSignGoesOnAndSaysWhy() {
        candidacy.setReason(LeaderObstacle.DRAINED, true);
        member.lead(2);
        answer(FakeMember.B, false, false);
        answer(FakeMember.C, true, true);
        second();
        second();
        second();

        assertThat(member.transfers).isEmpty();
        assertThat(candidacy.leadsDespite().orElseThrow())
                .contains(LeaderObstacle.DRAINED.text, "fewer keys")
                .as("names no successor")
                .doesNotContainPattern("\\b[bc]\\b");
    }

    @Test
    void leaderAsksNobodyWithoutAReasonAndOnceASecondWithOne() {
        answer(FakeMember.B, false, false);
        answer(FakeMember.C, false, false);
        member.lead(2);
        for (int i = 0; i < 70; i++) {
            second();
        }
        assertThat(member.statusCalls).isEmpty();

        candidacy.setReason(LeaderObstacle.DISK_SPEED, true);
        second();
        second();

        assertThat(member.statusCalls)
                .extracting(FakeMember.Call::to)
                .containsExactly(FakeMember.B, FakeMember.C, FakeMember.B, FakeMember.C);
    }

    @Test
    void answerFromAnEarlierLeadershipDoesNotCountAsTheFirstOfTwo() {
        candidacy.setReason(LeaderObstacle.DRAINED, true);
        member.lead(2);
        second();
        member.follow(FakeMember.B, 3);
        second();

        member.lead(4);
        second();
        assertThat(member.transfers).isEmpty();
        second();

        assertThat(member.transfers).hasSize(1);
    }

    @Test
    void rowsThatAreDueTogetherAskInTheSameTick() {
        candidacy.setReason(LeaderObstacle.DRAINED, true);
        candidacy.setReason(LeaderObstacle.NOT_CALLED, true);
        member.lead(2);

        scheduler.tick();

        assertThat(member.transfers).as("row 4 needs only one answer").hasSize(1);
    }

    private void answer(MemberId of, boolean usable, boolean drained) {
        MemberPlace place = new MemberPlaceBuilder()
                .drained(drained)
                .appliedIndex(1000)
                .entryVersion(1)
                .build();
        member.answerStatus(
                of,
                AdminJson.bytes(new MemberFactsBuilder("1")
                        .keys(List.of(MemberFacts.Key.of(key, usable)))
                        .place(place)
                        .build()));
    }

    /** Four looks, one of which asks the other members. */
    private void second() {
        for (int i = 0; i < LeadershipLoop.TICKS_PER_SECOND; i++) {
            nanos.addAndGet(LeadershipLoop.TICK.toNanos());
            scheduler.tick();
        }
    }
}
