package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.MemberPlaceBuilder;
import io.raftkms.signer.daemon.status.Successors;
import io.raftkms.signer.signing.leader.RequestOrigins;
import io.raftkms.signer.signing.link.LastAnswers;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderPlacementTest {
    private final FakeMember member = new FakeMember();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final AtomicLong nanos = new AtomicLong(7);
    private final RequestOrigins origins = new RequestOrigins(nanos::get);
    private final Successors successors = new Successors(member, List::of);
    private List<LinkStatus> links = List.of();
    private final LeaderPlacement placement = new LeaderPlacement(member, () -> links, origins, nanos::get);

    @BeforeEach
    void leadWithAllUpToDate() {
        member.lead(1);
        member.othersAreBehind(0);
        member.answerStatus(FakeMember.B, facts(false, false));
        new LeadershipLoop(
                        member,
                        new Candidacy(member, successors, Timeouts.LAN.budget(), nanos::get),
                        new PeerPortWatch(member, notCalled -> {}),
                        placement,
                        successors,
                        new TransferAttempts(member, nanos::get),
                        nanos::get)
                .start(scheduler);
        count();
    }

    @Test
    void leadershipFollowsTheLinksAfterAPrecommit() {
        asked(FakeMember.B, 9);
        pass(LeadershipPolicy.SETTLED);
        assertThat(member.transfers).as("between two heights only").isEmpty();
        assertThat(placement.whyThisMemberLeads())
                .contains("will move to b, whose links received 9 of the last minute's 9");

        origins.answeredPrecommit();

        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.B));
    }

    @Test
    void withoutPrecommitsItDoesNotWaitForOne() {
        asked(FakeMember.B, 9);
        pass(LeadershipPolicy.SETTLED);

        count();

        assertThat(member.transfers).hasSize(1);
    }

    @Test
    void leadershipStaysWhereRequestsArrive() {
        asked(FakeMember.SELF, 3);
        asked(FakeMember.B, 1);
        pass(LeadershipPolicy.SETTLED);
        count();

        assertThat(member.transfers).isEmpty();
        assertThat(placement.whyThisMemberLeads())
                .isEqualTo(
                        "its own links received 3 of the last minute's 4 requests, and other members received the rest");
    }

    @Test
    void twoBusyLinksDoNotMoveLeadershipBackAndForth() {
        asked(FakeMember.SELF, 10);
        asked(FakeMember.B, 12);
        pass(LeadershipPolicy.SETTLED);
        count();

        assertThat(member.transfers).isEmpty();
    }

    @Test
    void afterAHandoverItStaysForFiveMinutes() {
        asked(FakeMember.B, 9);
        pass(LeadershipPolicy.SETTLED);
        count();
        assertThat(member.transfers).hasSize(1);
        member.follow(FakeMember.B, 2);
        count();
        member.transfers.get(0).moved().complete(FakeMember.B);

        member.lead(3);
        count();
        pass(LeadershipPolicy.CALM.minusSeconds(1));
        asked(FakeMember.B, 9);
        count();
        count();
        assertThat(member.transfers).hasSize(1);

        pass(Duration.ofSeconds(1));
        count();
        assertThat(member.transfers).hasSize(2);
    }

    @Test
    void aTransferThatFailedIsNotRepeatedAtOnce() {
        pass(LeadershipPolicy.CALM);
        asked(FakeMember.B, 9);
        count();
        count();
        assertThat(member.transfers).hasSize(1);
        member.transfers.get(0).moved().completeExceptionally(new IllegalStateException("b lost the election"));

        count();
        count();

        assertThat(member.transfers).hasSize(1);
    }

    @Test
    void aMemberThatIsKeptFromLeadingDoesNotGetIt() {
        for (byte[] kept : List.of(facts(true, false), facts(false, true))) {
            member.answerStatus(FakeMember.B, kept);
            asked(FakeMember.B, 9);
            pass(LeadershipPolicy.SETTLED);
            count();

            assertThat(member.transfers).isEmpty();
            assertThat(placement.whyThisMemberLeads()).endsWith("that member cannot lead now");
        }
    }

    @Test
    void aMemberThatLagsDoesNotGetIt() {
        member.commitAtOnce();
        member.othersAreBehind(1000);
        asked(FakeMember.B, 9);
        pass(LeadershipPolicy.SETTLED);
        count();

        assertThat(member.transfers).isEmpty();
    }

    @Test
    void aFollowerHasNothingToSay() {
        member.follow(FakeMember.B, 2);
        count();

        assertThat(placement.whyThisMemberLeads()).isNull();
        assertThat(origins.lastMinute()).isEmpty();
    }

    @Test
    void membersTakeTurnsWhileTheLeaderReachesNoNode() {
        links = List.of(link(LinkMode.LEADER, LinkState.DIALING));
        member.answerStatus(FakeMember.C, facts(false, false));
        dialInVain(LeadershipPolicy.FIRST_TURN.minusMillis(1));
        assertThat(member.transfers).isEmpty();

        dialInVain(Duration.ofMillis(1));
        assertThat(to()).containsExactly(FakeMember.B);

        member.transfers.get(0).moved().complete(FakeMember.B);
        member.follow(FakeMember.B, 2);
        dialInVain(LeadershipPolicy.FIRST_TURN);
        member.lead(4);
        dialInVain(LeadershipPolicy.FIRST_TURN);
        assertThat(to()).as("its next turn is longer").hasSize(1);
        dialInVain(LeadershipPolicy.FIRST_TURN);
        assertThat(to()).hasSize(2);
    }

    @Test
    void memberThatDoesNotAnswerMissesItsTurn() {
        links = List.of(link(LinkMode.LEADER, LinkState.DIALING));
        member.answerStatus(FakeMember.B, new byte[] {'?'});
        member.answerStatus(FakeMember.C, facts(false, false));
        dialInVain(LeadershipPolicy.FIRST_TURN);

        assertThat(to()).containsExactly(FakeMember.C);
    }

    @Test
    void leadershipStaysWhereANodeIsReachedOrOthersDialToo() {
        for (LinkStatus other : List.of(
                link(LinkMode.LEADER, LinkState.PARKED),
                link(LinkMode.LEADER, LinkState.ADMITTED),
                link(LinkMode.ALL, LinkState.DIALING))) {
            links = List.of(link(LinkMode.LEADER, LinkState.DIALING), other);
            dialInVain(LeadershipPolicy.LONGEST_TURN);
        }

        assertThat(member.transfers).isEmpty();
    }

    private void asked(MemberId by, int times) {
        for (int i = 0; i < times; i++) {
            origins.asked(by);
        }
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        count();
    }

    private static byte[] facts(boolean drained, boolean neverLeader) {
        MemberPlace place = new MemberPlaceBuilder()
                .drained(drained)
                .appliedIndex(1)
                .entryVersion(1)
                .neverLeader(neverLeader)
                .build();
        return AdminJson.bytes(new MemberFactsBuilder("1").place(place).build());
    }

    private List<MemberId> to() {
        return member.transfers.stream().flatMap(one -> one.to().stream()).toList();
    }

    static LinkStatus link(LinkMode mode, LinkState state) {
        return new LinkStatus(
                new LinkId("chain-1", "unix:///node"),
                new ValidatorAddress.Unix(Path.of("/node")),
                mode,
                state,
                Instant.EPOCH,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                LastAnswers.NONE,
                Optional.empty());
    }

    private void dialInVain(Duration time) {
        nanos.addAndGet(time.toNanos());
        tick(LeadershipLoop.TICKS_PER_SECOND);
    }

    /** Runs the loop until it has counted the requests once. */
    private void count() {
        tick(LeadershipLoop.TICKS_PER_COUNT);
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            scheduler.tick();
        }
    }
}
