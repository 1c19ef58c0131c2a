package io.raftkms.signer.cli.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.api.RecordState;
import io.raftkms.signer.admin.api.WeekReport;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.RecordStates;
import io.raftkms.signer.admin.report.SampleCluster;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChainMissedCommandTest {
    private static final String TIME = "2026-01-02T03:04:05Z";
    private static final RecordState CURRENT = new RecordState(RecordState.CURRENT, 3_000L, null, null);

    @TempDir
    private Path directory;

    private Home home;

    @BeforeEach
    void makeAHome() throws IOException {
        Home.cluster(directory.resolve("cluster"));
        home = new Home(directory.resolve("cluster/a"));
    }

    @Test
    void saysFirstThatTheRecordHasStoppedBecauseTheNodeIsDown() throws IOException {
        ClusterReport status = new SampleCluster(1).stopNode("chain-1").report();

        String text = missed(sixVotes(status, new RecordState.Newest(20_000, 1_000, 6)), "chain-1");

        assertThat(text.replaceAll("\\s+", " "))
                .startsWith("chain-1: the record stopped 20 s ago")
                .containsSubsequence(status.chains().get(0).cause(), "6 voted, 0 missed");
    }

    @Test
    void theRecordOfASlowChainStopsAsSoonAsRpcFails() throws IOException {
        ClusterReport status =
                new SampleCluster(1).stopNode("chain-1").failRpc("chain-1").report();

        assertThat(missed(sixVotes(status, new RecordState.Newest(20_000, 6_000, 6)), "chain-1"))
                .startsWith("chain-1: the record stopped 20 s ago");
    }

    @Test
    void aRecordThatLacksBlocksWhichRpcShowsIsCatchingUp() {
        ChainStatus chain =
                new SampleCluster(1).recover("chain-1").report().chains().get(0);

        assertThat(RecordStates.of(chain, true, new RecordState.Newest(600_000, 1_000, 1))
                        .state())
                .isEqualTo(RecordState.CATCHING_UP);
        assertThat(RecordStates.of(chain, true, new RecordState.Newest(600_000, 1_000, 6))
                        .state())
                .isEqualTo(RecordState.STOPPED);
    }

    @Test
    void aPresentProblemComesBeforeTheCounts() throws IOException {
        ClusterReport status = new SampleCluster(1).stopNode("chain-1").report();

        assertThat(missed(sixVotes(status, new RecordState.Newest(8_000, 6_000, 6)), "chain-1"))
                .startsWith("chain-1 has a problem now");
    }

    @Test
    void theRowsOfOneChainFitIntoATerminal() throws IOException {
        List<String> reasons = List.of("relay_silent", "delayed", "catching_up");
        Miss miss = new Miss(Miss.BLOCK, 123_000_001, 123_100_000, TIME, "relay", reasons, null, "relay val-1", null);
        HeightRange heights = new HeightRange(123_000_000, 123_600_000);
        MissedReport report =
                new MissedReport("chain-1", true, heights, 500_000, 100_000, 1, List.of(miss), List.of(), null, null);

        String text =
                missed(Map.of("/api/status", new SampleCluster(1).report(), "/v1/chains/missed", report), "chain-1");

        assertThat(text.lines()).allMatch(line -> line.length() <= 80);
        assertThat(text.replaceAll("\\s+", " ")).contains(miss.heights(), miss.explanation());
    }

    @Test
    void theSameAgeIsUsualForASlowChain() throws IOException {
        Map<String, Object> answers = sixVotes(new SampleCluster(1).report(), new RecordState.Newest(20_000, 6_000, 6));

        assertThat(missed(answers, "--chain-id", "chain-1"))
                .contains("20 s ago")
                .doesNotContain("stopped");
    }

    @Test
    void theStatusOfAnOlderMemberStillShowsThatTheRecordHasStopped() throws IOException {
        String json = missed(sixVotes(new SampleCluster(1).stopNode("chain-1").report(), null), "chain-1", "--json");

        assertThat(Json.LENIENT.readTree(json).at("/record/state").asString()).isEqualTo(RecordState.STOPPED);
    }

    @Test
    void theIncidentsOfFortyChainsWithLongNamesFitIntoATerminal() throws IOException {
        List<String> ids = IntStream.range(10, 50)
                .mapToObj(number -> "x".repeat(48) + number)
                .toList();
        List<WeekReport.Chain> chains =
                new ArrayList<>(ids.stream().map(id -> chain(id, CURRENT, TIME)).toList());
        chains.add(chain("dead-1", new RecordState(RecordState.STOPPED, 600_000L, "it is \u001b down", null), TIME));
        List<WeekReport.Incident> incidents =
                List.of(incident(ids), incident(ids.subList(0, 1)), incident(List.of("y".repeat(18))));

        String text = missed(answers(new WeekReport(TIME, 1, chains, incidents, List.of())));

        assertThat(text)
                .startsWith("dead-1: the record stopped 10 min ago")
                .containsSubsequence("it is ? down", "3 s old", ids.get(0))
                .containsPattern("\nJan 02 03:04 +12 h +40 chains +1728000 +7 +relay or network\n");
        assertThat(text.lines()).allMatch(line -> line.length() <= 80);
    }

    @Test
    void aChainWithoutRpcIsUnknown() throws IOException {
        RecordState state =
                RecordStates.of(new SampleCluster(1).report().chains().get(0), false, null);
        WeekReport week = new WeekReport(TIME, 1, List.of(chain("chain-1", state, null)), List.of(), List.of());

        assertThat(state.state()).isEqualTo(RecordState.UNWATCHED);
        assertThat(missed(answers(week))).contains("unknown on chain-1").doesNotContain("0");
    }

    @Test
    void aHeightNeedsAChain() {
        assertThat(CommandRun.in(directory, "chain", "missed", "--height", "5").exitCode())
                .isEqualTo(2);
    }

    private static Map<String, Object> sixVotes(ClusterReport status, RecordState.Newest newest) {
        MissedReport report =
                new MissedReport("chain-1", true, new HeightRange(1, 6), 6, 0, 0, List.of(), List.of(), newest, null);
        return Map.of("/api/status", status, "/v1/chains/missed", report);
    }

    private static WeekReport.Chain chain(String id, RecordState state, String since) {
        return new WeekReport.Chain(
                id, state, since, 0, 0, 0, 0, new WeekReport.Periods(List.of(), List.of(), List.of(), List.of(), null));
    }

    private static WeekReport.Incident incident(List<String> ids) {
        return new WeekReport.Incident(
                TIME,
                43_200_000,
                false,
                false,
                1_728_000,
                7,
                0,
                "relay",
                Map.of(),
                List.of(),
                null,
                null,
                "a long explanation ".repeat(9),
                ids.stream()
                        .map(id -> new WeekReport.Loss(id, 1, 2, 2, 0, 0, TIME, 1000, false, null, null))
                        .toList());
    }

    private static Map<String, Object> answers(WeekReport week) {
        return Map.of("/api/missed", week, "/v1/state", new LedgerReport("a", 1, "", List.of()));
    }

    private String missed(Map<String, Object> answers, String... words) throws IOException {
        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), answers)) {
            Stream<String> command =
                    Stream.of("chain", "missed", "-c", home.configuration().toString());
            CommandRun run = CommandRun.in(
                    directory, Stream.concat(command, Stream.of(words)).toArray(String[]::new));
            assertThat(run.exitCode()).as(run.err()).isZero();
            return run.out();
        }
    }
}
