package io.raftkms.signer.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scrape targets that a change of membership prints. */
class SeenMembersTest {
    private final SeenMembers seen = new SeenMembers();

    @Test
    void aRemovedMemberKeepsTheAddressThatItHasReported() {
        seen.note(List.of(member("a", "10.0.0.1", "0.0.0.0:26680"), member("c", "10.0.0.3", "0.0.0.0:9100")));
        seen.note(List.of(member("c", "10.0.0.3", null), member("d", "[fd00::4]", "[::]:26680")));

        assertThat(rows())
                .extracting(SeenMembersTest::change)
                .containsExactly("remove 10.0.0.3:9100", "add [fd00::4]:26680");
    }

    @Test
    void theAddressOfALostMemberIsOnlyAGuess() {
        seen.note(List.of(member("a", "10.0.0.1", "0.0.0.0:26680"), member("c", "10.0.0.3", null)));
        seen.note(List.of(member("d", "10.0.0.4", "10.0.0.4:26680")));

        assertThat(rows()).extracting(SeenMembersTest::change).containsExactly("remove ?", "add 10.0.0.4:26680");
        assertThat(rows().get(0)).contains("10.0.0.3:26680");
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.3, 0.0.0.0:26680", "10.0.0.2, 0.0.0.0:9100", "10.0.0.2, 127.0.0.1:26680"})
    void nothingIsGuessedIfTheMembersDiffer(String host, String listen) {
        seen.note(List.of(
                member("a", "10.0.0.1", "0.0.0.0:26680"), member("b", host, listen), member("c", "10.0.0.3", null)));

        assertThat(rows().get(0)).contains("10.0.0.3").doesNotContain("10.0.0.3:");
    }

    @Test
    void aMemberAtTheSameAddressKeepsTheTarget() {
        seen.note(List.of(member("c", "10.0.0.3", "0.0.0.0:26680"), member("d", "10.0.0.3", "0.0.0.0:26680")));

        assertThat(rows()).extracting(SeenMembersTest::change).containsExactly("keep 10.0.0.3:26680");
    }

    @Test
    void loopbackOnTwoHostsIsTwoTargets() {
        seen.note(List.of(member("c", "10.0.0.3", "127.0.0.1:26680"), member("d", "10.0.0.4", "127.0.0.1:26680")));

        assertThat(rows())
                .extracting(SeenMembersTest::change)
                .containsExactly("remove 127.0.0.1:26680", "add 127.0.0.1:26680");
        assertThat(rows().get(1)).contains("10.0.0.4").doesNotContain("10.0.0.4:");
    }

    @Test
    void whatIsNoAddressIsNotPrinted() {
        seen.note(List.of(member("d", "10.0.0.4", "x:1\n  add  other:1")));

        assertThat(rows()).extracting(SeenMembersTest::change).containsExactly("remove ?", "add ?");
    }

    /** The rows for the replacement of c by d. */
    private List<String> rows() {
        StringWriter printed = new StringWriter();
        seen.targets(Optional.of("c"), Optional.of("d")).print(new PrintWriter(printed));
        return printed.toString().lines().filter(line -> line.startsWith("  ")).toList();
    }

    private static String change(String row) {
        return String.join(" ", List.of(row.strip().split(" +")).subList(0, 2));
    }

    /** @param listen null for a member that does not answer */
    private static ClusterReport.Member member(String name, String host, String listen) {
        return new ClusterReport.Member(
                name,
                "0123abcd0123abcd",
                host + ":26670",
                "follower",
                listen != null,
                null,
                null,
                listen == null
                        ? null
                        : new MemberFactsBuilder("0.4.0").httpListen(listen).build(),
                false);
    }
}
