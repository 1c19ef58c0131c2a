package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.ScrapedCluster.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.signer.Project;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.daemon.member.ScrapedCluster.Vote;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows each way to lose blocks from the chain through the status and the metrics to the shipped alert rules, which
 * {@code promtool} evaluates. {@code .ci/run} installs that program.
 */
@Timeout(300)
@Tag("long")
class AlertsTest {
    private static final Path RULES = Project.root().resolve("deploy/prometheus/raftkms.rules.yml");
    private static final Duration BEFORE = Duration.ofMinutes(5);
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final String CRITICAL = "ALERTS{severity=\"critical\", alertstate=\"firing\"}";
    private static final String NOT_SIGNING = "RaftkmsNotSigning";
    private static final String MISSING_BLOCKS = "RaftkmsMissingBlocks";

    @TempDir
    private Path directory;

    @AutoClose
    private ScrapedCluster cluster;

    /**
     * @param alert the alert that must fire; null if no critical one may
     * @param advice a part of what the status then advises
     */
    private record Row(String name, ChainState state, String alert, String advice, Consumer<ScrapedCluster> story) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** A row in which something happens after five minutes of signing. */
    private static Row after(
            String name, ChainState state, String alert, String advice, Consumer<ScrapedCluster> event) {
        return new Row(name, state, alert, advice, one -> {
            one.enrol();
            one.run(BEFORE);
            event.accept(one);
        });
    }

    /** A row in which the key is never enrolled. */
    private static Row without(
            String name, ChainState state, String alert, String advice, Consumer<ScrapedCluster> setUp) {
        return new Row(name, state, alert, advice, one -> {
            one.votes = height -> Vote.NOT_ASKED;
            setUp.accept(one);
            one.run(BEFORE);
        });
    }

    static Stream<Row> rows() {
        return Stream.of(lossesThatTheChainShows(), faults(), wanted()).flatMap(rows -> rows);
    }

    private static Stream<Row> lossesThatTheChainShows() {
        return Stream.of(
                after(
                        "three of four votes are late",
                        ChainState.MISSING_FROM_COMMITS,
                        MISSING_BLOCKS,
                        "peers, clock and load",
                        one -> one.votes = height -> height % 4 == 0 ? Vote.IN_TIME : Vote.LATE),
                after(
                        "one of four votes is late",
                        ChainState.MISSING_FROM_COMMITS,
                        MISSING_BLOCKS,
                        "peers, clock and load",
                        one -> one.votes = height -> height % 4 == 0 ? Vote.LATE : Vote.IN_TIME),
                after(
                        "every vote is late",
                        ChainState.MISSING_FROM_COMMITS,
                        "RaftkmsMissingFromCommits",
                        "peers, clock and load",
                        one -> one.votes = height -> Vote.LATE),
                after(
                        "the node skips every other vote",
                        ChainState.WAITING_FOR_NODE,
                        MISSING_BLOCKS,
                        "falling behind",
                        one -> one.votes = height -> height % 2 == 0 ? Vote.NOT_ASKED : Vote.IN_TIME),
                after(
                        "the node restarts in a loop",
                        ChainState.WAITING_FOR_NODE,
                        MISSING_BLOCKS,
                        "restarting",
                        one -> one.votes = height -> height % 24 < 10 ? Vote.NOT_ASKED : Vote.IN_TIME),
                after(
                        "RPC fails while votes are late",
                        ChainState.SIGNING,
                        "RaftkmsRpcFailing",
                        "Check the RPC node",
                        one -> {
                            one.node.fail();
                            one.votes = height -> Vote.LATE;
                        }),
                after(
                        "RPC answers, but gives no usable commit",
                        ChainState.SIGNING,
                        "RaftkmsRpcFailing",
                        "Check the RPC node",
                        one -> {
                            // An unfinished commit that has the vote is usable.
                            one.node.notFinalFrom(FakeNode.FIRST);
                            one.votes = height -> Vote.LATE;
                        }),
                after(
                        "the only node is stuck",
                        ChainState.WAITING_FOR_NODE,
                        NOT_SIGNING,
                        "block explorer",
                        one -> one.nodesAdvance = false),
                after("two nodes show a halt", ChainState.HALTED, NOT_SIGNING, "peers and its log", one -> {
                    one.rpc.add(one.secondNode.uri());
                    one.nodesAdvance = false;
                }),
                after(
                        "the validator is jailed",
                        ChainState.NOT_IN_VALIDATOR_SET,
                        "RaftkmsLeftValidatorSet",
                        "unjail",
                        one -> {
                            one.node.jailedFrom(FakeNode.FIRST);
                            one.votes = height -> Vote.NOT_ASKED;
                        }));
    }

