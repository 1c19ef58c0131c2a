package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node behind val-1 got a signature at height 1000 a second ago, unless a test says otherwise. */
class StandbyNodesTest {
    private static final String NODE = "tcp://127.0.0.1:27101";
    private static final String REFUSED = "cannot connect to the node";

    private List<String> chains = List.of("one");
    private List<String> declared = List.of("val-1", "val-2");
    private List<LinkFacts> direct = List.of();
    private long firstSignedMs = 1_000;
    private boolean standbyHasBlocks = true;

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            healthy,                           admitted, 600, 1000,   1000, false, 0, true
            always second,                     admitted, 600, 1000,       , false, 0, true
            three blocks behind,               admitted, 600,  997,  90000, false, 0, false
            a short lag on a fast chain,       admitted, 600,  950,  20000, false, 0, false
            eight blocks behind,               admitted, 600,  992,  16000, false, 0, false
            restarting,                        dialing,    5,  999,   9000, true,  0, false
            just connected,                    admitted,   5,     ,       , false, 0, false
            just added,                        dialing,    0,     ,       , false, 0, false
            stuck,                             admitted, 600,  990,  50000, false, 1, false
            syncing,                           admitted,  40,     ,       , false, 1, false
            down,                              dialing,    1,  990,  50000, true,  1, false
            never started,                     dialing,    1,     ,       , true,  1, false
            served by another signer,          parked,    40,     ,       , false, 1, false
            """)
    void judgesTheOtherNodeOfAChainThatSigns(
            String name,
            String state,
            long sinceSeconds,
            Long height,
            Long signedMs,
            boolean failed,
            int unfit,
            boolean canTakeOver) {
        ClusterReport report =
                report(relay("val-2", 0, id -> link(id, NODE, state, sinceSeconds, height, signedMs, failed)));

        assertThat(report.chain("one").orElseThrow().chainState()).as(name).isEqualTo(ChainState.SIGNING);
        assertThat(report.verdict().warnings())
                .hasSize(unfit)
                .allMatch(warning -> warning.contains("double_sign_check_height"));
        assertThat(report.assessment().unfitStandbys("one")).isEqualTo(unfit);
        assertThat(depending(report, "val-1", report).isEmpty()).isEqualTo(canTakeOver);
        assertThat(depending(report, "val-2", report)).isEmpty();
    }

    @Test
    void onAFastChainTheStandbyReachesTheHeightInItsNextReport() {
        chains = IntStream.range(0, 40).mapToObj(i -> "chain-" + i).toList();
        ClusterReport first = report(relay("val-2", 900, id -> link(id, NODE, "admitted", 600, 991L, 10L, false)));
        ClusterReport next = report(List.of(
                relay("val-1", 0, id -> link(id, NODE, "admitted", 600, 1010L, 10L, false)),
                relay(
                        "val-2",
                        900,
                        id -> link(id, NODE, "admitted", 600, id.equals("chain-7") ? 991L : 1001L, 10L, false))));

        assertThat(depending(first, "val-1", first)).hasSize(40);
        assertThat(depending(first, "val-1", next)).containsExactly("chain-7");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            at the open height,     admitted, 900, 1000, 600000, false, true
            stuck before the halt,  admitted, 900,  992, 616000, true,  false
            down,                   dialing,  100, 1000, 600000, true,  false
            synced since the halt,  admitted, 100,  992, 616000, true,  true
            still syncing,          admitted, 100,     ,       , false, false
            """)
    void judgesTheStandbyDuringALongHalt(
            String name,
            String state,
            long sinceSeconds,
            Long height,
            Long signedMs,
            boolean hasBlocks,
            boolean canTakeOver) {
        firstSignedMs = 600_000;
        standbyHasBlocks = hasBlocks;
        ClusterReport report =
                report(relay("val-2", 0, id -> link(id, NODE, state, sinceSeconds, height, signedMs, false)));

        assertThat(depending(report, "val-1", report).isEmpty()).as(name).isEqualTo(canTakeOver);
    }

    @Test
    void aDeadNodeOrRelayCanLeaveWhateverTheStandbyDoes() {
        RelayReport stuck = relay("val-2", 0, id -> link(id, NODE, "admitted", 600, 992L, 16_000L, false));
        for (RelayReport dead : List.of(
                relay("val-1", 0, id -> link(id, NODE, "dialing", 1, 1000L, 2_000L, true)),
                relay("val-1", 6_000, id -> link(id, NODE, "admitted", 600, 1000L, 100L, false)))) {
            ClusterReport report = report(List.of(dead, stuck));

            assertThat(depending(report, "val-1", report)).isEmpty();
        }
    }

    @Test
    void aDirectNodeReplacesTheNodeOfARelayAndTheOtherWayAround() {
        String address = "tcp://10.0.0.6:26658";
        direct = List.of(link("one", address, "admitted", 600, 1008L, 100L, false));

        assertThat(depending(report(), "val-1", report())).isEmpty();
        assertThat(depending(report(), address, report())).containsExactly("one");
    }

    @Test
    void oneNodeOfARelayLeavesByItsPort() {
        assertThat(depending(report(), "val-1:27101", report())).containsExactly("one");
        assertThat(depending(report(), "val-1:27102", report())).isEmpty();
    }

    @Test
    void aDirectLinkThatWaitsAtTheSamePortReplacesTheRelay() {
        direct = List.of(link("one", "tcp://10.0.0.5:27101", "parked", 600, null, null, false));
        assertThat(depending(report(), "val-1:27101", report())).isEmpty();

        direct = List.of(link("one", "tcp://10.0.0.5:26658", "parked", 600, null, null, false));
        assertThat(depending(report(), "val-1:27101", report())).containsExactly("one");
    }

    @Test
    void aLinkThatWaitsAtAStuckNodeReplacesNothing() {
        direct = List.of(
                link("one", "tcp://10.0.0.6:27101", "admitted", 600, 992L, 16_000L, false),
                link("one", "tcp://10.0.0.6:27101", "parked", 600, null, null, false));

        assertThat(depending(report(), "val-1:27101", report())).containsExactly("one");
    }

    @Test
    void aNodeOfAnotherChainNeitherWorksNorReplacesAnything() {
        UnsignedRequests refusal = new UnsignedRequests(
                ReasonCode.WRONG_CHAIN.word(), "not on two", "vote", true, 1, 1000, null, null, false, "two");
        direct = List.of(new LinkFactsBuilder("one", "tcp://10.0.0.6:27102", "admitted")
                .sinceSeconds(600)
                .lastAsked("5000/0/precommit")
                .reasons(new LinkReasons(null, refusal, null, null, null))
                .build());

        assertThat(depending(report(), "tcp://10.0.0.6:27102", report())).isEmpty();
        assertThat(depending(report(), "val-1:27101", report())).containsExactly("one");
    }

    private List<String> depending(ClusterReport first, String name, ClusterReport later) {
        List<LeavingNode> leaving =
                LeavingNode.in(first, chains.stream().collect(Collectors.toMap(id -> id, id -> Set.of(name))));
        return LeavingNode.notReplaced(leaving, later, (node, other) -> standbyHasBlocks).stream()
                .map(LeavingNode::chainId)
                .toList();
    }

    @Test
    void aHostWithFortyNodesDownIsOneWarning() {
        chains = IntStream.range(0, 40).mapToObj(i -> "chain-" + i).toList();
        ClusterReport report = report(relay("val-2", 0, id -> link(id, NODE, "dialing", 1, 900L, 500_000L, true)));

        assertThat(warnings(report)).singleElement().satisfies(warning -> {
            assertThat(warning.sentence()).contains("val-2", "37 more");
            assertThat(warning.remedies())
                    .containsAll(chains.stream().map(Remedy::startNode).toList());
        });
    }

    @Test
    void aDeadHostIsOneWarningAlsoAfterTheMembersHaveForgottenItsRelay() {
        ClusterReport silent = report(relay("val-2", 60_000, id -> link(id, NODE, "admitted", 9, 990L, 100L, false)));
        ClusterReport forgotten = AdminJson.read(AdminJson.bytes(report()), ClusterReport.class);

        for (ClusterReport report : List.of(silent, forgotten)) {
            assertThat(report.verdict().signing()).isTrue();
            assertThat(warnings(report))
                    .singleElement()
                    .satisfies(warning -> assertThat(warning.remedies()).contains(Remedy.startRelay("val-2")));
            assertThat(report.assessment().unfitStandbys("one")).isEqualTo(1);
        }
    }

    @Test
    void aRetiredHostIsNotMissed() {
        declared = List.of("val-1");

        assertThat(warnings(report())).isEmpty();
    }

    @Test
    void aNodeThatRestartedDuringAHaltIsNotBehind() {
        firstSignedMs = 120_000;

        assertThat(warnings(report(relay("val-2", 0, id -> link(id, NODE, "admitted", 100, null, null, false)))))
                .isEmpty();
    }

    @Test
    void aDirectNodeIsJudgedUnlessItMayBeTheNodeOfTheRelay() {
        declared = List.of("val-1");
        direct = List.of(link("one", "tcp://10.0.0.6:26658", "parked", 600, null, null, false));
        assertThat(warnings(report())).isEmpty();

        direct = List.of(link("one", "tcp://10.0.0.6:26658", "dialing", 600, null, null, true));
        assertThat(warnings(report()))
                .singleElement()
                .satisfies(warning -> assertThat(warning.sentence()).contains("10.0.0.6"));
    }

    private static List<Advice> warnings(ClusterReport report) {
        return report.assessment().warnings().map(SigningVerdict::line).toList();
    }

    private static LinkFacts link(
            String chain, String node, String state, long sinceSeconds, Long height, Long signedMs, boolean failed) {
        return new LinkFactsBuilder(chain, node, state)
                .sinceSeconds(sinceSeconds)
                .requests(1)
                .lastAsked(height == null ? null : height + "/0/precommit")
                .lastError(failed ? REFUSED : null)
                .answers(new MemberFacts.Answers(signedMs, 0, 0, null, false, null))
                .build();
    }

    private RelayReport relay(String name, long heardMs, Function<String, LinkFacts> link) {
        return new RelayReportBuilder(name, name + ".example", "1")
                .heardMs(heardMs)
                .certificateUntil("2030-01-01T00:00:00Z")
                .links(chains.stream().map(link).toList())
                .build();
    }

    private ClusterReport report(RelayReport second) {
        return report(List.of(first(), second));
    }

    private ClusterReport report() {
        return report(List.of(first()));
    }

    private RelayReport first() {
        return relay("val-1", 0, id -> link(id, NODE, "admitted", 600, 1000L, firstSignedMs, false));
    }

    private ClusterReport report(List<RelayReport> relays) {
        List<DefinedChain> defined = chains.stream()
                .map(id -> new DefinedChain(id, false, null, null, "AA", null, null, declared, null))
                .toList();
        MemberFacts facts = new MemberFactsBuilder("1")
                .links(direct)
                .keys(chains.stream()
                        .map(id -> new MemberFacts.Key(id, "aa", true))
                        .toList())
                .follows("a")
                .relays(relays)
                .configuration("/a/raftkms.toml")
                .chains(new ChainFacts(
                        true, List.of(), List.of(), List.of(), defined, List.of(), List.of(), null, null))
                .build();
        LedgerReport.Mark mark = new LedgerReport.Mark(1000, 0, "precommit");
        List<KeyReport> keys = chains.stream()
                .map(id -> new KeyReportBuilder(id, "ed25519", "aa", "AA")
                        .enrolment("new")
                        .mark(mark)
                        .reservations(1)
                        .state("enrolled")
                        .guesses(null)
                        .build())
                .toList();
        ClusterReport.Member a =
                new ClusterReport.Member("a", "0a", "a:26670", "leader", true, null, null, facts, false);
        return new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                "a",
                1,
                1,
                1,
                List.of(a),
                keys,
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }
}
