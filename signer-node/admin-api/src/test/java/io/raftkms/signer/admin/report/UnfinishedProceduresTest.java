package io.raftkms.signer.admin.report;

import static io.raftkms.signer.admin.report.ReportSketch.ADDRESS;
import static io.raftkms.signer.admin.report.ReportSketch.CHAIN;
import static io.raftkms.signer.admin.report.ReportSketch.KEY;
import static io.raftkms.signer.admin.report.ReportSketch.key;
import static io.raftkms.signer.admin.report.ReportSketch.link;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.PreparedNode;
import io.raftkms.signer.admin.report.ProcedureFacts.InheritedKey;
import io.raftkms.signer.admin.report.ProcedureFacts.Renamed;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A procedure that has a step left is listed with that step, and no longer once it is finished or given up. */
class UnfinishedProceduresTest {
    private static final List<InheritedKey> INHERITED = List.of(new InheritedKey(CHAIN, KEY));
    private static final LedgerReport.Mark FLOOR = new LedgerReport.Mark(7, Integer.MAX_VALUE, "precommit");
    private static final String RECOVER = "state recover --chain-id chain-1";
    private static final String TAKE_OVER = "chain take-over chain-1";

    private final ReportSketch cluster = new ReportSketch();

    @Test
    void recoveryIsDownFromTheFirstStartUntilTheMarkIsConfirmed() {
        recover();
        cluster.defined = false;
        assertUnfinishedRecovery();
        assertThat(cluster.steps()).containsExactly(RECOVER);

        cluster.defined = true;
        assertUnfinishedRecovery();
        assertThat(cluster.steps()).containsExactly(RECOVER);

        cluster.keys.add(key(FLOOR, 0, "paused", true, true));
        assertUnfinishedRecovery();
        assertThat(cluster.steps()).containsExactly(RECOVER + " --rpc URL");
        cluster.observe(9, false, 0.1, false);
        assertThat(cluster.steps()).containsExactly(RECOVER);
        cluster.observed = List.of();

        cluster.keys.set(0, key(FLOOR, 0, "enrolled", true, false));
        assertUnfinishedRecovery();

        cluster.keys.set(0, key(new LedgerReport.Mark(12, 0, "precommit"), 2, "enrolled", false, false));
        cluster.links.add(link("tcp://10.0.0.5:26658", "12/0/precommit", 500L, null));
        assertThat(cluster.report().assessment().unfinishedRecoveries()).isEmpty();
        assertThat(cluster.verdict()).isEqualTo(Verdict.OK);
    }

    @Test
    void recoveredChainThatIsPausedSealedOrRemovedIsFinished() {
        recover();
        cluster.keys.add(key(FLOOR, 0, "paused", true, false));
        assertThat(cluster.report().assessment().unfinishedRecoveries()).isEmpty();
        assertThat(cluster.verdict()).isEqualTo(Verdict.DEGRADED);

        cluster.keys.set(0, key(FLOOR, 0, KeyReport.SEALED, true, true));
        assertThat(cluster.report().assessment().unfinishedRecoveries()).isEmpty();
        assertThat(cluster.verdict()).isEqualTo(Verdict.OK);

        cluster.keys.clear();
        cluster.removed = true;
        assertThat(cluster.report().assessment().unfinishedRecoveries()).isEmpty();
        assertThat(cluster.verdict()).isEqualTo(Verdict.OK);
    }

    @Test
    void growthIsDownUntilEveryChainIsImported() {
        cluster.procedures.put("b", new ProcedureFacts(List.of(), INHERITED, List.of(), List.of()));

        for (boolean defined : List.of(false, true)) {
            cluster.defined = defined;
            assertThat(cluster.verdict()).isEqualTo(Verdict.DOWN);
            assertThat(cluster.steps()).isEmpty();
            assertThat(cluster.report().overview().problems())
                    .anyMatch(problem -> problem.next().contains("raftkms 0.3.1"));
            assertThat(cluster.report().assessment().unfinishedRecoveries()).isEmpty();
        }
        cluster.removed = true;
        assertThat(cluster.verdict()).isEqualTo(Verdict.OK);
    }

