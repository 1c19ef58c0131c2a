package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.report.MemberFacts.Answers;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbyRefusalsTest {
    private static final String ONE = "tcp://10.0.0.5:26658";
    private static final String TWO = "tcp://10.0.0.6:26658";
    private static final String MARK = "50/0/precommit";

    @ParameterizedTest
    @CsvSource({
        "CONFLICT,          proposal, 50/0/proposal, false",
        "CONFLICT,          vote,     50/0/prevote,  false",
        "HEIGHT_REGRESSION, vote,     9/0/prevote,   false",
        "HEIGHT_REGRESSION, proposal, 9/0/proposal,  false",
        "STEP_REGRESSION,   vote,     50/0/prevote,  false",
        "STEP_REGRESSION,   proposal, 50/0/proposal, true",
        "ABOVE_MAX_HEIGHT,  vote,     50/0/prevote,  true"
    })
    void refusalIsNoTroubleIfAnotherNodeWasSignedFor(ReasonCode code, String kind, String asked, boolean warns) {
        ClusterReport report = report(signing(ONE), refused(TWO, code, kind, asked));

        assertThat(report.sentence()).startsWith("SIGNING");
        assertThat(refusalWarnings(report)).hasSize(warns ? 1 : 0);
    }

    @Test
    void refusalsOfOneNodeThroughTwoLinksStay() {
        assertThat(refusalWarnings(report(signing(ONE), refused(ONE, ReasonCode.CONFLICT, "vote", MARK))))
                .hasSize(1);
    }

    @Test
    void nodesBelowARaisedMarkDoNotCoverForEachOther() {
        ClusterReport report = report(
                refused(ONE, ReasonCode.HEIGHT_REGRESSION, "vote", "9/0/prevote"),
                refused(TWO, ReasonCode.HEIGHT_REGRESSION, "vote", "9/0/prevote"));

        assertThat(report.sentence()).startsWith("NOT SIGNING: every vote of chain-1 is refused");
    }

    @Test
    void laggingNodeIsTroubleOnceTheOtherHasLongBeenSilent() {
        LinkFacts gone = link(ONE, "dialing", MARK, 2 * HeldLink.QUIET_MS, LinkReasons.NONE);

        assertThat(report(gone, refused(TWO, ReasonCode.HEIGHT_REGRESSION, "vote", "9/0/prevote"))
                        .sentence())
                .startsWith("NOT SIGNING: every vote of chain-1 is refused");
    }

    @Test
    void lostRaceForAProposalIsForgottenAfterTheOtherNodeIsRetired() {
        UnsignedRequests old = unsigned(ReasonCode.CONFLICT, "proposal", "9/0/proposal", HeldLink.QUIET_MS);

        assertThat(refusalWarnings(report(link(TWO, "admitted", MARK, 100, new LinkReasons(null, null, old, null)))))
                .isEmpty();
    }

    private static List<String> refusalWarnings(ClusterReport report) {
        return report.verdict().warnings().stream()
                .filter(warning -> warning.contains("refuse"))
                .toList();
    }

    private static LinkFacts signing(String node) {
        return link(node, "admitted", MARK, 500, LinkReasons.NONE);
    }

    /** Votes were signed after a refused proposal. */
    private static LinkFacts refused(String node, ReasonCode code, String kind, String asked) {
        UnsignedRequests refusal = unsigned(code, kind, asked, 100);
        return kind.equals("vote")
                ? link(node, "admitted", asked, 5_000, new LinkReasons(null, refusal, null, null))
                : link(node, "admitted", MARK, 50, new LinkReasons(null, null, refusal, null));
    }

    private static UnsignedRequests unsigned(ReasonCode code, String kind, String asked, long agoMs) {
        return new UnsignedRequests(code.word(), code.summary(), kind, true, 3, agoMs, asked, MARK, false, null);
    }

    private static LinkFacts link(String node, String state, String asked, long signedMs, LinkReasons reasons) {
        Answers answers = new Answers(signedMs, 0, 0, null, false, null);
        return new LinkFactsBuilder("chain-1", node, state)
                .sinceSeconds(600)
                .requests(9)
                .lastAsked(asked)
                .answers(answers)
                .reasons(reasons)
                .build();
    }

    private static ClusterReport report(LinkFacts... links) {
        MemberFacts facts = new MemberFactsBuilder("1")
                .links(List.of(links))
                .keys(List.of(new MemberFacts.Key("chain-1", "aa", true)))
                .build();
        ClusterReport.Member leader =
                new ClusterReport.Member("a", "0a", "a:26670", "leader", true, null, null, facts, false);
        LedgerReport.Mark mark = new LedgerReport.Mark(50, 0, "precommit");
        KeyReport key = new KeyReportBuilder("chain-1", "ed25519", "aa", "AA")
                .enrolment("new")
                .mark(mark)
                .reservations(1)
                .state("enrolled")
                .guesses(null)
                .build();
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
                List.of(leader),
                List.of(key),
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }
}
