package io.raftkms.signer.admin.report;

import static io.raftkms.signer.admin.report.ReportSketch.key;
import static io.raftkms.signer.admin.report.ReportSketch.link;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.HeightLookup;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the status says about a chain that gets no new block, or that is far below the mark. */
class HaltAdviceTest {
    private static final String LOCAL = "tcp://127.0.0.1:27101";
    private static final String VOTE = "10/0/prevote";

    private final ReportSketch cluster = new ReportSketch();

    HaltAdviceTest() {
        cluster.keys.add(key(new LedgerReport.Mark(10, 0, "prevote"), 3, "enrolled", false, false));
        cluster.observe(9, true, 0.4, false);
    }

    @Test
    void relayWhoseNodeGotTheVoteIsNamedWhicheverNodeIsRead() {
        cluster.relays.put("val-1", link(LOCAL, VOTE, 16_000L, null));
        cluster.relays.put("val-2", link(LOCAL, VOTE, 20_000L, ReasonCode.CONFLICT));

        for (boolean readsTheOtherNode : List.of(false, true)) {
            cluster.observe(9, true, 0.4, readsTheOtherNode);
            assertNames(ChainState.HALTED, "relay val-1", "val-2");
            assertThat(cluster.steps()).isEmpty();
        }
    }

    @Test
    void refusalOfARestartedStandbyDoesNotHideTheNode() {
        cluster.relays.put("val-1", link(LOCAL, VOTE, 600_000L, null));
        cluster.relays.put("val-2", link(LOCAL, VOTE, null, ReasonCode.CONFLICT));

        assertNames(ChainState.HALTED, "relay val-1", "val-2");
    }

    @Test
    void stoppedNodeWhoseRelayHasForgottenTheVoteIsToBeStarted() {
        cluster.relays.put(
                "val-1",
                new LinkFactsBuilder(ReportSketch.CHAIN, LOCAL, "dialing")
                        .sinceSeconds(5)
                        .build());
        cluster.relays.put("val-2", link(LOCAL, VOTE, 20_000L, ReasonCode.CONFLICT));

        assertNames(ChainState.HALTED, "relay val-1", "val-2");
        assertThat(cluster.steps()).containsExactly("START_NODE");
    }

    @Test
    void directNodeIsNamedByItsAddressAlsoWithoutRpc() {
        cluster.links.add(link("tcp://10.0.0.5:26658", VOTE, 600_000L, null));
        cluster.links.add(link("tcp://10.0.0.6:26658", VOTE, 610_000L, ReasonCode.CONFLICT));
        assertNames(ChainState.HALTED, "10.0.0.5:26658", "10.0.0.6");

        cluster.observed = List.of();
        assertNames(ChainState.REFUSED, "10.0.0.5:26658", "10.0.0.6");
    }

    @Test
    void noNodeIsNamedOnceTheChainMakesBlocks() {
        cluster.relays.put("val-1", link(LOCAL, VOTE, 16_000L, null));
        cluster.relays.put("val-2", link(LOCAL, VOTE, 20_000L, ReasonCode.CONFLICT));
        cluster.observe(10, false, 0.4, false);

        assertThat(cluster.verdict()).isEqualTo(Verdict.OK);
    }

    @Test
    void enrollmentAfterARefusalLeadsToTheStatementBeforeTheRestart() {
        cluster.observed = List.of();
        cluster.links.add(new LinkFacts(
                ReportSketch.CHAIN, LOCAL, "admitted", 60, 1, VOTE, null, null, null, LinkReasons.NONE, 20_000L));
        cluster.keys.set(
                0,
                new KeyReportBuilder(ReportSketch.CHAIN, "ed25519", ReportSketch.KEY, ReportSketch.ADDRESS)
                        .mark(new LedgerReport.Mark(9, 0, "precommit"))
                        .state("enrolled")
                        .unconfirmed(true)
                        .build());

        assertThat(cluster.line().remedies()).extracting(RemedyReport::action).containsExactly("run", "restart_node");
        assertThat(cluster.line().remedies().get(0).arguments()).endsWith("--height", "HEIGHT", "--chain-waits");
        assertThat(cluster.line().next()).contains(HeightLookup.ofBlockBefore(10));
    }

