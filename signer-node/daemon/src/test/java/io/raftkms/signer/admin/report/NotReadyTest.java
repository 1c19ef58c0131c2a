package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.daemon.status.ReachWatch;
import io.raftkms.signer.marks.origin.FirstMarks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The causes in the order in which they are checked. */
class NotReadyTest {
    private static final Duration LEADERLESS = Duration.ofMillis(1500);
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyId SECOND = new KeyId("chain-1", new RecordedKey(2).publicKey());

    private final FakeMember member = new FakeMember();
    private List<MemberFacts.Key> keys = List.of(MemberFacts.Key.of(KEY, true));
    private List<KeyId> configured = List.of(KEY);
    private boolean othersHaveMoreKeys = true;

    @Test
    void readyOnAFollowerThatHearsALeader() {
        enrol(KEY);
        member.follow(FakeMember.B, 1);

        assertThat(view().notReady()).isEmpty();
    }

    @Test
    void readyOnALeaderThatAcceptsCommands() {
        enrol(KEY);
        member.lead(1);

        assertThat(view().notReady()).isEmpty();
    }

    @Test
    void helloIsWaitedFor() {
        assertThat(NotReady.line(NotReady.hello(
                        "c (no answer)",
                        "a",
                        new SampleCluster(1).lose("c").report().members())))
                .containsSubsequence("NOT READY: ", "hello from c (no answer)", "systemctl start raftkms");
    }

    /** A member that joins lists itself in its configuration; only its log says whether it was added. */
    @Test
    void newMemberIsToBeAdded() {
        MemberSettings.Member joiner = new MemberSettings.Member(FakeMember.SELF, "10.0.0.4", 26670, 26671, true);

        member.logIsEmpty();
        assertThat(NotReady.line(view(Optional.of(joiner)).notReady().orElseThrow()))
                .containsSubsequence(
                        "NOT READY: ",
                        "raftkms cluster" + " add",
                        "'a#0a0a0a0a0a0a0a0a=10.0.0.4:26670,26671' --listener -c FILE");
        assertThat(notReady().cause()).startsWith("no leader");
    }

    @Test
    void invitedMemberIsToBeAddedByItsName() {
        MemberId invited = new MemberId("d", "6a6f696e1fda2932");

        Problem why = NotReady.toBeAdded(new MemberSettings.Member(invited, "10.0.0.14", 26670, 26671));

        assertThat(why.next()).contains("cluster add d=10.0.0.14:26670,26671");
    }

    @Test
    void newMemberThatWasAddedIsLikeTheOthers() {
        MemberSettings.Member joiner = new MemberSettings.Member(FakeMember.SELF, "a", 26670, 26671, false);

        assertThat(view(Optional.of(joiner)).notReady().orElseThrow().cause()).startsWith("no leader");
    }

    @Test
    void noLeader() {
        assertThat(notReady().cause()).startsWith("no leader").contains("a:26670", "b:26670", "c:26670");
        assertThat(notReady().next()).contains("systemctl start raftkms", "raftkms start -c FILE");
    }

    @Test
    void leaderThatIsNotHeardAnyMore() {
        enrol(KEY);
        member.follow(FakeMember.B, 1);
        member.heardLeader(LEADERLESS);

        assertThat(notReady().cause()).startsWith("no leader");
        assertThat(view().leader()).isEmpty();
    }

    @Test
    void leaderThatIsNotReady() {
        member.leadUnready(1);

        assertThat(notReady().cause()).contains("leader", "is not ready yet");
        assertThat(notReady().next()).contains("try again");
    }

    @Test
    void noKeyConfigured() {
        member.lead(1);
        configured = List.of();

        assertThat(notReady().cause()).contains("no key");
        assertThat(notReady().next()).contains("raftkms chain add");
    }

    /** Checked before everything else: otherwise the advice would be to enrol the wrong key. */
    @Test
    void anotherKeyThanTheEnrolledOne() {
        enrol(SECOND);

        Problem cause = notReady();

        assertThat(NotReady.line(cause)).startsWith("NOT READY: RK-1205 ");
        assertThat(cause.next()).contains("raftkms reload").doesNotContain("state init", "state import");
    }

    @Test
    void keyNotEnrolled() {
        member.lead(1);

        // on-host.sh parses this part of the line.
        assertThat(NotReady.line(notReady())).startsWith("NOT READY: key of chain chain-1 is not enrolled:");
        assertThat(notReady().next()).endsWith("raftkms chain take-over chain-1 -c FILE");
    }

