package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.report.ReachFacts.Trouble;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Member a is asked. The others of {@link SampleCluster} report no connections, as those of older releases. */
class ConnectionsTest {
    private static final long LONG = 60_000;
    private static final String HOST = "10.0.0.13";

    private final SampleCluster cluster = new SampleCluster(1);

    private static ProbedPort peer(ConnectionStage stage) {
        return new ProbedPort(HOST, 26671, false, stage.name(), "");
    }

    private static ProbedPort raft(ConnectionStage stage) {
        return new ProbedPort(HOST, 26670, true, stage.name(), "");
    }

    /** A member that cannot reach c, and has last heard from it so long ago. */
    private static ReachFacts failing(long heardMs, ProbedPort... ports) {
        return new ReachFacts(
                LONG,
                LONG,
                Map.of("c", heardMs),
                List.of(new Trouble("c", 20_000, 1000, true, List.of(ports))),
                List.of());
    }

    private static ReachFacts fine(long openMs, Long raftOpenMs) {
        return new ReachFacts(openMs, raftOpenMs, Map.of("c", 500L), List.of(), List.of());
    }

    private List<ProblemReport> problems() {
        return AdminJson.read(AdminJson.bytes(cluster.report()), ClusterReport.class)
                .overview()
                .problems();
    }

    private static void assertNoStart(ProblemReport problem) {
        assertThat(problem.remedies()).noneMatch(step -> step.action().equals("start_member"));
        assertThat(problem.next()).doesNotContainPattern("\\b(re)?start\\b").doesNotContain("recover.md");
    }

