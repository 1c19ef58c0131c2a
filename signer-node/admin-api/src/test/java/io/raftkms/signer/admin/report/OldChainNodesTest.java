package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport.Lowered;
import io.raftkms.signer.admin.api.LedgerReport.Mark;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The mark was lowered from height 1000 to 0. */
@NullMarked
class OldChainNodesTest {
    @Test
    void namesTheNodeAtTheOldHeightsAndDoesNotBlameTheOther() {
        ClusterReport report = report(relay("val-1", 12, 600, 20_000), relay("val-2", 1001, 600, 100));

        assertThat(report.assessment().judge("one").orElseThrow().unfitStandbys())
                .extracting(StandbyNodes.Unfit::fault, StandbyNodes.Unfit::relay)
                .containsExactly(tuple(StandbyNodes.Fault.OLD_CHAIN, "val-2"));
        assertThat(StandbyNodes.warnings(report))
                .extracting(Problem::subject)
                .containsExactly(new Problem.Subject("one", null, "val-2"));
    }

    @Test
    void nodeThatIsStuckBelowTheOldMarkIsTheOneAtFault() {
        ClusterReport report = report(relay("val-1", 900, 600, 90_000), relay("val-2", 1001, 600, 100));

        assertThat(StandbyNodes.warnings(report))
                .extracting(Problem::subject)
                .containsExactly(new Problem.Subject("one", null, "val-1"));
    }

    @Test
    void requestFromBeforeTheNodesRestartDoesNotCount() {
        ClusterReport report = report(relay("val-1", 12, 600, 100), relay("val-2", 1000, 5, 20_000));

        assertThat(StandbyNodes.warnings(report)).isEmpty();
        assertThat(AskedHeight.of("one", MembersReport.of(report)))
                .containsExactly(new AskedHeight("behind relay val-1", 12));
    }

    private static RelayReport relay(String name, long height, long connectedSeconds, long signedMs) {
        LinkFacts link = new LinkFactsBuilder("one", "tcp://127.0.0.1:27101", "admitted")
                .sinceSeconds(connectedSeconds)
                .requests(1)
                .lastAsked(height + "/0/precommit")
                .answers(new MemberFacts.Answers(signedMs, 0, 0, null, false, null))
                .build();
        return new RelayReportBuilder(name, name + ".example", "1")
                .certificateUntil("2030-01-01T00:00:00Z")
                .links(List.of(link))
                .build();
    }

    private static ClusterReport report(RelayReport... relays) {
        MemberFacts facts = new MemberFactsBuilder("1")
                .keys(List.of(new MemberFacts.Key("one", "aa", true)))
                .follows("a")
                .relays(List.of(relays))
                .configuration("/a/raftkms.toml")
                .build();
        Mark old = new Mark(1000, 0, "precommit");
        KeyReport key = new KeyReportBuilder("one", "ed25519", "aa", "AA")
                .enrolment("new")
                .mark(old)
                .lowering(new Lowered(7, old, new Mark(0, Integer.MAX_VALUE, "precommit"), true, "reset"))
                .reservations(1)
                .state("enrolled")
                .build();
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
                List.of(key),
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }
}
