package io.raftkms.signer.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ReachFacts;
import io.raftkms.signer.admin.report.SampleCluster;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class StatusCommandTest {
    private final SampleCluster forty = new SampleCluster(40);

    @TempDir
    private Path directory;

    @Test
    void eachVerdictHasItsExitCode() throws IOException {
        Home home = home();

        CommandRun ok = status(home, "");
        forty.lose("c");
        CommandRun degraded = status(home, "");
        forty.stopNode("chain-7");
        CommandRun down = status(home, "");

        assertThat(List.of(ok, degraded, down)).map(CommandRun::exitCode).containsExactly(0, 26, 25);
        assertThat(ok.out()).startsWith("OK: 40 of 40 ").hasLineCount(2);
        assertThat(degraded.out()).startsWith("DEGRADED: 40 of 40 ").contains("member c", "systemctl start raftkms");
        assertThat(degraded.out().substring(degraded.out().indexOf("to do: ")).split("\\s+", -1))
                .hasSizeLessThan(30);
        assertThat(down.out()).startsWith("DOWN: 39 of 40 ").containsSubsequence("chain-7", "member c");
    }

    @Test
    void memberThatDoesNotRunIsNotOk() throws IOException {
        CommandRun run = CommandRun.line(directory, "status -c " + home().configuration());

        assertThat(run.exitCode()).isEqualTo(15);
        assertThat(run.err()).startsWith("RK-1501 ");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void removedMemberIsNotToBeStarted() throws IOException {
        Home home = home();
        Files.createFile(home.data("removed"));

        CommandRun run = CommandRun.line(directory, "status -c " + home.configuration());

        assertThat(run.exitCode()).isEqualTo(15);
        assertThat(run.err())
                .startsWith("RK-1501 ")
                .contains("RK-2706")
                .doesNotContain("systemctl start", "raftkms start");
    }

    @Test
    void waitsForTheFirstTestOfAConnection() throws IOException {
        Home home = home();
        AtomicInteger asked = new AtomicInteger();
        AdminAnswers.Computed status = body -> {
            List<String> unreached = asked.incrementAndGet() < 3 ? List.of("c") : List.of();
            return forty.reach("b", new ReachFacts(1000, 1000L, Map.of(), List.of(), unreached))
                    .report();
        };

        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), Map.of("/api/status", status))) {
            assertThat(CommandRun.line(directory, "status -c " + home.configuration())
                            .exitCode())
                    .isZero();
        }
        assertThat(asked).hasValue(3);
    }

    @Test
    void jsonListsEveryProblemWithItsOwnRemedy() throws IOException {
        forty.chains().forEach(forty::pause);

        CommandRun run = status(home(), " --json");

        JsonNode json = new ObjectMapper().readTree(run.out());
        assertThat(run.exitCode()).isEqualTo(26);
        assertThat(json.path("verdict").asString()).isEqualTo("DEGRADED");
        assertThat(json.path("problems"))
                .hasSize(40)
                .allSatisfy(problem -> assertThat(problem.at("/remedies/0/line").asString())
                        .endsWith("--chain-id " + problem.path("chain_id").asString()));
    }

    @Test
    void fortyChainsWithOneTroubleAreOneGroup() {
        forty.chains().forEach(forty::pause);

        List<String> lines = screen();

        assertThat(lines)
                .hasSizeLessThan(10)
                .filteredOn(line -> line.contains("39 more: chain-10, "))
                .hasSize(1);
        assertThat(lines)
                .anyMatch(line -> line.endsWith("raftkms resume -c /var/lib/raftkms/raftkms.toml --chain-id chain-1"));
    }

    @Test
    void fortyWarningsThatDifferInNamesAndNumbersAreOneGroup() {
        forty.chains().forEach(chain -> forty.warn("node 10.0.0." + chain.substring(6) + " of " + chain + ": it lags"));

        assertThat(screen()).hasSizeLessThan(8).anyMatch(line -> line.contains("39 more: chain-2, chain-3, "));
    }

    @Test
    void warningsThatNoSingleNameTellsApartAreOnlyCounted() {
        forty.warn("port 1 of chain-1 is closed")
                .warn("port 1 of chain-2 is closed")
                .warn("port 2 of chain-2 is closed");

        assertThat(screen()).anyMatch(line -> line.endsWith(" 2 more"));
    }

    @Test
    void differentCausesOfOneStateStayApart() {
        forty.pause("chain-1").pauseForSecondSigner("chain-2");

        assertThat(screen()).containsSubsequence("chain-2: paused", "chain-1: paused");
    }

    @Test
    void problemsThatDoNotFitAreCounted() {
        forty.chains().subList(0, 10).forEach(forty::stopNode);
        forty.chains().subList(10, 20).forEach(forty::pause);
        forty.chains().subList(20, 30).forEach(chain -> forty.lackKey("b", chain));
        for (int i = 1; i <= 30; i++) {
            forty.warn("a warning that is" + " long".repeat(i));
        }
        forty.lose("c");

        List<String> lines = screen();

        assertThat(lines.get(3)).startsWith("chain-1: ");
        assertThat(lines.get(lines.size() - 1)).matches("And \\d+ more.* raftkms status --json");
    }

    @Test
    void deadNodesComeBeforeChainsThatHaveRecovered() {
        forty.chains().subList(0, 20).forEach(forty::recover);
        List<String> dead = List.of("chain-31", "chain-35", "chain-40");
        dead.forEach(forty::stopNode);

        assertThat(forty.report().chains().subList(0, 3))
                .map(ChainStatus::chainId)
                .isEqualTo(dead);
        assertThat(forty.report().summary().headline()).contains(dead);
        assertThat(String.join("\n", screen())).containsSubsequence("chain-31: ", "chain-35", "chain-40", "chain-1: ");
    }

    @Test
    void noChainThatLosesVotesIsFoldedAway() {
        forty.chains().subList(4, 40).forEach(forty::stopNode);
        forty.pauseForSecondSigner("chain-1")
                .lackKey("a", "chain-2")
                .forgetEnrolment("chain-3")
                .refuse("chain-4", ReasonCode.HEIGHT_REGRESSION, "height regression: asked 6/0/prevote, last height 7");
        ClusterReport report = forty.report();

        List<String> lines = new OverviewText(report, report.overview()).problems(12);

        assertThat(String.join(" ", lines).split("[ ,:]+")).containsAll(forty.chains());
        assertThat(lines).filteredOn(line -> line.startsWith("  to do: ")).hasSize(5);
    }

    /** The text, which must fit on a terminal of 80 by 24 together with two prompts. */
    private List<String> screen() {
        ClusterReport report = forty.report();
        List<String> lines = StatusCommand.lines(report, report.overview());
        assertThat(lines.stream().mapToInt(line -> 1 + line.length() / 80).sum())
                .isLessThanOrEqualTo(22);
        assertThat(lines)
                .filteredOn(line -> line.length() >= 80)
                .allMatch(line -> line.strip().startsWith("raftkms "));
        return lines;
    }

    private Home home() throws IOException {
        Home.cluster(directory.resolve("cluster"));
        return new Home(directory.resolve("cluster/a"));
    }

    private CommandRun status(Home home, String options) throws IOException {
        Files.deleteIfExists(home.data("admin.sock"));
        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), Map.of("/api/status", forty.report()))) {
            return CommandRun.line(directory, "status -c " + home.configuration() + options);
        }
    }

    @Test
    void waitsForAMemberThatHasJustStartedAndPrintsOneDocument() throws IOException {
        Home home = home();
        SampleCluster starting =
                new SampleCluster(1).cutOff().reach("a", new ReachFacts(1000, null, Map.of(), List.of(), List.of()));
        AtomicInteger asked = new AtomicInteger();
        AdminAnswers.Computed status = body -> (asked.incrementAndGet() < 3 ? starting : forty).report();

        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), Map.of("/api/status", status))) {
            CommandRun run = CommandRun.line(directory, "status --json -c " + home.configuration());

            assertThat(run.exitCode()).isZero();
            assertThat(run.err()).hasLineCount(1);
            assertThat(new ObjectMapper()
                            .readerFor(JsonNode.class)
                            .readValues(run.out())
                            .readAll())
                    .hasSize(1);
        }
    }
}
