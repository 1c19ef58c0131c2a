package io.raftkms.signer.admin.report;

import static io.raftkms.consensus.message.Verdict.DEGRADED;
import static io.raftkms.consensus.message.Verdict.DOWN;
import static io.raftkms.consensus.message.Verdict.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class OverviewTest {
    private static final String CHAIN = "chain-1";

    /** Something that happens to a healthy cluster, and the verdict that must follow. */
    record Event(String name, Verdict verdict, UnaryOperator<SampleCluster> change) {
        @Override
        public String toString() {
            return name;
        }
    }

    static List<Event> events() {
        return List.of(
                new Event("nothing", OK, cluster -> cluster),
                new Event("a chain has moved out", OK, cluster -> cluster.seal(CHAIN)),
                new Event("a pause is scheduled", OK, cluster -> cluster.pauseLater(CHAIN)),
                new Event("a member is destroyed", DEGRADED, cluster -> cluster.lose("c")),
                new Event("a member's Raft hangs", DEGRADED, SampleCluster::hang),
                new Event("a member is drained", DEGRADED, SampleCluster::drain),
                new Event("a follower lacks a key", DEGRADED, cluster -> cluster.lackKey("b", CHAIN)),
                new Event("the asked member is cut off", DEGRADED, SampleCluster::cutOff),
                new Event("an unknown warning", DEGRADED, cluster -> cluster.warn("something new")),
                new Event(
                        "an unknown line on commits",
                        DEGRADED,
                        cluster -> cluster.findInCommits(
                                ProblemKind.UNKNOWN.seen("something new", "follow this message"))),
                new Event("an operator pauses", DEGRADED, cluster -> cluster.pause(CHAIN)),
                new Event(
                        "a pause, seen while cut off",
                        DEGRADED,
                        cluster -> cluster.pause(CHAIN).cutOff()),
                new Event(
                        "max_height is reached",
                        DEGRADED,
                        cluster ->
                                cluster.refuse(CHAIN, ReasonCode.ABOVE_MAX_HEIGHT, "height 8 is above max_height 7")),
                new Event("a second signer pauses", DOWN, cluster -> cluster.pauseForSecondSigner(CHAIN)),
                new Event("a node stops", DOWN, cluster -> cluster.stopNode(CHAIN)),
                new Event(
                        "a node stops, seen while cut off",
                        DOWN,
                        cluster -> cluster.stopNode(CHAIN).cutOff()),
                new Event(
                        "votes are refused",
                        DOWN,
                        cluster -> cluster.refuse(
                                CHAIN,
                                ReasonCode.HEIGHT_REGRESSION,
                                "height regression: asked 6/0/prevote, last height 7")),
                new Event("the leader lacks a key", DOWN, cluster -> cluster.lackKey("a", CHAIN)),
                new Event("a key is not enrolled", DOWN, cluster -> cluster.forgetEnrolment(CHAIN)),
                new Event("the majority is lost", DOWN, SampleCluster::loseLeader));
    }

    @ParameterizedTest
    @MethodSource("events")
    void verdictIsTheSameForOneChainAndForty(Event event) {
        for (int chains : List.of(1, 40)) {
            Overview overview =
                    event.change().apply(new SampleCluster(chains)).report().overview();

            assertThat(overview.severity()).as("%s", overview).isEqualTo(event.verdict());
            assertThat(overview.headline()).startsWith(event.verdict() + ": ");
            assertThat(overview.problems().isEmpty()).isEqualTo(event.verdict() == OK);
            assertThat(overview.problems()).allMatch(problem -> !problem.next().isBlank());
        }
    }

    @ParameterizedTest
    @MethodSource("events")
    void nothingHidesADestroyedMemberOrAChainThatShouldSign(Event event) {
        SampleCluster destroyed = event.change().apply(new SampleCluster(2)).lose("c");
        SampleCluster stopped = event.change().apply(new SampleCluster(2)).stopNode("chain-2");

        assertThat(destroyed.report().overview().severity()).isNotEqualTo(OK);
        assertThat(stopped.report().overview().severity()).isEqualTo(DOWN);
    }

    /** A state that is added later is DOWN, unless someone decides otherwise here. */
    @ParameterizedTest
    @EnumSource(
            value = ChainState.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"SIGNING", "PREPARED", "MOVED_OUT", "PAUSED", "NOT_CONFIGURED"})
    void everyOtherStateIsDown(ChainState state) {
        assertThat(severityOf(state)).contains(DOWN);
    }

    @Test
    void preparedChainIsNoProblemAndOneWithoutConfigurationIsNoOutage() {
        assertThat(severityOf(ChainState.PREPARED)).isEmpty();
        assertThat(severityOf(ChainState.NOT_CONFIGURED)).contains(DEGRADED);
    }

    private static Optional<Verdict> severityOf(ChainState state) {
        ChainEvidence chain =
                new SampleCluster(1).report().assessment().evidence().getFirst();
        return Concerns.ofChain(chain, Optional.of(ChainTrouble.blocking(state, "a cause")), false)
                .map(Concern::severity);
    }

    @Test
    void clusterWithoutAChainIsJudgedByItsMembers() {
        assertThat(new SampleCluster(0).report().overview().severity()).isEqualTo(OK);
        assertThat(new SampleCluster(0).loseLeader().report().overview().severity())
                .isEqualTo(DOWN);
    }

    @Test
    void worstProblemComesFirstAndEachHasItsRemedy() {
        Overview overview = new SampleCluster(3)
                .lose("c")
                .pause(CHAIN)
                .lackKey("a", "chain-2")
                .report()
                .overview();

        assertThat(overview.problems().get(0).chainId()).isEqualTo("chain-2");
        assertThat(overview.problems()).allMatch(problem -> !problem.remedies().isEmpty());
        assertThat(overview.problems())
                .flatExtracting(ProblemReport::remedies)
                .extracting(RemedyReport::action, RemedyReport::name)
                .contains(tuple("start_member", "c"));
    }

    @Test
    void lostMajorityIsOneProblemForAllChains() {
        assertThat(new SampleCluster(40).loseLeader().report().overview().problems())
                .hasSize(1);
    }

    @Test
    void reportWithItsOverviewCanBeReadAgain() {
        ClusterReport report = new SampleCluster(2).pause(CHAIN).report();

        assertThat(AdminJson.text(report)).contains("\"overview\"");
        assertThat(AdminJson.read(AdminJson.bytes(report), ClusterReport.class).overview())
                .isEqualTo(report.overview());
    }

    @Test
    void oneMayFailWhateverTheNodesDo() {
        SampleCluster cluster = new SampleCluster(1).stopNode(CHAIN);

        assertThat(cluster.report().overview().cluster()).endsWith("1 may fail");
        assertThat(cluster.lose("c").report().overview().cluster()).endsWith("none may fail");
    }

    @Test
    void codeAndAdviceDecideTheGroupAndTheCauseDoesNot() {
        String group = group(ProblemKind.RPC_FAILING, "juno", "see ");

        assertThat(group(ProblemKind.RPC_FAILING, "osmosis", "see ")).isEqualTo(group);
        assertThat(group(ProblemKind.RPC_FAILING, "juno", "stop it, and see ")).isNotEqualTo(group);
        assertThat(group(ProblemKind.NIL_VOTES, "juno", "see ")).isNotEqualTo(group);
    }

    private static String group(ProblemKind code, String chain, String advice) {
        return ProblemReport.of(code.seen(
                                "seen on " + chain,
                                advice,
                                Remedy.run("chain show").with(chain))
                        .ofChain(chain))
                .group();
    }

    @Test
    void diskAndCertificateAreListedOnceWithTheirOwnAdvice() {
        Problem expires = MessageCode.CERTIFICATE_ENDS_SOON.seen("soon");
        Problem slow = MessageCode.DISK_SLOW.seen("slow");
        MemberFactsBuilder facts = new MemberFactsBuilder("1")
                .certificate(new MemberFacts.Certificate("1", null, null, expires.cause(), null))
                .disk(new MemberFacts.Disk(1, MemberFacts.Disk.FLOOR, slow.cause()));
        MemberFacts said = facts.problems(List.of(expires, slow)).build();
        ClusterReport.Member member = new ClusterReport.Member("a", "0a", "a:1", "leader", true, 0L, 0L, said, false);
        ClusterReport report = new ClusterReport(
                true, null, null, "c", "a", "a", 1, 1, 1, List.of(member), List.of(), null, SampleHealth.HEALTHY, null);

        List<ProblemReport> problems = report.overview().problems();

        assertThat(problems).extracting(ProblemReport::code).containsExactly("RK-1704", "RK-2904");
        assertThat(problems.get(0).remedies())
                .extracting(RemedyReport::name, RemedyReport::optional)
                .containsExactly(tuple("a", false));
        assertThat(problems.get(1).next()).isEqualTo(MessageCode.DISK_SLOW.toDo());
    }

    @Test
    void faultOfADefinedChainKeepsItsCodeAndNamesTheMember() {
        List<ProblemReport> typed = List.of(ProblemReport.of(ProblemKind.CHAIN_NOT_LOADED.seen("broken", "fix it")));

        assertThat(new DefinedChain(CHAIN, false, "broken: fix it", null, "AA", null, null, null, typed)
                        .problemsOn("b"))
                .extracting(Problem::code, Problem::cause)
                .containsExactly(tuple(ProblemKind.CHAIN_NOT_LOADED, "chain chain-1 on member b: broken"));
    }

    @Test
    void headlineCountsTheChainsWithoutRpc() {
        Overview overview = new SampleCluster(3).seal(CHAIN).report().overview();

        assertThat(overview.unwatched()).isEqualTo(2);
        assertThat(overview.headline()).endsWith("(2 not watched, 1 moved out)");
    }

    @Test
    void stoppedNodeHidesWhatTheLeaderSaysAboutRpcButNotItsAlarm() {
        SampleCluster cluster = new SampleCluster(1)
                .findInCommits(ProblemKind.RPC_FAILING
                        .seen("chain chain-1: cannot check commits: refused", "check RPC")
                        .ofChain(CHAIN));
        assertThat(cluster.report().overview().problems())
                .extracting(ProblemReport::code)
                .containsExactly("rpc_failing");
        assertThat(cluster.stopNode(CHAIN).report().assessment().commitLines()).isEmpty();

        cluster.findInCommits(MessageCode.COPIED_KEY
                .seen("chain chain-1: a foreign signature")
                .ofChain(CHAIN));
        assertThat(cluster.report().overview().problems())
                .extracting(ProblemReport::code)
                .containsExactly("RK-2515", "node_absent");
    }
}