    /** To enrol it on a chain that does not exist would help nobody. */
    @Test
    void mistypedChain() {
        member.lead(1);
        enrol(KEY);
        configured = List.of(new KeyId("chian-1", KEY.publicKey()));

        assertThat(notReady().cause()).containsSubsequence("chian-1", "not enrolled", "chain-1");
        assertThat(notReady().next())
                .containsSubsequence("chian-1", "raftkms.toml", "raftkms reload -c FILE")
                .endsWith("raftkms chain take-over chian-1 -c FILE");
    }

    @Test
    void keyThatTheHomeTakesOverFromAnotherClusterNamesThatCommand() {
        member.lead(1);
        ClusterView view = view(
                Optional.empty(), key -> Advice.of(Remedy.run("state recover").with("recovery.json")));

        Problem why = view.notReady().orElseThrow();
        assertThat(why.cause()).contains("chain-1", "is not enrolled");
        assertThat(why.next()).isEqualTo("raftkms state recover recovery.json -c FILE");
    }

    @Test
    void oneOfTwoKeysNotEnrolled() {
        member.lead(1);
        enrol(KEY);
        configured = List.of(KEY, SECOND);

        assertThat(notReady().cause()).contains("chain-1", "is not enrolled");
    }

    @Test
    void keyThatDoesNotSignOnTheLeader() {
        member.lead(1);
        enrol(KEY);
        keys = List.of(MemberFacts.Key.of(KEY, false));

        assertThat(notReady().cause()).contains("chain-1", "does not sign", "leader");
        assertThat(notReady().next()).contains("log");
    }

    @Test
    void keyThatSignsOnTheLeaderNeedNotSignHere() {
        member.follow(FakeMember.B, 1);
        enrol(KEY);
        keys = List.of(MemberFacts.Key.of(KEY, false));
        assertThat(view().notReady()).isEmpty();

        othersHaveMoreKeys = false;
        assertThat(view().notReady()).as("the leader cannot sign either").isPresent();
    }

    @Test
    void keyOfTheSameChainThatIsNotConfiguredForSigningDoesNotMatter() {
        member.lead(1);
        enrol(KEY);
        keys = List.of(MemberFacts.Key.of(KEY, true), MemberFacts.Key.of(SECOND, false));

        assertThat(view().notReady()).isEmpty();
    }

    /** The member leads without the key, since no member has it. */
    @Test
    void keyThatNoMemberHasDoesNotMatterUnlessAnotherLiesInItsPlace() {
        member.lead(1);
        enrol(KEY);
        enrol(new KeyId("old-1", new RecordedKey(1).publicKey()));
        assertThat(notReady().cause()).startsWith("RK-1011 ");
        othersHaveMoreKeys = false;
        assertThat(view().notReady()).isEmpty();

        configured = List.of(SECOND);

        assertThat(notReady().cause()).startsWith("RK-1205 ");
    }

    @Test
    void keyThatIsNotEnrolledLeavesTheClusterHealthy() {
        member.lead(1);

        assertThat(view().recent().health().healthy()).isTrue();
    }

    /** The chain was enrolled on another member a moment before this member got its table. */
    @Test
    void lackingKeyIsAFaultOfTheMemberOnceItHasSigned() {
        KeyId prepared = new KeyId("new-1", new RecordedKey(2).publicKey());
        member.lead(1);
        enrol(KEY);
        enrol(prepared);
        assertThat(view().recent().health().healthy()).isTrue();

        member.commit(new Command.Raise(prepared, new Enrolment.Floor(HeightRoundStep.endOf(9), Optional.empty())));

        assertThat(view().recent().health().cause()).startsWith("RK-1011 ");
    }

    private Problem notReady() {
        return view().notReady().orElseThrow();
    }

    private void enrol(KeyId key) {
        member.commit(new Command.Enrol(key, new Enrolment.NewChain(1)));
    }

    private ClusterView view() {
        return view(Optional.empty());
    }

    private ClusterView view(Optional<MemberSettings.Member> joiner) {
        return view(joiner, FirstMarks.ANY::advice);
    }

    private ClusterView view(Optional<MemberSettings.Member> joiner, Function<KeyId, Advice> enrolling) {
        return new ClusterView(
                member,
                "cluster",
                () -> new MemberFactsBuilder("1").keys(keys).build(),
                () -> configured,
                () -> othersHaveMoreKeys,
                LEADERLESS,
                joiner,
                List.of(),
                enrolling,
                new ReachWatch(port -> new CompletableFuture<>(), System::nanoTime));
    }
}
