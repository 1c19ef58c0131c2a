package io.raftkms.signer.marks.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MembersReport;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.admin.report.RelayReportBuilder;
import io.raftkms.signer.marks.origin.LostLinks;
import io.raftkms.signer.signing.link.LinkReasons;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The members a, b and c run on three hosts. */
@NullMarked
class LinkedNodesTest {
    private static final String FIRST = "tcp://10.0.0.5:26658";
    private static final String SECOND = "tcp://10.0.0.6:26658";
    private static final String LOCAL = "tcp://127.0.0.1:26658";

    private final ChainDraft chain =
            new ChainDraft("c", new RecordedKey(1).publicKey().hex(), null).sharedKey(true);
    private LostLinks lost = LostLinks.NONE;

    @Test
    void definedNodesCountOnceWhetherTheyAreDialedOrNot() {
        List<ChainDefinition> defined = List.of(chain.validators(List.of(FIRST))
                .relays(List.of(new RelayNode("val", 26658)))
                .definition());

        assertThat(count(defined, true, dials(), dials())).isEqualTo(2);
        assertThat(count(defined, true, dials(FIRST), dials(FIRST).relays(List.of(relay("10.0.0.7")))))
                .isEqualTo(2);
    }

    @Test
    void nodeOfTheLostClusterCountsAfterItWasReplaced() {
        List<ChainDefinition> defined = definedWith(FIRST);
        lose(definedWith(SECOND), "x.example", "y.example");

        assertThat(count(defined, false, dials(FIRST), dials(FIRST))).isEqualTo(2);
    }

    @Test
    void filesOfOtherMembersAndCopiesOfARelayAddNodes() {
        assertThat(count(List.of(), false, dials(FIRST), dials(SECOND))).isEqualTo(2);
        assertThat(count(List.of(), false, dials(), dials().relays(List.of(relay("10.0.0.7"), relay("10.0.0.8")))))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {LOCAL, "unix:///run/node.sock"})
    void localAddressIsAnotherNodeOnEachHost(String address) {
        assertThat(count(List.of(), false, dials(address), dials(address))).isEqualTo(3);
    }

    @Test
    void nodesOfOtherKeysDoNotCount() {
        assertThat(count(List.of(), false, dials(FIRST, SECOND), dials(FIRST, SECOND)))
                .isEqualTo(1);
        assertThat(count(List.of(), true, dials(FIRST, SECOND), dials(FIRST, SECOND)))
                .isEqualTo(2);
    }

    @Test
    void nodesBehindRelaysThatWereNotHeardStillCount() {
        assertThat(count(List.of(chain.definition()), true, dials(), dials())).isEqualTo(2);
        assertThat(count(List.of(), false, dials(), dials())).isEqualTo(1);
        assertThat(count(List.of(), true, dials(), dials())).isEqualTo(2);
    }

    @Test
    void nodesOnTheHostsOfLostMembersCountUnlessANewMemberHasTheHost() {
        lose(definedWith(LOCAL), "a.example", "fd00::1");

        assertThat(lost.hosts()).containsExactly("a.example", "fd00::1");
        assertThat(count(definedWith(LOCAL), false, dials(LOCAL), dials(LOCAL))).isEqualTo(4);
        assertThat(count(definedWith(FIRST), false, dials(FIRST), dials(FIRST))).isEqualTo(3);
    }

    @Test
    void lostMembersAddNoNodeThatAllHostsShare() {
        lose(definedWith(FIRST), "x.example", "y.example");

        assertThat(count(definedWith(FIRST), false, dials(FIRST), dials(FIRST))).isEqualTo(1);
        assertThat(count(definedWith(LOCAL), false, dials(LOCAL), dials(LOCAL))).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {LOCAL, "unix:///run/node.sock"})
    void lostFilesAreTakenToNameWhatThePresentFilesName(String address) {
        lose(List.of(), "x.example", "");

        assertThat(count(List.of(), false, dials(address), dials(address))).isEqualTo(5);
    }

    private List<ChainDefinition> definedWith(String node) {
        return List.of(chain.sharedKey(false).validators(List.of(node)).definition());
    }

    /** @param hosts of the lost members; an empty text if a member has no known address */
    private void lose(List<ChainDefinition> defined, String... hosts) {
        List<RecoveryRecord.Fenced> members = Stream.of(hosts)
                .map(host -> new RecoveryRecord.Fenced(
                        "old",
                        "wiped",
                        host.isEmpty() ? List.of() : List.of(host + ":26670: refused", host + ":26671: no such host")))
                .toList();
        lost = LostLinks.of(
                new RecoveryRecord(
                        "", "old", "new", "", "", 0, false, List.of(), members, List.of(), List.of(), defined,
                        List.of()),
                "c");
    }

    /** Member c does not answer. */
    private int count(List<ChainDefinition> defined, boolean sharedKey, MemberFactsBuilder a, MemberFactsBuilder b) {
        List<ClusterReport.Member> members = List.of(member("a", a.build()), member("b", b.build()), member("c", null));
        return LinkedNodes.of("c", defined.stream().findFirst(), lost, sharedKey, new MembersReport("a", "a", members))
                .count();
    }

    private static ClusterReport.Member member(String name, @Nullable MemberFacts facts) {
        return new ClusterReport.Member(
                name, "1", name + ".example:26670", "follower", facts != null, null, null, facts, false);
    }

    private static MemberFactsBuilder dials(String... nodes) {
        return new MemberFactsBuilder("1").links(links(nodes));
    }

    private static RelayReport relay(String host) {
        return new RelayReportBuilder("val", host, "1").links(links(LOCAL)).build();
    }

    private static List<LinkFacts> links(String... nodes) {
        return Stream.of(nodes)
                .map(node -> new LinkFacts("c", node, "dialing", 0, 0, null, null, null, null, LinkReasons.NONE, null))
                .toList();
    }
}