    /** Without RPC, so that no alert depends on it. */
    private static Stream<Row> faults() {
        return Stream.of(
                after("the node's host is down", ChainState.WAITING_FOR_NODE, NOT_SIGNING, "start", one -> {
                    fail(one, Vote.NOT_ASKED, ReasonCode.UNKNOWN);
                    one.link = "dialing";
                }),
                after(
                        "the node is below the mark",
                        ChainState.REFUSED,
                        "RaftkmsVotesRefused",
                        "node",
                        one -> fail(one, Vote.REFUSED, ReasonCode.HEIGHT_REGRESSION)),
                after(
                        "votes are reserved but not signed",
                        ChainState.UNANSWERED,
                        "RaftkmsChainDown",
                        "doctor",
                        one -> fail(one, Vote.UNANSWERED, ReasonCode.KEY_FAILED)),
                after("the leader's key fails", ChainState.KEY_UNUSABLE, "RaftkmsChainDown", "doctor", one -> {
                    fail(one, Vote.UNANSWERED, ReasonCode.KEY_FAILED);
                    one.usable = false;
                }),
                after("the mark stays unconfirmed", ChainState.MARK_UNCONFIRMED, NOT_SIGNING, "confirm", one -> {
                    one.member.commit(new Command.Distrust(one.key));
                    fail(one, Vote.REFUSED, ReasonCode.UNCONFIRMED);
                }),
                after(
                        "the chain is a fork",
                        ChainState.NETWORK_MISMATCH,
                        "RaftkmsNetworkMismatch",
                        "network = \"celestia\"",
                        one -> {
                            one.rpc.clear();
                            one.shownNetwork = "celestia";
                        }),
                after("the majority is lost", ChainState.NO_LEADER, NOT_SIGNING, "start the stopped members", one -> {
                    fail(one, Vote.NOT_ASKED, ReasonCode.UNKNOWN);
                    one.member.loseLeader(2);
                    one.led = false;
                }),
                after(
                        "a second signer pauses the key",
                        ChainState.PAUSED,
                        "RaftkmsPausedForSecondSigner",
                        "resume",
                        one -> pause(one, true)),
                without(
                        "a chain in a file awaits its takeover",
                        ChainState.NOT_ENROLLED,
                        "RaftkmsChainDown",
                        "take-over",
                        _ -> {}),
                without(
                        "the chain is forgotten after a recovery",
                        ChainState.NOT_ENROLLED,
                        NOT_SIGNING,
                        "state recover",
                        one -> {
                            one.defined = true;
                            one.recovered = true;
                        }));
    }

