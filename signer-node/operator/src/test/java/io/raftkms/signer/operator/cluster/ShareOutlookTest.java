package io.raftkms.signer.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.admin.report.SampleShares;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareOutlookTest {
    @Test
    void advisesAHigherThresholdForAFifthMember() {
        assertThat(String.join("\n", outlook(3, "a b c d e:empty").guarantees()))
                .containsSubsequence(
                        "3 of 4",
                        "1 member may fail",
                        "WARNING",
                        "share of e",
                        "3 of 5",
                        "run on 3 of a, b, c, d:",
                        "raftkms cluster shares reshare -c a.toml --threshold 4 --holders a,b,c,d,e");
    }

    @Test
    void advisesOnlyARepairWhileADeadMemberIsReplaced() {
        assertThat(String.join("\n", outlook(2, "a b c:down d:empty").guarantees()))
                .contains("assumes a share on c", "no member may fail", "raftkms cluster shares repair d -c a.toml")
                .doesNotContain("reshare");
    }

    @Test
    void waitsForTheNewMemberButNotForADeadOne() {
        assertThat(outlook(2, "a b c d:down").knowsSharesOf(List.of("a", "b", "d")))
                .isFalse();
        assertThat(outlook(2, "a b c:down d:empty").knowsSharesOf(List.of("a", "b", "d")))
                .isTrue();
    }

    @Test
    void saysNothingAboutWholeKeys() {
        assertThat(outlook(2, "a:whole b:whole c:whole").guarantees()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a:refreshed b c              | true  | is now useless
            a b c                        | false | may still be valid. The members have not finished
            a:refreshed b c:unfinished   | false | may still be valid. The members have not finished
            a:refreshed b c:former       | false | is still valid. The members have not finished
            a:refreshed b c:down         | false | Start or replace c
            a:former b w:witness         | true  | reshare -c a.toml --threshold 2 --holders a,b --allow-no-spare
            a:former b c:empty           | true  | Give another member a share
            """)
    void callsARemovedShareUselessOnlyIfEveryMemberSaysSo(String after, boolean settled, String text) {
        KeyTable before = SampleShares.of(2, "a b c x").assessment().keys();

        assertThat(outlook(2, after).isSettled("x", before)).isEqualTo(settled);
        assertThat(String.join("\n", outlook(2, after).removedShare("x", before)))
                .contains(text);
    }

    private static ShareOutlook outlook(int threshold, String members) {
        return new ShareOutlook(SampleShares.of(threshold, members), "a.toml");
    }
}