    @Test
    void nodeThatHasMissedAKeySwitchIsToBeRestarted() {
        cluster.links.add(link(LOCAL, "9/0/precommit", 16_000L, null));
        LedgerReport.Mark mark = new LedgerReport.Mark(9, 0, "precommit");
        cluster.keys.set(0, key(mark, 3, "enrolled", false, false));
        assertThat(cluster.steps()).isEmpty();

        cluster.keys.set(0, key(mark, 0, "enrolled", false, false));
        assertThat(cluster.steps()).containsExactly("RESTART_NODE");
    }

    @Test
    void markFarAboveTheChainIsReportedBeforeAnyNodeAsks() {
        cluster.observe(900, false, 0.1, false);

        for (boolean unconfirmed : List.of(true, false)) {
            cluster.keys.set(
                    0,
                    key(
                            new LedgerReport.Mark(9000, Integer.MAX_VALUE, "precommit"),
                            0,
                            "enrolled",
                            unconfirmed,
                            false));
            assertThat(cluster.verdict()).isEqualTo(Verdict.DOWN);
            assertThat(cluster.line().cause()).contains("9000", "block 900");
            assertThat(cluster.line().remedies())
                    .extracting(step -> String.join(" ", step.command()))
                    .containsExactly("pause", "state lower", "resume");
        }
    }

    @Test
    void rolledBackChainIsAwaitedAtItsMeasuredPace() {
        cluster.keys.set(0, key(new LedgerReport.Mark(69, 0, "precommit"), 3, "enrolled", false, false));
        cluster.links.add(link(LOCAL, VOTE, 60_000L, ReasonCode.HEIGHT_REGRESSION));
        observe(false, new NodeFacts(null, null, false, false, false, false, 6000, true), true);

        assertThat(cluster.line().next())
                .startsWith(new WaitForMark(9, 69, Optional.of(Duration.ofSeconds(6))).advice())
                .contains("10 to 69", "slashed");
        assertThat(cluster.steps()).isEmpty();
    }

    @Test
    void markFarAboveTheChainDoesNotHideAJailing() {
        cluster.keys.set(0, key(new LedgerReport.Mark(9000, 0, "precommit"), 3, "enrolled", false, false));
        observe(false, NodeFacts.UNKNOWN, false);

        assertThat(cluster.line().chainState()).isEqualTo(ChainState.NOT_IN_VALIDATOR_SET);
        assertThat(cluster.line().cause()).contains("9000");
        assertThat(cluster.steps()).containsExactly("UNJAIL");
    }

    @Test
    void nodeThatSyncsAgainIsNoReasonToLowerTheMark() {
        cluster.keys.set(0, key(new LedgerReport.Mark(9000, 0, "precommit"), 3, "enrolled", false, false));
        cluster.links.add(link(LOCAL, VOTE, 60_000L, ReasonCode.HEIGHT_REGRESSION));
        failRpc(20L, 1000);

        assertThat(cluster.line().code()).isEqualTo("node_syncing");
        assertThat(cluster.line().remedies()).isEmpty();
    }

    @Test
    void syncingNodeMayWaitForAHaltedChainUnlessRpcShowsTheChainAhead() {
        cluster.links.add(link(LOCAL, VOTE, 60_000L, null));

        failRpc(9L, 1000);
        assertThat(cluster.line().code()).isEqualTo("node_syncing");
        assertThat(cluster.line().cause()).doesNotContain("catching up");
        assertThat(cluster.line().next()).contains("halted");

        observe(false, new NodeFacts(2L, null, false, false, false, false, 1000, true), true);
        assertThat(cluster.line().code()).isEqualTo("node_syncing");
        assertThat(cluster.line().next()).doesNotContain("halted");
    }

    @Test
    void pauseDoesNotHideThatRpcReportsAnotherChainId() {
        cluster.keys.set(0, key(new LedgerReport.Mark(9, 0, "precommit"), 3, "paused", false, false));
        OtherChain other = new OtherChain("chain-2", "127.0.0.1:26657", true);
        cluster.observed = List.of(new ChainObservation(
                ReportSketch.CHAIN, 9L, 100L, null, null, false, "other id", List.of(), other, NodeFacts.UNKNOWN));

        assertThat(cluster.line().cause()).startsWith(other.seen(ReportSketch.CHAIN));
        assertMismatchComesFirst();
    }