    /** Healthy chains, and states that an operator has asked for. */
    private static Stream<Row> wanted() {
        return Stream.of(
                after("every vote is in time", ChainState.SIGNING, null, null, one -> {}),
                after(
                        "one of ten votes is late",
                        ChainState.SIGNING,
                        null,
                        null,
                        one -> one.votes = height -> height % 10 == 0 ? Vote.LATE : Vote.IN_TIME),
                after("the node restarts once", ChainState.SIGNING, null, null, one -> {
                    one.votes = height -> Vote.NOT_ASKED;
                    one.run(Duration.ofSeconds(90));
                    one.votes = height -> Vote.IN_TIME;
                }),
                after("a second node loses every race", ChainState.SIGNING, null, null, one -> {
                    one.hasStandby = true;
                    one.rpc.add(one.secondNode.uri());
                }),
                after(
                        "the chain waits for others",
                        ChainState.HALTED,
                        null,
                        "keep the node running",
                        ScrapedCluster::haltWithDeliveredVote),
                after("the chain waits for a transaction", ChainState.SIGNING, null, null, one -> {
                    one.nodesAdvance = false;
                    one.voteForNewestBlock();
                    one.node.waitsForTransactions();
                }),
                after("RPC is turned off", ChainState.SIGNING, null, null, one -> one.rpc.clear()),
                after(
                        "the chain passes max_height",
                        ChainState.REFUSED,
                        null,
                        "max",
                        one -> fail(one, Vote.REFUSED, ReasonCode.ABOVE_MAX_HEIGHT)),
                after("the key is paused", ChainState.PAUSED, null, "resume", one -> pause(one, false)),
                after("the key is resumed after a pause", ChainState.SIGNING, null, null, one -> {
                    pause(one, false);
                    one.run(LIMIT);
                    one.member.commit(new Command.Resume(new KeySelection.One(one.key)));
                    one.votes = height -> Vote.IN_TIME;
                }),
                after("the key is moved out", ChainState.MOVED_OUT, null, "remove", one -> {
                    one.member.commit(new Command.Seal(one.key));
                    one.votes = height -> Vote.REFUSED;
                    one.reason = ReasonCode.SEALED;
                }),
                after("the chain is taken out of every file", ChainState.NOT_CONFIGURED, null, "retire", one -> {
                    one.configured = false;
                    one.votes = height -> Vote.NOT_ASKED;
                }),
                without("the chain is prepared", ChainState.PREPARED, null, "take-over", one -> {
                    one.defined = true;
                    one.node.fail();
                }));
    }

    private static void fail(ScrapedCluster one, Vote fate, ReasonCode reason) {
        one.rpc.clear();
        one.votes = height -> fate;
        one.reason = reason;
    }

    private static void pause(ScrapedCluster one, boolean secondSigner) {
        one.member.commit(
                new Command.Pause(new KeySelection.One(one.key), new Pause(OptionalLong.empty(), secondSigner)));
        one.votes = height -> Vote.REFUSED;
        one.reason = ReasonCode.PAUSED;
    }

    @BeforeEach
    void begin() throws IOException {
        cluster = new ScrapedCluster();
    }

