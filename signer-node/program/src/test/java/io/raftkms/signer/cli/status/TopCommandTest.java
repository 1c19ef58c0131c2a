package io.raftkms.signer.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.AnswersReport;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.LiveReport;
import io.raftkms.signer.admin.report.SampleCluster;
import io.raftkms.signer.admin.report.SampleStatus;
import io.raftkms.signer.cli.console.TerminalScreen;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopCommandTest {
    @TempDir
    private Path directory;

    private Home home;

    @BeforeEach
    void makeAHome() throws IOException {
        Home.cluster(directory.resolve("cluster"));
        home = new Home(directory.resolve("cluster/a"));
    }

    @Test
    void printsOnePlainPageIfTheOutputIsNoTerminal() throws IOException {
        AnswersReport answers = new AnswersReport(List.of(
                new AnswersReport.Member("a", "start", List.of(new AnswersReport.Answer(1, 1_000_000, 7_800, true)))));
        Map<String, Object> reports = Map.of(
                "/api/status",
                SampleStatus.ready("00", "admitted"),
                "/v1/answers",
                answers,
                "/api/live",
                LiveReport.of(List.of(), List.of(), List.of(new BlockStrip("chain-1", 6, "?.PnX-", 0))));

        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), reports)) {
            CommandRun run = top();

            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(run.out())
                    .startsWith(
                            "DEGRADED: chain-1 signs at 7/0/precommit (1 not watched)\nmember a leads, 1 of 3 members answer, none may fail\nlast minute: 1 signed, 0 without an answer, p50 7.8 ms, p99 7.8 ms\n")
                    .containsPattern("\nchain-1 +\\?\\.PnX- 6\n")
                    .doesNotContain("\u001b");
        }
    }

    @Test
    void putsTheRealPathIntoAdvice() throws IOException {
        Map<String, Object> reports = Map.of(
                "/api/status",
                SampleStatus.notReady("no leader", "raftkms start -c FILE"),
                "/v1/answers",
                NONE,
                "/api/live",
                NO_BLOCKS);

        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), reports)) {
            assertThat(top().out()).contains("raftkms start -c " + home.configuration());
        }
    }

    @Test
    void saysThatNoMemberRuns() {
        CommandRun run = top();

        assertThat(run.exitCode()).isEqualTo(15);
        assertThat(run.err()).startsWith("RK-1501 ");
        assertThat(run.out()).isEmpty();
    }

    private CommandRun top() {
        return CommandRun.in(directory, "top", "-c", home.configuration().toString());
    }

    private static final Map<String, Object> NO_BLOCKS = Map.of("members", List.of(), "blocks", List.of());

    private static final AnswersReport NONE = new AnswersReport(List.of());

    @Test
    void beginsWithTheVerdictOfTheStatus() {
        assertThat(TopPage.of(new SampleCluster(1).report(), NONE, List.of()).get(0))
                .startsWith("OK: chain-1 ");
        assertThat(TopPage.of(new SampleCluster(1).lose("c").report(), NONE, List.of())
                        .get(0))
                .startsWith("DEGRADED: ");
        assertThat(TopPage.of(SampleStatus.ready("00", "dialing"), NONE, List.of())
                        .get(0))
                .startsWith("DOWN: ");
        assertThat(TopPage.of(SampleStatus.notReady("no leader", "raftkms start -c FILE"), NONE, List.of()))
                .containsSubsequence("DOWN: chain-1 does not sign", "no leader", "  to do: raftkms start -c FILE");
    }

    @Test
    void showsMembersWithLagLinksAndPositions() {
        List<String> lines = TopPage.of(SampleStatus.ready("00", "admitted"), NONE, List.of()).stream()
                .map(line -> line.replaceAll(" +", " "))
                .toList();

        assertThat(lines)
                .contains(
                        "CHAIN STATE SIGNED MISSED POSITION NODE",
                        "chain-1 signing 2 s ago - 7/0/precommit 10.0.0.5",
                        "MEMBER ROLE ADDRESS HEARD BEHIND VERSION",
                        "a leader 10.0.0.11:26670 7 ms - 0.4.0",
                        "b follower 10.0.0.12:26670 8 ms 4 -",
                        "c no answer 10.0.0.13:26670 - - -",
                        "a admitted chain-1 10.0.0.5 0.4 ms 7/0/precommit");
    }

    @Test
    void showsTheChainsThatDoNotSignFirstAndStaysShortWith200Chains() {
        List<String> chains =
                IntStream.range(100, 300).mapToObj(i -> "chain-" + i).toList();

        List<String> page = TopPage.of(SampleStatus.withChains(chains, List.of("chain-250")), NONE, List.of());

        assertThat(page.get(0)).isEqualTo("DEGRADED: 199 of 200 chains sign (200 not watched)");
        assertThat(page.get(9)).matches("chain-250 +paused .*");
        assertThat(page.get(6)).isEqualTo("  to do: raftkms resume -c FILE --chain-id chain-250");
        assertThat(page).contains("and 190 more: 190 signing").hasSizeLessThan(40);
        assertThat(page).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }

    @Test
    void showsTheNewestBlocksWithinEightyColumnsAndChainsThatMissedFirst() {
        List<BlockStrip> strips = IntStream.range(100, 140)
                .mapToObj(i -> new BlockStrip(
                        "a-rather-long-chain-id-" + i, 128_000_000, ".".repeat(98) + (i == 139 ? "XP" : ".P"), 0))
                .toList();

        List<String> rows = BlockRows.of(strips, 10);

        assertThat(rows).hasSize(13).allSatisfy(line -> assertThat(line).hasSizeLessThan(80));
        assertThat(rows.get(1)).isEqualTo("a-rather-long-chain-id-139 " + ".".repeat(40) + "XP 128000000");
        assertThat(rows.get(2)).startsWith("a-rather-long-chain-id-100 ");
        assertThat(rows.get(12).split("  "))
                .extracting(entry -> entry.charAt(0))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(BlockMark.values()).map(BlockMark::symbol).toList());
    }

    @Test
    void latenciesAreThoseOfTheLastMinuteOnAllMembers() {
        List<AnswersReport.Answer> hundred = LongStream.rangeClosed(1, 100)
                .mapToObj(i -> new AnswersReport.Answer(i, i, i * 1000, true))
                .toList();
        List<AnswersReport.Answer> others = List.of(
                new AnswersReport.Answer(1, 61_000_000, 900_000, true), new AnswersReport.Answer(2, 5, 900_000, false));

        String minute = TopPage.lastMinute(new AnswersReport(
                List.of(new AnswersReport.Member("a", "1", hundred), new AnswersReport.Member("b", "2", others))));

        assertThat(minute).isEqualTo("last minute: 100 signed, 1 without an answer, p50 50.0 ms, p99 99.0 ms");
    }

    private final StringWriter terminal = new StringWriter();

    @Test
    void leavesTheTerminalAsItWas() {
        try (TerminalScreen screen = new TerminalScreen(new PrintWriter(terminal))) {
            screen.draw(List.of("SIGNING", "more"));
            screen.close();
            screen.draw(List.of("too late"));
        }

        assertThat(terminal.toString())
                .startsWith(TerminalScreen.ENTER)
                .contains("SIGNING", "more")
                .endsWith(TerminalScreen.LEAVE)
                .doesNotContain("too late")
                .containsOnlyOnce(TerminalScreen.LEAVE);
    }

    @Test
    void terminalContinuesOnlyTheLinesWithACommand() {
        String advice = "  run: raftkms chain take-over hub-1 -c /" + "long/".repeat(20) + "raftkms.toml";
        try (TerminalScreen screen = new TerminalScreen(new PrintWriter(terminal))) {
            screen.draw(List.of("SIGNING", advice, "a table"));
        }

        assertThat(terminal.toString()).containsOnlyOnce("\u001b[?7h ").contains("\u001b[?7h" + advice + " \u001b[?7l");
    }

    @Test
    void textFromElsewhereCannotSteerTheTerminal() {
        try (TerminalScreen screen = new TerminalScreen(new PrintWriter(terminal))) {
            screen.draw(List.of("error: \u001b]0;title\u0007"));
        }

        assertThat(terminal.toString()).contains("error:  ]0;title ").doesNotContain("\u001b]0");
    }

    @Test
    void terminalWithoutControlSequencesGetsPlainText() {
        assertThat(TerminalScreen.isPossible(Map.of("TERM", "dumb"))).isFalse();
        assertThat(TerminalScreen.isPossible(Map.of())).isFalse();
    }
}
