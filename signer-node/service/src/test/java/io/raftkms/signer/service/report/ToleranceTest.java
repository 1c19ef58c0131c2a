package io.raftkms.signer.service.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.service.api.AdminJson;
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
            """)
    void countsTheMajorityAndTheShares(int threshold, String members, int mayFail, String now, String always) {
        ClusterReport sent = SampleShares.of(threshold, members);

        Tolerance.Summary tolerance =
                AdminJson.read(AdminJson.bytes(sent), ClusterReport.class).tolerance();

        assertThat(tolerance.mayFail()).isEqualTo(mayFail);
        assertThat(String.join("", tolerance.neededNow())).isEqualTo(now);
        assertThat(String.join("", tolerance.neededAlways())).isEqualTo(always);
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