    @Test
    void pauseDoesNotHideThatTheNodeAsksForAnotherChainId() {
        cluster.keys.set(0, key(new LedgerReport.Mark(9, 0, "precommit"), 3, "paused", false, false));
        UnsignedRequests refusal = new UnsignedRequests(
                ReasonCode.WRONG_CHAIN.word(), "not on chain-2", "vote", true, 1, 1000, null, null, false, "chain-2");
        cluster.links.add(new LinkFactsBuilder(ReportSketch.CHAIN, LOCAL, "dialing")
                .reasons(new LinkReasons(null, refusal, null, null, null))
                .build());

        assertThat(cluster.line().cause()).containsSubsequence("chain-2", "paused");
        assertMismatchComesFirst();
    }

    private void assertMismatchComesFirst() {
        assertThat(cluster.line().chainState()).isEqualTo(ChainState.PAUSED);
        assertThat(cluster.line().remedies())
                .extracting(step -> String.join(" ", step.command()))
                .containsSubsequence("chain rename", "chain set", "resume");
        assertThat(cluster.steps()).isEmpty();
    }

    @Test
    void stoppedNodeWithTheVoteOfASmallValidatorIsToBeStarted() {
        cluster.relays.put(
                "val-1",
                new LinkFactsBuilder(ReportSketch.CHAIN, LOCAL, "dialing")
                        .sinceSeconds(5)
                        .build());
        cluster.relays.put("val-2", link(LOCAL, VOTE, 20_000L, ReasonCode.CONFLICT));
        observe(true, NodeFacts.UNKNOWN, true);

        assertNames(ChainState.WAITING_FOR_NODE, "relay val-1", "val-2");
        assertThat(cluster.steps()).containsExactly("START_NODE");
    }

    @Test
    void olderLeaderCannotRuleOutThatTheVoteIsNeeded() {
        cluster.relays.put("val-1", link(LOCAL, VOTE, 16_000L, null));
        cluster.observe(9, true, 0.1, false);

        assertNames(ChainState.WAITING_FOR_NODE, "relay val-1", "val-2");
    }

    @Test
    void failingRoundsMayBeTheFaultOfASmallValidator() {
        cluster.links.add(link(LOCAL, VOTE, 1000L, null));
        observe(true, new NodeFacts(null, null, false, true, true, false, 1000, true), true);

        assertThat(cluster.line().code()).isEqualTo("halted");
        assertThat(cluster.verdict()).isEqualTo(Verdict.DOWN);
    }

    @Test
    void unreadNodeIsToBeCheckedBeforeAnUnjailing() {
        cluster.links.add(link(LOCAL, VOTE, 600_000L, null));
        observe(false, NodeFacts.UNKNOWN, false);

        assertThat(cluster.line().waits()).isTrue();
        assertThat(cluster.line().next()).contains("unjail", "in sync");
    }

    @Test
    void keyOutsideTheSetDoesNotHideTheLostVotesOfAnotherKey() {
        String other = new RecordedKey(2).publicKey().hex();
        String entry = AdminJson.text(cluster.keys.get(0))
                .replace(ReportSketch.KEY, other)
                .replace(ReportSketch.ADDRESS, "BB");
        cluster.keys.add(AdminJson.read(entry.getBytes(StandardCharsets.UTF_8), KeyReport.class));
        cluster.held.add(new MemberFacts.Key(ReportSketch.CHAIN, other, true));
        cluster.links.add(link(LOCAL, VOTE, 600_000L, null));

        for (boolean otherInSet : List.of(true, false)) {
            List<ChainObservation.KeyObservation> keys =
                    List.of(seen(ReportSketch.ADDRESS, false), seen("BB", otherInSet));
            cluster.observed =
                    List.of(new ChainObservation(ReportSketch.CHAIN, 600L, 100L, false, null, false, null, keys));

            assertThat(cluster.line().chainState()).isEqualTo(ChainState.NOT_IN_VALIDATOR_SET);
            assertThat(cluster.line().waits()).isEqualTo(!otherInSet);
            assertThat(cluster.report().overview().problems().getFirst().concern())
                    .isEqualTo(otherInSet ? "not_signing" : "left_set");
        }
    }

    @Test
    void ageOfASignatureCountsInBlocksWhileRpcFails() {
        cluster.links.add(link(LOCAL, VOTE, 25_000L, null));

        failRpc(null, 6000);
        assertThat(cluster.line().signs()).as("after 4 blocks").isTrue();
        failRpc(null, 1000);
        assertThat(cluster.line().signs()).as("after 25 blocks").isFalse();
    }

