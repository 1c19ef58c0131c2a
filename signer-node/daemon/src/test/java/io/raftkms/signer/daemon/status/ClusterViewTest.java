package io.raftkms.signer.daemon.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.LinkFactsBuilder;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.NotReady;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final MemberFacts FACTS = new MemberFactsBuilder("1")
            .keys(List.of(MemberFacts.Key.of(KEY, true)))
            .build();

    private final FakeMember member = new FakeMember();

    /** The node asks b, and a load balancer asks this member. */
    @Test
    void votesThatAnotherMemberRefusesMakeThisOneNotReady() {
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.follow(FakeMember.B, 1);
        LinkFacts refusing = new LinkFactsBuilder("chain-1", "tcp://10.0.0.5:26658", "admitted")
                .sinceSeconds(60)
                .requests(9)
                .lastAsked("5000000/0/prevote")
                .answers(new MemberFacts.Answers(null, 0, 9, 100L, true, "height is too far above the last one"))
                .because(ReasonCode.BEYOND_JUMP_LIMIT)
                .build();
        member.answerStatus(
                FakeMember.B,
                AdminJson.bytes(new MemberFactsBuilder("1")
                        .links(List.of(refusing))
                        .keys(FACTS.keys())
                        .build()));
        member.answerStatus(FakeMember.C, AdminJson.bytes(FACTS));
        ClusterView view = view();
        assertThat(view.notReady()).as("before the others were asked").isEmpty();

        ClusterReport report = view.report().join();

        assertThat(report.ready()).isFalse();
        assertThat(NotReady.line(view.notReady().orElseThrow()))
                .startsWith("NOT READY: every vote of chain-1 is refused: height is too far above");
        assertThat(report.health().healthy()).isTrue();
    }

    /** To start members that run does not help. */
    @Test
    void memberWithoutALeaderLearnsFromTheOthersThatOneLeads() {
        member.loseLeader(3);
        member.heardLeader(Duration.ofMinutes(1));
        member.answerStatus(FakeMember.B, AdminJson.bytes(FACTS.with(none -> List.of(), "b", Optional.empty(), null)));
        member.answerStatus(FakeMember.C, AdminJson.bytes(FACTS.with(none -> List.of(), "b", Optional.empty(), null)));

        ClusterReport report = view().report().join();

        assertThat(report.health().code()).isEqualTo("member_starting");
        assertThat(report.health().remedies()).isEmpty();
        assertThat(report.members())
                .filteredOn(one -> one.role().equals("leader"))
                .extracting(ClusterReport.Member::name)
                .containsExactly("b");
    }

    private ClusterView view() {
        return TestParts.view(member, "cluster", () -> FACTS, () -> List.of(KEY), () -> false, Duration.ofSeconds(1));
    }

    /** Judges of a leader's ledger rely on this: until a leader is ready, its ledger may be old. */
    @Test
    void followerThatIsElectedWhileItIsAskedIsNotShownAsAReadyLeader() {
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.follow(FakeMember.B, 1);
        member.answerStatus(FakeMember.B, AdminJson.bytes(FACTS));
        member.answerStatus(FakeMember.C, AdminJson.bytes(FACTS));
        AtomicInteger calls = new AtomicInteger();
        ClusterView view = TestParts.view(
                member,
                "cluster",
                () -> FACTS,
                () -> {
                    calls.incrementAndGet();
                    member.leadUnready(2);
                    return List.of(KEY);
                },
                () -> false,
                Duration.ofSeconds(1));

        ClusterReport report = view.report().join();

        assertThat(calls).hasValue(1);
        assertThat(report.ready() && member.self().name().equals(report.leader()))
                .as("ready: %s, leader: %s", report.ready(), report.leader())
                .isFalse();
    }
}
