package io.raftkms.signer.operator.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.WelcomeOutcome;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.Welcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterSurveyTest {
    private static final Member A = member("a", 1);
    private static final Member B = member("b", 2);
    private static final Member C = member("c", 3);
    private static final Member D = member("d", 4);
    private static final Member E = member("e", 5);
    private static final Member NEW = member("new", 9);

    private final Map<SocketAddressText, WelcomeOutcome> hosts = new HashMap<>();

    @Test
    void followsOneRemainingContactToTheCurrentMembers() {
        answer(List.of(C, D, E), C, D, E);

        assertThat(survey(A, B, C).forNewMember(NEW).members()).containsExactly(C, D, E, NEW);
    }

    @Test
    void ignoresARemovedMemberThatStillAnswers() {
        hosts.put(port(B), reply(B, List.of(A, B, C), true, 150, List.of()));
        answer(List.of(C, D, E), C, D);

        assertThat(survey(A, B).forNewMember(NEW).members()).containsExactly(C, D, E, NEW);
    }

    @Test
    void believesNeitherOfTwoConfirmedMemberships() {
        answer(List.of(A), A);
        answer(List.of(B, C, D), B, C, D);

        assertRefused(survey(A, B), NEW, MessageCode.GROUP_CONFLICT);
        assertThat(survey(B).forNewMember(NEW).members()).containsExactly(B, C, D, NEW);
    }

    @Test
    void isRepeatedOnlyIfAMemberInAnElectionIsNeededForTheMajority() {
        answer(List.of(A, B, C), A);
        assertThat(survey(A).isUnsettled()).isFalse();

        answer(List.of(), B);
        assertThat(survey(A).isUnsettled()).isTrue();

        answer(List.of(A, B, C), C);
        assertThat(survey(A).isUnsettled()).isFalse();
    }

    @Test
    void needsAMajorityOfTheVoters() {
        Member listener = new Member(D.id(), D.host(), D.raftPort(), D.peerPort(), true);
        answer(List.of(A, B, C, listener), A, listener);
        hosts.put(port(B), new WelcomeOutcome.Reply(B.id(), new byte[] {'{', '}'}));
        assertRefused(survey(A), NEW, MessageCode.GROUP_NO_ANSWER);
    }

    @Test
    void takesTheAddressOfASilentMemberOnly() {
        Member reinstalled = member("new", 3);
        answer(List.of(A, B, C), A, B);

        ClusterSurvey.Found found = survey(A, C).forNewMember(reinstalled);

        assertThat(found.members()).containsExactly(A, B, reinstalled);
        assertThat(found.predecessor()).contains(C);
        answer(List.of(A, B, C), C);
        assertRefused(survey(A), reinstalled, MessageCode.GROUP_CHANGE_FAILED);
    }

    @Test
    void listsTheMembersByNameInWhateverOrderTheyAreReported() {
        answer(List.of(C, A, B), A, B, C);

        assertThat(survey(B).forNewMember(NEW).members()).containsExactly(A, B, C, NEW);
    }

    @Test
    void listsAnAddressOnceAfterAnInterruptedReplacement() {
        Member successor = member("d", 3);
        answer(List.of(A, B, C, successor), A, B, successor);

        assertThat(survey(A).forNewMember(NEW).members()).containsExactly(A, B, successor, NEW);
    }

    @Test
    void refusesANameInUseAndAUsedInvitation() {
        answer(List.of(A, B, C), A, B);
        assertRefused(survey(A), member("c", 9), MessageCode.GROUP_CHANGE_FAILED);
        assertRefused(survey(A), C, MessageCode.HELLO_BEGUN_ANEW);

        hosts.put(port(B), reply(B, List.of(A, B, C), true, 150, List.of()));
        assertRefused(survey(A), NEW, MessageCode.HELLO_BEGUN_ANEW);
    }

    @Test
    void oneMemberAloneDecidesNeitherTimingNorRevocations() {
        List<Member> all = List.of(A, B, C);
        hosts.put(port(A), reply(A, all, false, 9000, List.of("0a", "0b")));
        hosts.put(port(B), reply(B, all, false, 300, List.of("0a")));
        hosts.put(port(C), reply(C, all, false, 300, List.of()));

        ClusterSurvey.Found found = survey(A).forNewMember(NEW);

        assertThat(found.welcome().timeoutMinMs()).isEqualTo(300);
        assertThat(found.revoked()).containsExactly("0a");
    }

    @Test
    void firstMemberJoinsUnlessAMemberOfItsCaRefusesIt() {
        for (ConnectionStage stage : ConnectionStage.values()) {
            hosts.put(port(B), failed(port(B), stage));
            ClusterSurvey survey = survey(B, C);
            if (stage == ConnectionStage.CERTIFICATE_REFUSED) {
                assertFails(() -> survey.requireUnused(A.id()), MessageCode.INVITATION_UNUSABLE);
            } else {
                survey.requireUnused(A.id());
            }
        }
    }

    @Test
    void firstMemberThatTheFormedClusterDoesNotListIsRefused() {
        answer(List.of(B, C, D), B);

        assertFails(() -> survey(B).requireUnused(A.id()), MessageCode.HELLO_BEGUN_ANEW);
    }

    @Test
    void newMemberIsStoppedByTheRefusalOfACurrentMemberButNotOfAFormerOne() {
        hosts.put(port(C), failed(port(C), ConnectionStage.CERTIFICATE_REFUSED));
        assertRefused(survey(A, C), NEW, MessageCode.INVITATION_UNUSABLE);

        answer(List.of(A, B, C), A, B);
        assertRefused(survey(A, C), NEW, MessageCode.INVITATION_UNUSABLE);

        answer(List.of(A, B, D), A, B);
        assertThat(survey(A, C).forNewMember(NEW).members()).containsExactly(A, B, D, NEW);
    }

    @Test
    void warnsOfAnEarlierClusterButNotOfAMemberThatHasNotStarted() {
        WelcomeOutcome.Failed earlier = failed(port(B), ConnectionStage.OTHER_CLUSTER);
        hosts.put(port(B), earlier);

        assertThat(survey(B, C).warningsAbout(List.of(B, C)))
                .singleElement()
                .asString()
                .startsWith(earlier.diagnosis().sentence());
    }

    @Test
    void invitationIsUncheckedUntilOneMemberAnswers() {
        WelcomeOutcome.Failed silent = failed(port(B), ConnectionStage.SILENT);
        hosts.put(port(B), silent);
        hosts.put(port(C), new WelcomeOutcome.Reply(C.id(), new byte[] {'{'}));

        assertThat(survey(B, C).whyUnchecked(List.of(B, C)).orElseThrow())
                .contains(B.host(), C.host(), silent.diagnosis().seen());
        assertThat(survey().whyUnchecked(List.of())).isEmpty();

        answer(List.of(), C);
        assertThat(survey(B, C).whyUnchecked(List.of(B, C))).isEmpty();
    }

    private static WelcomeOutcome.Failed failed(SocketAddressText port, ConnectionStage stage) {
        return new WelcomeOutcome.Failed(new ConnectionDiagnosis("this host", MemberPort.peerAt(port), stage, ""));
    }

    private static void assertRefused(ClusterSurvey survey, Member self, MessageCode code) {
        assertFails(() -> survey.forNewMember(self), code);
    }

    private static void assertFails(Runnable step, MessageCode code) {
        assertThatThrownBy(step::run)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refusal -> assertThat(refusal.failures().get(0).code()).isEqualTo(code));
    }

    private ClusterSurvey survey(Member... contacts) {
        return ClusterSurvey.of(
                Stream.of(contacts).map(ClusterSurveyTest::port).toList(),
                port -> CompletableFuture.completedFuture(
                        hosts.getOrDefault(port, failed(port, ConnectionStage.REFUSED))));
    }

    private void answer(List<Member> membership, Member... answering) {
        for (Member member : answering) {
            hosts.put(port(member), reply(member, membership, false, 150, List.of()));
        }
    }

    private static WelcomeOutcome reply(
            Member by, List<Member> membership, boolean used, int timeout, List<String> revoked) {
        return new WelcomeOutcome.Reply(
                by.id(),
                AdminJson.bytes(new Welcome(
                        membership.stream().map(Welcome.Member::of).toList(),
                        used,
                        timeout,
                        2 * timeout,
                        "all",
                        "127.0.0.1:26680",
                        revoked,
                        null,
                        List.of())));
    }

    private static SocketAddressText port(Member member) {
        return new SocketAddressText(member.host(), member.peerPort());
    }

    private static Member member(String name, int host) {
        return new Member(new MemberId(name, "000000000000000" + host), "host-" + host, 26_670, 26_671);
    }
}