    @Test
    void nodeThatSyncsAfterARestartDoesNotSignAndIsNoFailureOfRpc() {
        cluster.links.add(new LinkFactsBuilder(ReportSketch.CHAIN, LOCAL, "admitted")
                .sinceSeconds(2)
                .lastAsked(VOTE)
                .answers(new MemberFacts.Answers(8000L, 0, 0, null, false, null))
                .build());
        failRpc(9L, 1000);
        report(ProblemKind.RPC_FAILING);

        assertThat(cluster.line().signs()).isFalse();
        assertThat(cluster.line().rpcTrouble()).isNull();
        assertThat(cluster.report().overview().problems())
                .extracting(ProblemReport::code)
                .containsExactly("node_syncing");
    }

    @Test
    void warningAgainstWipingANodeIsInAGroupOfItsOwn() {
        cluster.relays.put("val-1", link(LOCAL, VOTE, 16_000L, null));
        cluster.observe(9, true, 0.1, false);
        ProblemReport needed = cluster.report().overview().problems().get(0);
        observe(true, NodeFacts.UNKNOWN, true);
        ProblemReport free = cluster.report().overview().problems().get(0);

        assertThat(needed.next()).contains("not be wiped");
        assertThat(free.next()).doesNotContain("not be wiped");
        assertThat(free.code()).isEqualTo(needed.code());
        assertThat(free.group()).isNotEqualTo(needed.group());
    }

    @Test
    void absentNodeHidesNoWarningAboutTheMarkWhileRpcWorks() {
        cluster.observe(10, false, 0.1, false);
        report(ProblemKind.BLOCKS_NOT_SEARCHED, ProblemKind.CONFIRMATION_BLOCKED, MessageCode.COPIED_KEY);

        List<ProblemReport> problems = cluster.report().overview().problems();
        assertThat(problems)
                .extracting(ProblemReport::code)
                .containsExactly("RK-2515", "node_absent", "blocks_not_searched", "confirmation_blocked");
        assertThat(problems.get(0).cause()).startsWith("ALARM: RK-2515");
    }

    @Test
    void nilVotesShowInTheLineAndTheHeadline() {
        cluster.links.add(link(LOCAL, VOTE, 1000L, null));
        cluster.observe(10, false, 0.1, false);
        report(ProblemKind.NIL_VOTES);

        assertThat(cluster.line().code()).isEqualTo("nil_votes");
        assertThat(List.of(
                        cluster.line().label(),
                        cluster.line().sentence(),
                        cluster.report().overview().headline()))
                .allMatch(text -> text.contains(" nil"));
    }

    private void report(ProblemCode... codes) {
        cluster.problems = Stream.of(codes)
                .map(code -> ProblemReport.of(code.seen("seen").ofChain(ReportSketch.CHAIN)))
                .toList();
    }

    private void failRpc(Long syncingAt, long blockMillis) {
        NodeFacts nodes = new NodeFacts(syncingAt, null, false, false, false, false, blockMillis, syncingAt != null);
        cluster.observed = List.of(new ChainObservation(
                ReportSketch.CHAIN, 9L, 100L, null, null, false, "no block", List.of(), null, nodes));
    }

    private static ChainObservation.KeyObservation seen(String address, boolean inSet) {
        return new ChainObservation.KeyObservation(address, inSet, inSet ? 0.1 : 0, 0, 0, 0, 0, 0, false, 0, 0, 0);
    }

    private void observe(boolean halted, NodeFacts nodes, boolean inSet) {
        cluster.observed = List.of(new ChainObservation(
                ReportSketch.CHAIN,
                9L,
                100L,
                halted,
                halted ? 10L : null,
                nodes.roundsFail(),
                null,
                List.of(seen(ReportSketch.ADDRESS, inSet)),
                null,
                nodes));
    }

    private void assertNames(ChainState state, String holder, String other) {
        ChainStatus line = cluster.line();
        assertThat(line.chainState()).isEqualTo(state);
        assertThat(List.of(line.cause(), line.next()))
                .allSatisfy(text -> assertThat(text).contains(holder).doesNotContain(other));
        assertThat(line.next()).contains("cut off from the other validators", "not be wiped");
    }
}
