package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.consensus.storage.RaftSpace;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.SampleShares;
import io.raftkms.signer.admin.report.SampleStatus;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.LastAnswers;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MemberGaugesTest {
    private static final Duration SOON = Duration.ofMillis(20);
    private static final long COMMITTED = 100;

    private final List<GroupStatus.Member> members = new ArrayList<>();
    private final SignerMetrics metrics = new SignerMetrics();
    private final MemberGauges gauges = new MemberGauges(metrics);
    private final FakeMember member = new FakeMember();
    private final KeyId key = new KeyId(Requests.CHAIN, new RecordedKey(1).publicKey());
    private RaftRole role = RaftRole.LEADER;

    @BeforeEach
    void add() {
        gauges.ofFollowers(this::status);
        gauges.ofKeys(member, () -> List.of(key));
        members.add(new GroupStatus.Member(
                FakeMember.SELF, "a:26670", RaftRole.LEADER, Optional.empty(), Optional.empty()));
    }

    @Test
    void leaderShowsLagAndLastContactOfTheOthers() {
        follower(FakeMember.B, SOON, COMMITTED + 1);
        follower(FakeMember.C, Duration.ofSeconds(9), 58);

        assertThat(followerGauges())
                .containsExactlyInAnyOrder(
                        "raftkms_member_lag_entries{member=\"b\"} 0",
                        "raftkms_member_lag_entries{member=\"c\"} 42",
                        "raftkms_member_heard_seconds{member=\"b\"} 0.02",
                        "raftkms_member_heard_seconds{member=\"c\"} 9");
    }

    @Test
    void leaderOfSeveralShowsHowManyMayFail() {
        AtomicReference<ClusterReport> status = new AtomicReference<>(SampleShares.of(2, "a b c d:listener"));
        gauges.ofTolerance(status::get);
        assertThat(followerGauges()).containsExactly("raftkms_failures_tolerated 1");

        status.set(SampleShares.of(2, "a b c:old"));
        assertThat(followerGauges()).containsExactly("raftkms_failures_tolerated 0");
        status.set(SampleShares.of(2, "a b:old c:down"));
        assertThat(followerGauges()).containsExactly("raftkms_failures_tolerated 0");
        status.set(SampleShares.of(2, "a:whole"));
        assertThat(followerGauges()).isEmpty();
        status.set(SampleStatus.askedOf("b"));
        assertThat(followerGauges()).isEmpty();
    }

    @Test
    void showsTheSharesOfEnrolledKeysOnly() {
        MemberFacts own =
                SampleShares.of(2, "a:unfinished,former b c").members().get(0).facts();
        gauges.ofShares(member, own::shares);
        assertThat(metrics.text()).doesNotContain("raftkms_shares");

        member.commit(new Command.Enrol(
                new KeyId(Requests.CHAIN, ConsensusPublicKey.ofHex(SampleShares.KEY)), new Enrolment.NewChain(1)));

        assertThat(metrics.text().replaceAll("\\{address=\"[0-9A-F]{40}\"}", "").lines())
                .contains(
                        "raftkms_shares_threshold 2",
                        "raftkms_shares_fitting 3",
                        "raftkms_shares_unfinished 1",
                        "raftkms_shares_unsaved 0",
                        "raftkms_shares_former_holders 1");
    }

    @Test
    void followersAndSingleMembersShowNothing() {
        assertThat(followerGauges()).isEmpty();

        follower(FakeMember.B, SOON, COMMITTED);
        role = RaftRole.FOLLOWER;
        assertThat(followerGauges()).isEmpty();
    }

    /** While b is being replaced, the old and the new b are both in the cluster. */
    @Test
    void ofTwoMembersWithOneNameTheWorseCounts() {
        follower(FakeMember.B, SOON, 10);
        follower(new MemberId("b", "0d0d0d0d0d0d0d0d"), SOON, COMMITTED);

        assertThat(followerGauges()).contains("raftkms_member_lag_entries{member=\"b\"} 90");
    }

    private void follower(MemberId id, Duration heard, long match) {
        members.add(new GroupStatus.Member(
                id, id.name() + ":26670", RaftRole.FOLLOWER, Optional.of(heard), Optional.of(match)));
    }

    private GroupStatus status() {
        return new GroupStatus(new Leadership(role, Optional.empty(), 1, true), COMMITTED, COMMITTED, members);
    }

    private Stream<String> followerGauges() {
        return metrics.text()
                .lines()
                .filter(line -> line.startsWith("raftkms_member") || line.startsWith("raftkms_failures"));
    }

    @Test
    void chainWithoutAnEnrolledKeyHasNoLastPosition() {
        assertThat(metrics.text()).contains("raftkms_key_height").doesNotContain("raftkms_last_signed");
    }

    @Test
    void saysWhetherTheKeyIsEnrolled() {
        assertThat(metrics.text().lines()).anyMatch(line -> line.matches("raftkms_key_enrolled\\{.*} 0"));

        member.commit(new Command.Enrol(key, new Enrolment.NewChain(1)));
        assertThat(metrics.text().lines()).anyMatch(line -> line.matches("raftkms_key_enrolled\\{.*} 1"));
    }

    @Test
    void lastPositionIsThatOfTheHighestReservation() {
        member.commit(new Command.Enrol(key, new Enrolment.NewChain(1)));
        assertThat(metrics.text().lines()).contains("raftkms_last_signed_height{chain=\"test-chain\"} 0");

        HeightRoundStep at = new HeightRoundStep(5, 0, Step.PREVOTE);
        member.commit(new Command.Reserve(
                key, new Reservation(at, SignBytes.vote(Requests.CHAIN, Requests.prevote(at.height())))));

        assertThat(metrics.text().lines())
                .contains(
                        "raftkms_last_signed_height{chain=\"test-chain\"} 5",
                        "raftkms_last_signed_round{chain=\"test-chain\"} 0",
                        "raftkms_last_signed_step{chain=\"test-chain\"} 2");
    }

    @Test
    void countsTheLinksOfEachChainInEachState() {
        List<LinkStatus> links = new ArrayList<>();
        gauges.ofLinks(() -> links);
        links.add(link("one", "a", LinkState.ADMITTED));
        links.add(link("one", "b", LinkState.PARKED));
        links.add(link("two", "c", LinkState.PARKED));

        assertThat(metrics.text().lines())
                .contains(
                        "raftkms_links 3",
                        "raftkms_links_admitted 1",
                        "raftkms_links_by_state{chain=\"one\",state=\"admitted\"} 1",
                        "raftkms_links_by_state{chain=\"one\",state=\"parked\"} 1",
                        "raftkms_links_by_state{chain=\"two\",state=\"admitted\"} 0",
                        "raftkms_links_by_state{chain=\"two\",state=\"waiting-for-leader\"} 0");
    }

    private static LinkStatus link(String chain, String validator, LinkState state) {
        return new LinkStatus(
                new LinkId(chain, validator),
                new ValidatorAddress.Tcp(Optional.empty(), "127.0.0.1", 1),
                LinkMode.ALL,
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

    @Test
    void showsProgramStartAndClock() {
        Clock clock = Clock.fixed(Instant.ofEpochMilli(2500), ZoneOffset.UTC);

        gauges.ofProcess("1.2.3", clock);

        assertThat(metrics.text())
                .contains("raftkms_build_info{runtime=\"jvm\",version=\"1.2.3\"} 1\n")
                .contains("\nraftkms_time_seconds 2.5\n")
                .contains("\nprocess_start_time_seconds ");
    }

    @Test
    void showsWhatWasReadLast() {
        ManualScheduler scheduler = new ManualScheduler();
        gauges.ofRaftSpace(() -> new RaftSpace(4096, 512), scheduler);
        assertThat(metrics.text().lines()).contains("raftkms_log_bytes 0");

        scheduler.tick();

        assertThat(metrics.text().lines()).contains("raftkms_log_bytes 4096", "raftkms_snapshot_bytes 512");
    }
}
