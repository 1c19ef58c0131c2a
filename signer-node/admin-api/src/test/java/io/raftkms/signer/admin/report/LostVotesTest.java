package io.raftkms.signer.admin.report;

import static io.raftkms.signer.admin.report.ReportSketch.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom the status blames while the validator's votes do not reach the blocks. */
class LostVotesTest {
    private static final String NODE = "tcp://127.0.0.1:27101";
    private static final KeyObservation IN_A_ROW = commits(5, 5, 1, 0);
    private static final KeyObservation SCATTERED = commits(30, 0, 20, 2);
    private static final KeyObservation PRESENT = commits(5, 0, 1, 4);

    private final ReportSketch cluster = new ReportSketch();

    LostVotesTest() {
        cluster.keys.add(ReportSketch.key(new LedgerReport.Mark(200, 0, "precommit"), 3, "enrolled", false, false));
        cluster.relays.put("val-1", ReportSketch.link(NODE, "200/0/precommit", 500L, null));
    }

    @ParameterizedTest
    @EnumSource(MissReason.class)
    void measuredCauseIsTheProblem(MissReason reason) {
        Miss miss = miss(reason, 197);
        for (KeyObservation commits : List.of(IN_A_ROW, SCATTERED)) {
            observe(commits, NodeFacts.UNKNOWN);

            assertThat(problem().code()).isEqualTo("missed_blocks");
            assertThat(problem().cause()).contains(miss.explanation());
            assertThat(json()).contains("\"missed_cause\" : \"" + reason.cause().word());
            if (reason.cause() == MissCause.RELAY || reason.cause() == MissCause.CLUSTER) {
                assertThat(problem().next()).doesNotContain("peers");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DELAYED, network",
        "SLOW_DISK, disk",
        "SLOW_KEY, device",
        "OTHERS_MISSED, nothing to repair",
        "LEFT_OUT, nothing to repair"
    })
    void adviceIsForThatCauseAndHasItsOwnGroup(MissReason reason, String advice) {
        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        miss(MissReason.ASKED_LATE, 199);
        String ofNode = problem().group();
        miss(reason, 199);

        assertThat(problem().next()).contains(advice).doesNotContain("peers");
        assertThat(problem().group()).isNotEqualTo(ofNode);
    }

    @Test
    void nodeThatFallsBehindWhileItWaitsForItsSignerIsNotBlamed() {
        cluster.relays.put("val-1", ReportSketch.link(NODE, "190/0/precommit", 30_000L, null));
        observe(IN_A_ROW, new NodeFacts(null, 190L, false, false, false, false, 1000, true));
        miss(MissReason.DID_NOT_ASK, 199);
        assertThat(problem().code()).isEqualTo("node_stuck");

        miss(MissReason.DELAYED, 199);
        assertThat(problem().code()).isEqualTo("missed_blocks");
    }

    @Test
    void earlierFaultOfTheSignerHidesNoNodeThatHangsNow() {
        cluster.relays.put("val-1", ReportSketch.link(NODE, "190/0/precommit", 30_000L, null));
        observe(commits(40, 9, 20, 0), new NodeFacts(null, 190L, false, false, false, false, 1000, true));

        miss(MissReason.SLOW_DISK, 185);
        assertThat(problem().code()).isEqualTo("node_stuck");

        miss("cluster", null, null, "catching_up");
        assertThat(problem().code()).isEqualTo("node_stuck");
    }

    @Test
    void onlyTheMissesAfterATakeoverAreAProblem() {
        observe(
                new KeyObservation(ReportSketch.ADDRESS, true, 0.1, 7, 7, 0, 7, 0, false, 0, 1, 0, 5),
                NodeFacts.UNKNOWN);
        assertThat(cluster.line().signs()).isTrue();
        assertThat(cluster.line().missedBlocks()).isEqualTo(7);

        observe(
                new KeyObservation(ReportSketch.ADDRESS, true, 0.1, 8, 8, 0, 8, 0, false, 0, 1, 0, 5),
                NodeFacts.UNKNOWN);
        assertThat(problem().code()).isEqualTo("missed_blocks");
    }

    @Test
    void countOfMissedBlocksOutlastsAFailover() {
        observe(new KeyObservation(ReportSketch.ADDRESS, true, 0.1, 2, 0, 0, 0, 0, false, 0, 0, 2), NodeFacts.UNKNOWN);
        assertThat(cluster.line().checkedBlocks()).as("from an older leader").isEqualTo(2);

        cluster.observed = List.of(cluster.observed.get(0).counting(new BlockStrip(CHAIN, 199, "?.XXX....", 0)));

        assertThat(cluster.line().missedBlocks()).isEqualTo(3);
        assertThat(cluster.line().checkedBlocks()).isEqualTo(8);
    }

    @Test
    void chainHasRecoveredOnlyWhileItsNodeAsks() {
        observe(commits(30, 0, 20, 5), NodeFacts.UNKNOWN);
        miss(MissReason.SLOW_DISK, 194);
        assertThat(cluster.line().losesVotes()).isFalse();

        cluster.relays.put("val-1", ReportSketch.link(NODE, "200/0/precommit", 30_000L, null));
        assertThat(cluster.line().losesVotes()).isTrue();
    }

    @Test
    void slowSignaturesAreListedUnlessTheMeasuredCauseExplainsThem() {
        MemberFacts.Answers late = new MemberFacts.Answers(500L, 9, 0, null, false, null);
        cluster.relays.put(
                "val-1",
                new LinkFactsBuilder(CHAIN, NODE, "admitted")
                        .sinceSeconds(900)
                        .answers(late)
                        .build());
        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        assertThat(cluster.report().overview().problems())
                .map(ProblemReport::code)
                .contains("slow_signing");

        miss(MissReason.LEFT_OUT, 199);
        assertThat(cluster.report().overview().problems())
                .map(ProblemReport::code)
                .contains("slow_signing");

        miss(MissReason.SLOW_DISK, 199);
        assertThat(problem().code()).isEqualTo("missed_blocks");
    }

    @ParameterizedTest
    @CsvSource({"relay,,", "cluster, paused,", "cluster,, member c"})
    void anotherCauseCodeOrPartHasItsOwnGroup(String cause, String code, String part) {
        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        miss("cluster", null, null, "catching_up");
        String group = problem().group();

        miss(cause, code, part, "catching_up");

        assertThat(problem().group()).isNotEqualTo(group);
    }

    @Test
    void adviceIsForTheLatestReasonThatNamesAFault() {
        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        miss(MissReason.SLOW_KEY, 199);
        String forKey = problem().next();

        miss("cluster", null, null, "no_leader", "slow_key", "catching_up", "of_a_newer_release");

        assertThat(problem().next()).isEqualTo(forKey);
    }

    @Test
    void verdictNamesADeadNodeBeforeAChainThatHasRecovered() {
        ClusterReport report =
                new SampleCluster(2).recover("chain-1").stopNode("chain-2").report();

        assertThat(report.verdict().cause())
                .isEqualTo(report.chain("chain-2").orElseThrow().cause());
    }

    @Test
    void chainsThatLoseVotesAreOrderedByTheirTimeToJail() {
        ClusterReport report = new SampleCluster(4)
                .stopNode("chain-1")
                .nearJail("chain-2", 3000)
                .nearJail("chain-3", 60)
                .report();

        assertThat(report.overview().problems())
                .map(ProblemReport::chainId)
                .containsExactly("chain-3", "chain-2", "chain-1");
        assertThat(report.overview().problems().get(0).cause())
                .endsWith(report.chain("chain-3").orElseThrow().slashing().sentence());
    }

    @ParameterizedTest
    @CsvSource({"500, 200, DOWN", "500, 100, OK", "5000, 2000, DEGRADED", "5000, 1000, OK"})
    void fewMissesAreAProblemIfTheChainsOwnWindowJailsForThem(long allowed, long missed, Verdict verdict) {
        observe(commits(8, 0, 8, 5), NodeFacts.UNKNOWN);
        stands(new JailDistance(ReportSketch.ADDRESS, "active", 200, 10_000, allowed, missed, 900L, 60_000L, null));

        assertThat(cluster.verdict()).isEqualTo(verdict);
    }

    @Test
    void countOfANodeThatMayBeStuckIsAnEstimate() {
        JailDistance jail = new JailDistance(ReportSketch.ADDRESS, "active", 200, 100, 50, 3, 248L, 60_000L, null);
        observe(PRESENT, NodeFacts.UNKNOWN);
        stands(jail);
        assertThat(cluster.line().slashing()).isEqualTo(jail);

        cluster.observed =
                List.of(new ChainObservation(CHAIN, 200L, 600_000L, true, 201L, false, null, List.of(PRESENT)));
        stands(jail);
        assertThat(cluster.line().slashing().estimated()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"jailed,, 1", "jailed, 2027-01-01T00:10:00Z, 0", "tombstoned,, 0", "inactive,, 0"})
    void onlyAValidatorWhoseJailHasEndedIsToldToUnjailNow(String standing, String until, int steps) {
        observe(
                new KeyObservation(ReportSketch.ADDRESS, false, null, 100, 0, 0, 0, 0, false, 0, 0, 0),
                NodeFacts.UNKNOWN);
        JailDistance jail = new JailDistance(ReportSketch.ADDRESS, standing, 200, 100, 50, 0, null, null, until);
        stands(jail);

        assertThat(cluster.line().chainState()).isEqualTo(ChainState.NOT_IN_VALIDATOR_SET);
        assertThat(cluster.line().headline()).endsWith(jail.sentence());
        assertThat(cluster.steps()).hasSize(steps);
    }

    @Test
    void resumedChainNeedsNoActionUntilItsNextBlocks() {
        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        resumed(3_000);
        assertThat(problem().code()).as("after the first signature").isEqualTo("resumed");

        LinkFacts refused = ReportSketch.link(NODE, "200/0/precommit", 40_000L, ReasonCode.PAUSED);
        for (LinkFacts link : List.of(refused, refused.withoutFailures())) {
            cluster.relays.put("val-1", link);
            assertThat(problem().code()).isEqualTo("resumed");
            assertThat(problem().severity()).isEqualTo(Verdict.DEGRADED);
            assertThat(problem().remedies()).isEmpty();
        }

        resumed(30_000);
        assertThat(problem().severity()).isEqualTo(Verdict.DOWN);
    }

    @Test
    void resumeHidesNoHaltNoOtherRefusalAndNoAbsentNode() {
        resumed(3_000);
        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        cluster.relays.put("val-1", ReportSketch.link(NODE, "200/0/precommit", 40_000L, ReasonCode.BEYOND_JUMP_LIMIT));
        assertThat(problem().severity()).isEqualTo(Verdict.DOWN);

        cluster.relays.put("val-1", new LinkFactsBuilder(CHAIN, NODE, "dialing").build());
        assertThat(problem().severity()).isEqualTo(Verdict.DOWN);

        cluster.relays.put(
                "val-1",
                ReportSketch.link(NODE, "201/0/prevote", 40_000L, ReasonCode.PAUSED)
                        .withoutFailures());
        cluster.observe(200, true, 0.4, false);
        assertThat(cluster.steps()).contains("RESTART_NODE");
    }

    private void resumed(long agoMs) {
        cluster.procedures.put("a", ProcedureFacts.NONE.withResumed(Map.of(CHAIN, agoMs)));
    }

    private void stands(JailDistance jail) {
        cluster.observed = List.of(cluster.observed.get(0).with(List.of(jail)));
    }

    @Test
    void olderLeaderOrAnEarlierOutageGivesNoCause() {
        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        String unmeasured = json();
        miss(MissReason.SLOW_DISK, 150);

        assertThat(json()).isEqualTo(unmeasured).contains("chain missed").doesNotContain("missed_cause", "peers");
    }

    @Test
    void causeEndsWithTheMisses() {
        observe(PRESENT, NodeFacts.UNKNOWN);
        miss(MissReason.SLOW_DISK, 196);

        assertThat(cluster.verdict()).isEqualTo(Verdict.OK);
        assertThat(json()).doesNotContain("missed_cause");
    }

    @Test
    void hungNodeIsNotTakenForOneThatUsesAnotherSigner() {
        LinkFactsBuilder silent = new LinkFactsBuilder(CHAIN, NODE, "handshake");
        cluster.relays.put("val-1", silent.build());
        observe(PRESENT, NodeFacts.UNKNOWN);
        assertThat(cluster.steps())
                .as("the validator votes without this cluster")
                .startsWith("STOP_OTHER_SIGNER");

        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        assertHangs();
        cluster.observed = List.of(new ChainObservation(CHAIN, 200L, 20_000L, null, null, false, "timed out", null));
        assertHangs();
        cluster.observed = List.of();
        cluster.relays.put(
                "val-1",
                silent.answers(new MemberFacts.Answers(20_000L, 0, 0, null, false, null))
                        .build());
        assertHangs();

        cluster.silent.add("c");
        assertThat(cluster.line().cause())
                .as("a relay's node waits for no member")
                .doesNotContain("waiting for c");
    }

    @Test
    void votesLongAfterTheLastSignaturePointAtAnotherSigner() {
        observe(PRESENT, NodeFacts.UNKNOWN);
        silenceFor(3_000);
        assertHangs();

        silenceFor(60_000);
        assertThat(cluster.steps()).containsExactly("STOP_OTHER_SIGNER", "RESTART_NODE");

        cluster.observed =
                List.of(new ChainObservation(CHAIN, 200L, 59_000L, false, null, false, null, List.of(PRESENT)));
        assertHangs();
    }

    @Test
    void nodeThatHasNeverSignedHereMayHaveItsOldSigner() {
        cluster.keys.set(0, ReportSketch.key(new LedgerReport.Mark(200, 0, "precommit"), 1, "enrolled", false, false));
        cluster.relays.put("val-1", new LinkFactsBuilder(CHAIN, NODE, "handshake").build());
        observe(IN_A_ROW, NodeFacts.UNKNOWN);
        assertThat(problem().remedies()).map(RemedyReport::action).containsExactly("stop_other_signer", "restart_node");
        assertThat(cluster.steps()).containsExactly("RESTART_NODE");
        String mayHang = problem().group();

        observe(PRESENT, NodeFacts.UNKNOWN);
        assertThat(problem().group())
                .as("a screen shows only the first advice of a group")
                .isNotEqualTo(mayHang);
    }

    private void silenceFor(long millis) {
        MemberFacts.Answers last = new MemberFacts.Answers(millis, 0, 0, null, false, null);
        cluster.relays.put(
                "val-1",
                new LinkFactsBuilder(CHAIN, NODE, "handshake").answers(last).build());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 0.4})
    void quietChainAndLateValidatorsAreNamedWithTheWayToTell(double share) {
        cluster.observe(200, true, share, false);
        assertNamesHarmlessCauses();

        cluster.observed = List.of();
        cluster.relays.put("val-1", ReportSketch.link(NODE, "200/0/precommit", 600_000L, null));
        assertNamesHarmlessCauses();
    }