    @ParameterizedTest
    @EnumSource(value = ConnectionStage.class, mode = EnumSource.Mode.EXCLUDE, names = "CONNECTED")
    void memberThatAnswersIsNeverToBeStarted(ConnectionStage stage) {
        cluster.reach("b", failing(LONG, peer(stage), raft(stage))).reach("c", fine(LONG, LONG));

        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.cause()).startsWith("b cannot ").contains(HOST + ":26671", "26670");
            assertNoStart(problem);
        });
        assertNoStart(NotReady.hello("b", "a", cluster.report().members()));
        assertNoStart(NotReady.noLeader("b", cluster.report().members(), true));
    }

    private static void assertNoStart(Problem why) {
        assertNoStart(ProblemReport.of(why));
    }

    @Test
    void raftAddressThatLeadsToAnotherMemberLeavesNoMemberToSpare() {
        ProbedPort wrong = new ProbedPort("10.0.0.13", 26670, true, "other_member", "a");
        cluster.reach(
                "b",
                new ReachFacts(
                        LONG, LONG, Map.of(), List.of(new Trouble("c", 9000, 100, true, List.of(wrong))), List.of()));

        assertThat(cluster.report().tolerance().mayFail()).isZero();
    }

    @Test
    void memberThatOnlyCallsRuns() {
        cluster.lose("c").hang().reach("a", failing(900, peer(ConnectionStage.REFUSED), raft(ConnectionStage.REFUSED)));

        assertThat(problems()).singleElement().satisfies(ConnectionsTest::assertNoStart);
    }

    @Test
    void memberThatAnswersOnlyAnotherMemberRuns() {
        cluster.lose("c").hang().reach("a", failing(LONG, peer(ConnectionStage.REFUSED)));
        cluster.reach("b", fine(LONG, LONG));

        assertThat(problems()).singleElement().satisfies(ConnectionsTest::assertNoStart);
    }

    @Test
    void memberWhoseRaftPortWorksRuns() {
        cluster.lose("c").hang();
        cluster.reach("a", failing(LONG, peer(ConnectionStage.REFUSED), raft(ConnectionStage.CONNECTED)));

        assertThat(problems()).singleElement().satisfies(problem -> {
            assertNoStart(problem);
            assertThat(problem.next()).contains("26671").doesNotContain("26670");
        });
    }

    @Test
    void stoppedMemberIsToBeStarted() {
        ReachFacts refused = failing(21_000, peer(ConnectionStage.REFUSED), raft(ConnectionStage.REFUSED));
        cluster.lose("c").hang().reach("a", refused).reach("b", refused);

        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.cause()).contains("a and b cannot reach");
            assertThat(problem.remedies())
                    .extracting(step -> step.action() + " " + step.name())
                    .containsExactly("start_member c", "run c");
        });
    }

    @Test
    void probeFromBeforeARestartIsForgotten() {
        cluster.reach("b", failing(LONG, peer(ConnectionStage.REFUSED), raft(ConnectionStage.NO_ROUTE)));

        assertThat(cluster.reach("c", fine(2000, 1000L)).report().overview().problems())
                .isEmpty();
    }

    @Test
    void raftPortIsClosedUntilTheHelloIsAnswered() {
        cluster.reach("b", failing(500, raft(ConnectionStage.REFUSED)));
        assertThat(problems()).as("an older release").isEmpty();

        cluster.reach("c", fine(LONG, null));
        assertThat(problems()).isEmpty();

        cluster.reach("b", failing(500, raft(ConnectionStage.SILENT)));
        assertThat(problems()).hasSize(1);
    }

    @Test
    void singleFailureAndOneThatTheAnswerDisprovesAreNoProblem() {
        Trouble once = new Trouble("c", 1000, 1000, false, List.of(peer(ConnectionStage.NOT_READY)));
        cluster.reach("b", new ReachFacts(LONG, LONG, Map.of(), List.of(once), List.of()));
        cluster.reach("a", failing(LONG, peer(ConnectionStage.SILENT))).reach("c", fine(LONG, LONG));

        assertThat(problems()).isEmpty();
    }

    @Test
    void linkThatHasNeverWorkedIsNotOk() {
        cluster.reach("b", new ReachFacts(LONG, LONG, Map.of(), List.of(), List.of("c")));

        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.severity()).isEqualTo(Verdict.DEGRADED);
            assertThat(problem.cause()).contains("c:26670");
            assertNoStart(problem);
        });
        assertThat(cluster.report().assessment().awaitsFirstProbes()).isTrue();

        cluster.drain();
        assertThat(problems()).extracting(ProblemReport::member).containsExactly("c");
        assertThat(cluster.report().assessment().awaitsFirstProbes()).isFalse();
    }

    @Test
    void memberThatIsCutOffFromTheLeaderBeginsWithWhatItSaw() {
        ProbedPort silent = new ProbedPort("10.0.0.12", 26671, false, "silent", "");
        LongFunction<ReachFacts> silentFor = ms -> new ReachFacts(
                LONG, LONG, Map.of(), List.of(new Trouble("b", ms, 100, true, List.of(silent))), List.of());
        String seen = silent.diagnosis("a", Optional.of("b")).orElseThrow().sentence();
        cluster.cutOff().lose("b").reach("a", silentFor.apply(500));
        assertThat(problems().get(0).cause())
                .as("b may just have stopped")
                .startsWith("no leader")
                .contains(seen);

        cluster.reach("a", silentFor.apply(20_000));

        assertThat(problems().get(0).cause()).startsWith(seen);
        assertNoStart(problems().get(0));
    }

    @Test
    void nodeThatIsNotConnectedIsAdvisedItsAddress() {
        cluster.stopNode("chain-1");

        assertThat(problems().get(0).next()).contains("tcp://10.0.0.5:26658");
    }

    @Test
    void memberWithoutALeaderDoesNotClaimThatThereIsNoChain() {
        assertThat(new SampleCluster(0).report().overview().headline()).contains("no chain");
        assertThat(new SampleCluster(0).loseLeader().report().overview().headline())
                .doesNotContain("no chain");
    }

    @Test
    void adviceForSeveralMembersIsInThePlural() {
        List<ConnectionDiagnosis> seen = Stream.of("b", "c")
                .flatMap(name -> peer(ConnectionStage.SILENT).diagnosis("a", Optional.of(name)).stream())
                .toList();

        assertThat(new Diagnoses(seen, port -> true).advice().sentence()).contains("addresses of b and c are");
    }

    @Test
    void relayThatReachesOnlySomeMembersIsOneProblemForEach() {
        ProbedPort refused = new ProbedPort("c", 26671, false, "refused", "");
        String sentence =
                refused.diagnosis("relay r", Optional.empty()).orElseThrow().sentence();
        cluster.hear(new RelayReportBuilder("r", "10.0.0.5", "1")
                .warnings(List.of(sentence))
                .unreachable(List.of(refused))
                .build());

        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.cause()).contains("relay r", "of c (c:26671)");
            assertThat(problem.next()).contains("port 26671");
            assertNoStart(problem);
        });
        cluster.lose("c");
        assertThat(problems())
                .as("the stopped member explains what the relay sees")
                .extracting(ProblemReport::code)
                .containsExactly("member_silent");
    }

    @ParameterizedTest
    @EnumSource(
            value = ConnectionStage.class,
            names = {"CERTIFICATE_REFUSED", "NOT_READY"})
    void startOfAMemberExplainsTheFailuresOfARelayOnlyWhileItLasts(ConnectionStage stage) {
        cluster.hear(new RelayReportBuilder("r", "10.0.0.5", "1")
                .unreachable(List.of(new ProbedPort("c", 26671, false, stage.name(), "")))
                .build());

        cluster.reach("c", fine(2000, 1000L));
        assertThat(problems()).map(ProblemReport::code).containsExactly("member_starting");

        cluster.reach("c", fine(LONG, null));
        assertThat(problems()).map(ProblemReport::code).containsExactly("member_starting");

        cluster.reach("c", fine(600_000, 600_000L));
        assertThat(problems()).map(ProblemReport::code).containsExactly("connection");
    }

    @Test
    void failingCallsToAMemberThatHasRunForLongPointAtTheNetwork() {
        cluster.hear(new RelayReportBuilder("r", "10.0.0.5", "1")
                .unreachable(List.of(new ProbedPort("c", 26671, false, "not_ready", "")))
                .build());
        cluster.reach("b", failing(LONG, peer(ConnectionStage.NOT_READY))).reach("c", fine(LONG, LONG));

        assertThat(problems())
                .hasSize(2)
                .allSatisfy(problem ->
                        assertThat(problem.next()).contains("network").doesNotContain("starting"));
    }

    @Test
    void everyWarningOfAnOlderOrSilentRelayHasARemedyOnItsHost() {
        cluster.hear(new RelayReportBuilder("old", "10.0.0.5", "1")
                .warnings(List.of("anything"))
                .build());
        cluster.hear(
                new RelayReportBuilder("gone", "10.0.0.6", "1").heardMs(LONG).build());

        assertThat(problems())
                .map(problem -> problem.remedies().get(0).host() + " "
                        + problem.remedies().get(0).name())
                .containsExactlyInAnyOrder("relay old", "relay gone");
    }

    @Test
    void textOfAnotherMachineStaysText() {
        assertThat(new ProbedPort("h\n", 1, false, "silent", "").diagnosis("a", Optional.empty()))
                .isEmpty();
        assertThat(new ProbedPort("h", 1, false, "of_a_later_release", "").diagnosis("a", Optional.empty()))
                .isEmpty();
        assertThat(new ProbedPort("h", 1, false, "other_member", "\u001b[2J\n".repeat(500))
                        .diagnosis("a", Optional.empty())
                        .orElseThrow()
                        .sentence())
                .matches("[ -~]{1,300}");
    }

    @Test
    void busyMemberBringsNoGuessAtTheMtu() {
        cluster.lose("c").reach("a", failing(900, peer(ConnectionStage.NOT_READY), raft(ConnectionStage.STALLED)));

        assertThat(problems()).singleElement().satisfies(ConnectionsTest::assertNoStart);
        assertThat(problems().get(0).next()).doesNotContain("MTU");
    }

    @Test
    void memberThatHasJustStartedIsOnlyWaitedFor() {
        cluster.cutOff().reach("a", fine(2000, null));

        assertThat(problems()).extracting(ProblemReport::code).containsExactly("member_starting");
        assertThat(problems().get(0).remedies()).isEmpty();

        cluster.reach("a", fine(LONG, LONG));
        assertThat(problems().get(0).cause()).containsSubsequence("no leader", "b leads");
        assertThat(problems().get(0).next()).startsWith("open the Raft ports");
    }

    @Test
    void memberWhoseHelloTookLongIsOnlyWaitedFor() {
        cluster.cutOff().reach("a", fine(LONG, 500L));

        assertThat(problems()).extracting(ProblemReport::code).containsExactly("member_starting");
    }

    @ParameterizedTest
    @EnumSource(
            value = ConnectionStage.class,
            names = {"SILENT", "STALLED", "LARGE_PACKETS_LOST", "NOT_READY"})
    void starvedHostComesBeforeTheNetwork(ConnectionStage stage) {
        cluster.lose("c").hang().reach("a", starved(failing(LONG, peer(stage))));

        assertThat(problems().getFirst().next()).startsWith("no processor time is left on the host of a,");
        assertThat(NotReady.noLeader("a", cluster.report().members(), true).next())
                .startsWith("no processor time is left on the host of a,");
    }

    @Test
    void starvedHostDoesNotExplainARefusedConnection() {
        cluster.lose("c").hang().reach("a", starved(failing(LONG, peer(ConnectionStage.REFUSED))));

        assertThat(problems().getFirst().next()).startsWith("on its host, run systemctl start raftkms");
    }

    @Test
    void relayThatGetsNoAnswerBringsNoAdviceToStartRunningMembers() {
        ReportSketch sketch = new ReportSketch();
        sketch.keys.add(ReportSketch.key(new LedgerReport.Mark(8, 0, "precommit"), 9, "active", false, false));
        UnsignedRequests unanswered = new UnsignedRequests(
                "members_unreachable", "no member answers", "vote", false, 2, 100, "9/0/prevote", null, false, null);
        sketch.relays.put(
                "r",
                new LinkFactsBuilder(ReportSketch.CHAIN, "tcp://10.0.0.5:26658", "admitted")
                        .reasons(new LinkReasons(null, unanswered, null, null, null))
                        .build());
        assertThat(sketch.line().next())
                .startsWith("a majority of the members is running")
                .doesNotContain("start");

        sketch.reachHere = starved(fine(LONG, LONG));
        assertThat(sketch.line().next()).startsWith("no processor time is left on the host of a,");
    }

    @Test
    void adviceForAConnectionHasNoLabelOfItsOwn() {
        cluster.reach("b", failing(LONG, peer(ConnectionStage.SILENT))).reach("c", fine(LONG, LONG));

        assertThat(problems().getFirst().next()).startsWith("c is running");
    }

    private static ReachFacts starved(ReachFacts own) {
        return new ReachFacts(own.peerOpenMs(), own.raftOpenMs(), own.heardMs(), own.troubles(), own.unreached(), true);
    }
}