    @Test
    void preparedChainNeedsItsKeyOnEveryMember() {
        assertThat(cluster.verdict()).isEqualTo(Verdict.OK);

        cluster.withoutKey.add("c");

        assertThat(cluster.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(cluster.steps()).containsExactly("chain push chain-1", TAKE_OVER);
        assertThat(cluster.report().verdict().warnings())
                .as("what the pods' readiness reads")
                .isEmpty();
    }

    @Test
    void nodeOfAPreparedChainIsSilentIfNoMemberHearsItAlthoughTheLeaderNeverDid() {
        seesNodes("b", new PreparedNode(CHAIN, "one", true), new PreparedNode(CHAIN, "two", false));
        seesNodes("c", new PreparedNode(CHAIN, "one", false));
        assertThat(cluster.verdict()).isEqualTo(Verdict.OK);

        seesNodes("c", new PreparedNode(CHAIN, "one", true));
        assertThat(cluster.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(cluster.steps()).containsExactly(TAKE_OVER);
        assertThat(cluster.line().chainState()).isEqualTo(ChainState.PREPARED);
        assertThat(cluster.report().assessment().unready()).isEmpty();
    }

    @Test
    void renameThatHasSealedTheOldIdIsListed() {
        cluster.procedures.put(
                "a", new ProcedureFacts(List.of(), List.of(), List.of(new Renamed(CHAIN, "old-1", false)), List.of()));
        assertThat(cluster.steps()).containsExactly("chain rename old-1 chain-1");

        cluster.procedures.put(
                "a", new ProcedureFacts(List.of(), List.of(), List.of(new Renamed(CHAIN, "old-1", true)), List.of()));
        assertThat(cluster.steps()).containsExactly(TAKE_OVER);
    }

    @Test
    void replacementOfADeadMemberIsToBeRepeated() {
        cluster.members.add("d");
        cluster.silent.add("c");
        cluster.arrivals.put("d", new Arrival("d=d:26670,26671", List.of("c")));

        assertThat(cluster.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(cluster.steps()).containsExactly("cluster replace c d=d:26670,26671");
    }

    @Test
    void memberThatStopsAfterAnAdditionIsToBeStarted() {
        cluster.members.add("d");
        cluster.silent.add("c");
        cluster.arrivals.put("d", new Arrival("d=d:26670,26671", List.of()));
        assertThat(cluster.steps()).containsExactly("START_MEMBER");

        cluster.members.add("e");
        cluster.arrivals.put("e", new Arrival("e=e:26670,26671", List.of("c")));
        assertThat(cluster.steps()).containsExactly("START_MEMBER");
    }

    @Test
    void arrivalEndsWithTheNextChangeOfMembership() {
        MemberSettings.Member a = member("a", "one");
        MemberSettings.Member c = member("c", "three");
        MemberSettings.Member d = member("d", "four");
        MemberSettings.Member atHostOfC = member("d", "three");
        List<MemberSettings.Member> all = List.of(a, c, d);
        Set<MemberId> heard = Set.of(a.id());

        assertThat(Arrival.of(d, all, all, heard)).contains(new Arrival("d=four:26670,26671", List.of("c")));
        assertThat(Arrival.of(atHostOfC, List.of(a, atHostOfC), List.of(a, c, atHostOfC), heard))
                .map(Arrival::unheard)
                .contains(List.of("c"));
        assertThat(Arrival.of(d, all, List.of(a, d), heard)).isEmpty();
        assertThat(Arrival.of(d, all, List.of(a, c, d, member("e", "five")), heard))
                .isEmpty();
    }

    private static MemberSettings.Member member(String name, String host) {
        return new MemberSettings.Member(new MemberId(name, "0123456789abcdef"), host, 26670, 26671, false);
    }

    /** Only another member than the asked one knows of the recovery, and its ledger stays behind. */
    private void recover() {
        cluster.procedures.put("b", new ProcedureFacts(INHERITED, List.of(), List.of(), List.of()));
        cluster.recovered = List.of(new ChainFacts.Recovered(CHAIN, ADDRESS));
    }

    private void seesNodes(String member, PreparedNode... nodes) {
        cluster.procedures.put(member, new ProcedureFacts(List.of(), List.of(), List.of(), List.of(nodes)));
    }

    private void assertUnfinishedRecovery() {
        ClusterReport report = cluster.report();
        assertThat(report.overview().severity()).isEqualTo(Verdict.DOWN);
        assertThat(report.assessment().unfinishedRecoveries()).containsExactly(CHAIN);
        assertThat(report.verdict().signing()).isFalse();
        assertThat(report.health().healthy()).isTrue();
    }
}