    private void assertNamesHarmlessCauses() {
        assertThat(problem().severity()).isEqualTo(Verdict.DOWN);
        assertThat(problem().cause()).contains("empty blocks", "other validators", "upgrade");
        assertThat(problem().next()).contains("--rpc");
    }

    private void assertHangs() {
        assertThat(problem().cause()).contains("hung");
        assertThat(cluster.steps()).containsExactly("RESTART_NODE");
        assertThat(problem().remedies()).map(RemedyReport::action).containsExactly("restart_node");
        assertThat(problem().next()).doesNotContain("other signer");
    }

    private ProblemReport problem() {
        List<ProblemReport> all = cluster.report().overview().problems();
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    private String json() {
        return AdminJson.text(cluster.line());
    }

    private Miss miss(MissReason reason, long height) {
        Miss miss = new Miss(
                Miss.BLOCK,
                height,
                height,
                null,
                reason.cause().word(),
                List.of(reason.word()),
                null,
                "member b",
                null);
        cluster.missed = Map.of(CHAIN, miss);
        return miss;
    }

    private void miss(String cause, String code, String part, String... reasons) {
        cluster.missed = Map.of(CHAIN, new Miss(Miss.BLOCK, 195, 199, null, cause, List.of(reasons), code, part, null));
    }

    private void observe(KeyObservation key, NodeFacts nodes) {
        cluster.observed =
                List.of(new ChainObservation(CHAIN, 200L, 100L, false, null, false, null, List.of(key), null, nodes));
    }

    private static KeyObservation commits(int missed, int inARow, int gaps, int present) {
        return new KeyObservation(
                ReportSketch.ADDRESS, true, 0.1, 100, missed, missed, inARow, inARow, false, 0, gaps, present);
    }
}
