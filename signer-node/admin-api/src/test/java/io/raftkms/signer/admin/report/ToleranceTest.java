package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ToleranceTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2 | a b c                          |  1 | ''  | ''
            2 | a b c:old                      |  0 | ab  | ''
            2 | a:old b c                      |  0 | bc  | ''
            2 | a b c:empty                    |  0 | ab  | ''
            2 | a b c:deaf                     |  0 | ab  | ''
            2 | a b c l:listener,down          |  1 | ''  | ''
            2 | a:sealed b c:old               |  1 | ''  | ''
            2 | a b w:witness                  |  0 | ''  | ab
            2 | a b:down w:witness             | -1 | aw  | a
            2 | a b c d e                      |  2 | ''  | ''
            4 | a b c d e                      |  1 | ''  | ''
            3 | a b c d:down w:witness         |  0 | abc | ''
            2 | a:whole b:whole c              |  1 | ''  | ''
            2 | a:whole b:whole w:witness      |  1 | ''  | ''
            2 | a:whole v:witness w:witness    |  0 | ''  | a
            2 | a b:!c c                       |  0 | a   | ''
            2 | a b c:!a,!b                    |  0 | ab  | ''
            2 | a b:!a,!c c:!a                 |  0 | abc | ''
            2 | a:!c b:!c c:down               |  0 | ab  | ''
            2 | a:!l b c l:listener            |  1 | ''  | ''
            2 | a b:!c c d e                   |  1 | ''  | ''
            2 | a b:!c c d:!e e                |  0 | a   | ''
            4 | a b:!c c d e                   |  0 | ade | ''
            """)
    void countsTheMajorityAndTheShares(int threshold, String members, int mayFail, String now, String always) {
        ClusterReport sent = SampleShares.of(threshold, members);

        Tolerance.Summary tolerance =
                AdminJson.read(AdminJson.bytes(sent), ClusterReport.class).tolerance();

        assertThat(tolerance.mayFail()).isEqualTo(mayFail);
        assertThat(String.join("", tolerance.neededNow())).isEqualTo(now);
        assertThat(String.join("", tolerance.neededAlways())).isEqualTo(always);
    }

    /** Each word lists the members that have one chain's key. Member a leads. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            abc abc  |  1 | ''
            ab abc   |  1 | ''
            ab ab    |  1 | ''
            ab ac    |  0 | a
            ab bc    |  0 | b
            ab none  |  1 | ''
            ab ac bc | -1 | a
            """)
    void countsThatOneLeaderNeedsAllKeys(String holders, int mayFail, String now) {
        Tolerance.Summary tolerance =
                withWholeKeys(List.of(holders.split(" ", -1))).tolerance();

        assertThat(tolerance.mayFail()).isEqualTo(mayFail);
        assertThat(String.join("", tolerance.neededNow())).isEqualTo(now);
    }

    private static ClusterReport withWholeKeys(List<String> holders) {
        List<KeyReport> keys = IntStream.range(0, holders.size())
                .mapToObj(i -> new KeyReportBuilder("chain-" + i, "ed25519", SampleShares.KEY, "A6F4BC32")
                        .enrolment("new chain")
                        .mark(new LedgerReport.Mark(7, 0, "precommit"))
                        .reservations(3)
                        .state("enrolled")
                        .guesses(null)
                        .build())
                .toList();
        List<ClusterReport.Member> members = new ArrayList<>();
        for (ClusterReport.Member member :
                SampleShares.of(2, "a:whole b:whole c:whole").members()) {
            String name = member.name();
            List<MemberFacts.Key> held = IntStream.range(0, holders.size())
                    .mapToObj(i -> new MemberFacts.Key(
                            "chain-" + i, SampleShares.KEY, holders.get(i).contains(name)))
                    .toList();
            MemberPlace place =
                    new MemberPlace(false, 57, 4, List.of(), false, null, null, null, null, List.of(), false);
            MemberFacts facts = new MemberFactsBuilder("1")
                    .keys(held)
                    .place(place)
                    .follows("a")
                    .build();
            members.add(new ClusterReport.Member(
                    name, "0" + name, name + ":26670", member.role(), true, null, 0L, facts, false));
        }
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
                members,
                keys,
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }

    @Test
    void namesASiteThatHasTooManyOfTheShares() {
        assertThat(SampleShares.of(4, "a:fra b:fra c d e").tolerance().neededSites())
                .containsExactly("fra");
        assertThat(SampleShares.of(3, "a:fra b:fra c d e").tolerance().neededSites())
                .isEmpty();
    }

    @Test
    void advisesToStartTheHolderThatIsMissing() {
        assertThat(SampleShares.of(2, "a b:down w:witness").chains().get(0).next())
                .startsWith("a signature needs 2 shares, so start b.");
    }

    @Test
    void warnsOfAnOldShareInTheWordsThatStopUpgrades() {
        assertThat(SampleShares.of(2, "a b c:old").verdict().warnings())
                .singleElement()
                .asString()
                .startsWith("member c cannot sign");
        assertThat(SampleShares.of(2, "a b w:witness").verdict().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2,2,true", "2,3,false", "2,4,false", "3,4,true", "3,5,false", "4,5,true", "4,6,true", "4,7,false"})
    void stopsAnIntruderOnlyIfAllSetsOfSignersShareAnHonestMember(int threshold, int holders, boolean stops) {
        assertThat(new Quorum(threshold, holders, holders).stopsLeadingIntruder())
                .isEqualTo(stops);
    }
}