    @Test
    void everyStateHasARow() {
        assertThat(rows().map(Row::state)).contains(ChainState.values());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void criticalAlertFiresWithinTenMinutesUnlessTheOperatorWantedIt(Row row) throws Exception {
        row.story().accept(cluster);
        cluster.run(LIMIT);

        ChainStatus line = cluster.line();
        assertThat(line.chainState()).as(line.sentence()).isEqualTo(row.state());
        if (row.advice() != null) {
            assertThat(line.signs() ? String.join("\n", cluster.warnings()) : line.next())
                    .contains(row.advice());
        }
        assertThat(cluster.verdict() == Verdict.DOWN)
                .as("the status and the alerts agree on the severity")
                .isEqualTo(row.alert() != null && isCritical(row.alert()));
        if (row.alert() == null) {
            assertRules("absent(max_over_time(" + CRITICAL + "[1h]))");
        } else {
            assertRules(firing(row.alert()));
            assertThat(summary(row.alert()))
                    .contains("{{ $labels.chain }}")
                    .containsAnyOf(
                            "`sudo raftkms status`",
                            "chain missed {{ $labels.chain }}",
                            "--chain-id {{ $labels.chain }}");
        }
    }

    @Test
    void pauseThatIsForgottenForAnHourIsCritical() throws Exception {
        cluster.rpc.clear();
        cluster.enrol();
        cluster.run(BEFORE);
        pause(cluster, false);
        cluster.run(Duration.ofMinutes(65));

        assertRules(firing(NOT_SIGNING));
    }

    @Test
    void rpcAlertFiresOnlyWhileTheOwnNodeStandsIn() throws Exception {
        cluster.hasRelay = true;
        cluster.enrol();
        cluster.run(Duration.ofMinutes(1));
        cluster.node.fail();
        cluster.run(LIMIT);

        assertThat(cluster.line().rpcTrouble()).isNull();
        assertRules(firing("RaftkmsRpcFailing"));

        cluster.rpc.add(cluster.secondNode.uri());
        cluster.run(Duration.ofMinutes(2));

        assertThat(cluster.warnings()).as("about one of two addresses").hasSize(1);
        assertRules("raftkms_chain_rpc_failing == bool 0");
    }

    @Test
    void dashboardShowsTheShareOfMissedBlocks() throws Exception {
        cluster.enrol();
        cluster.votes = height -> height % 3 == 0 ? Vote.LATE : Vote.IN_TIME;
        cluster.run(LIMIT);

        String query = Json.LENIENT
                .readTree(Project.root().resolve("deploy/grafana/raftkms.json").toFile())
                .findValuesAsString("expr")
                .stream()
                .filter(expression -> expression.contains("in_time"))
                .findFirst()
                .orElseThrow();
        assertRules("abs((" + query + ") - 1 / 3) < bool 0.02");
    }

    @Test
    void missedBlocksAreShownOnlyWhileTheChainIsSeen() {
        cluster.enrol();
        cluster.run(Duration.ofMinutes(1));
        assertThat(cluster.line().missedBlocks()).isZero();

        cluster.node.fail();
        cluster.run(Duration.ofMinutes(1));
        assertThat(cluster.line().missedBlocks()).isNull();
        assertThat(cluster.line().rpcTrouble()).isNotNull();

        cluster.node.recover();
        cluster.run(Duration.ofMinutes(1));
        assertThat(cluster.line().missedBlocks()).isZero();
        assertThat(cluster.line().rpcTrouble()).isNull();

        cluster.nodesAdvance = false;
        cluster.run(Duration.ofMinutes(1));
        assertThat(cluster.line().missedBlocks())
                .as("behind a node that may be stuck")
                .isNull();
    }

    @Test
    void stateOfRecurringLossesEndsAfterTwentyVotesInARow() {
        cluster.enrol();
        cluster.votes = height -> height % 2 == 0 ? Vote.IN_TIME : Vote.LATE;
        cluster.run(BEFORE);

        cluster.votes = height -> Vote.IN_TIME;
        cluster.run(Duration.ofSeconds(90));
        assertThat(cluster.line().chainState()).isEqualTo(ChainState.MISSING_FROM_COMMITS);
        cluster.run(Duration.ofSeconds(15));
        assertThat(cluster.line().chainState()).isEqualTo(ChainState.SIGNING);
    }

    private static boolean isCritical(String alert) {
        return !alert.equals("RaftkmsRpcFailing");
    }

    private static String firing(String alert) {
        String severity = isCritical(alert) ? "critical" : "warning";
        return "count(ALERTS{alertname=\"" + alert + "\", chain=\"" + CHAIN + "\", severity=\"" + severity
                + "\", alertstate=\"firing\"})";
    }

    private static String summary(String alert) throws IOException {
        return Files.readAllLines(RULES).stream()
                .dropWhile(line -> !line.endsWith("- alert: " + alert))
                .filter(line -> line.contains("summary:"))
                .findFirst()
                .orElseThrow();
    }

    /** Fails unless the query has the value 1 at the last scrape. */
    private void assertRules(String query) throws IOException, InterruptedException {
        // In CI, a missing promtool is a failure.
        assumeTrue(
                "true".equals(System.getenv("CI"))
                        || Pattern.compile(File.pathSeparator)
                                .splitAsStream(System.getenv("PATH"))
                                .anyMatch(place -> Files.isExecutable(Path.of(place, "promtool"))),
                "promtool is not installed");
        String interval = ScrapedCluster.SCRAPE.toSeconds() + "s";
        Map<String, Object> check = Map.of(
                "expr", "sum(" + query + ")",
                "eval_time", cluster.lastScrape().toSeconds() + "s",
                "exp_samples", List.of(Map.of("labels", "{}", "value", 1)));
        Map<String, Object> test =
                Map.of("interval", interval, "input_series", cluster.inputSeries(), "promql_expr_test", List.of(check));
        Path file = directory.resolve("test.yml");
        Files.write(
                file,
                Json.LENIENT.writeValueAsBytes(Map.of(
                        "rule_files",
                        List.of(RULES.toString()),
                        "evaluation_interval",
                        interval,
                        "tests",
                        List.of(test))));

        Process promtool = new ProcessBuilder("promtool", "test", "rules", file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(promtool.waitFor()).as(said).isZero();
    }
}
