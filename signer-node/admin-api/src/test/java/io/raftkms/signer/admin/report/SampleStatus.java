package io.raftkms.signer.admin.report;

import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import java.util.List;

/** The status of a cluster whose member a leads, with one enrolled key and one link. */
public final class SampleStatus {
    private SampleStatus() {}

    /**
     * @param publicKey of the enrolled key, in lower-case hex
     * @param link state of the link, as {@code admitted}
     */
    public static ClusterReport ready(String publicKey, String link) {
        MemberFacts.Answers signed = new MemberFacts.Answers(2_000L, 0, 0, null, false, null);
        LinkFacts one = new LinkFactsBuilder("chain-1", "tcp://10.0.0.5:26658", link)
                .sinceSeconds(5)
                .requests(9)
                .lastAsked("7/0/precommit")
                .roundTripMs(0.4)
                .answers(signed)
                .build();
        MemberFacts facts = new MemberFactsBuilder("0.4.0")
                .links(List.of(one))
                .keys(List.of(new MemberFacts.Key("chain-1", publicKey, true)))
                .build();
        return new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                "a",
                3,
                57,
                57,
                List.of(
                        new ClusterReport.Member("a", "0a", "10.0.0.11:26670", "leader", true, 7L, null, facts, false),
                        new ClusterReport.Member("b", "0b", "10.0.0.12:26670", "follower", true, 8L, 4L, null, false),
                        new ClusterReport.Member(
                                "c", "000000000000000c", "10.0.0.13:26670", "unknown", false, null, null, null, false)),
                List.of(key("chain-1", publicKey, "enrolled")),
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }

    /** A cluster whose member a leads, with these chains; those in {@code paused} are paused, and the others sign. */
    public static ClusterReport withChains(List<String> chains, List<String> paused) {
        MemberFacts.Answers signed = new MemberFacts.Answers(2_000L, 0, 0, null, false, null);
        MemberFacts facts = new MemberFactsBuilder("0.4.0")
                .links(chains.stream()
                        .map(chain -> new LinkFactsBuilder(chain, "tcp://10.0.0.5:26658", "admitted")
                                .sinceSeconds(5)
                                .requests(9)
                                .lastAsked("7/0/precommit")
                                .roundTripMs(0.4)
                                .answers(signed)
                                .build())
                        .toList())
                .keys(chains.stream()
                        .map(chain -> new MemberFacts.Key(chain, "00", true))
                        .toList())
                .build();
        List<KeyReport> keys = chains.stream()
                .map(chain -> key(chain, "00", paused.contains(chain) ? "paused" : "enrolled"))
                .toList();
        ClusterReport.Member a =
                new ClusterReport.Member("a", "0a", "10.0.0.11:26670", "leader", true, 7L, null, facts, false);
        return new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                "a",
                3,
                57,
                57,
                List.of(a),
                keys,
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }

    /** The same cluster, as another member than the leader shows it. */
    public static ClusterReport askedOf(String member) {
        ClusterReport ready = ready("00", "parked");
        return new ClusterReport(
                true,
                null,
                null,
                ready.clusterId(),
                member,
                ready.leader(),
                ready.term(),
                ready.commitIndex(),
                ready.appliedIndex(),
                ready.members(),
                ready.keys(),
                ready.unusedKeys(),
                SampleHealth.HEALTHY,
                null);
    }

    /** The same cluster, which does not sign. */
    public static ClusterReport notReady(String cause, String next) {
        ClusterReport ready = ready("00", "parked");
        return new ClusterReport(
                false,
                cause,
                next,
                ready.clusterId(),
                ready.self(),
                null,
                ready.term(),
                ready.commitIndex(),
                ready.appliedIndex(),
                ready.members(),
                ready.keys(),
                ready.unusedKeys(),
                SampleHealth.of(false, cause, next),
                null);
    }

    private static KeyReport key(String chain, String publicKey, String state) {
        LedgerReport.Mark mark = new LedgerReport.Mark(7, 0, "precommit");
        return new KeyReportBuilder(chain, "ed25519", publicKey, "A6F4BC32")
                .enrolment("new chain")
                .mark(mark)
                .reservations(3)
                .state(state)
                .guesses(null)
                .build();
    }
}
