package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import java.util.List;
import org.junit.jupiter.api.Test;

class RelayReportsTest {
    private static final String NODE = "tcp://127.0.0.1:26658";
    private static final long SILENT = RelayReports.SILENT.toMillis();

    @Test
    void singleRelayHasItsPlainName() {
        assertThat(titles(relay("10.0.0.5", "val-1:26679", 0), relay("10.0.0.5", "val-1:26679", 300)))
                .containsExactly("relay:node");
    }

    @Test
    void copiesOnTwoHostsAreToldApart() {
        assertThat(titles(relay("10.0.0.5", "val-1:26679", 0), relay("10.0.0.6", "val-2:26679", 0)))
                .containsExactly("relay:node@val-1:26679", "relay:node@val-2:26679");
        assertThat(titles(relay("10.0.0.5", "ubuntu:26679", 0), relay("10.0.0.6", "ubuntu:26679", 0)))
                .containsExactly("relay:node@10.0.0.5", "relay:node@10.0.0.6");
        assertThat(titles(relay("10.0.0.5", null, 0), relay("10.0.0.6", null, 0)))
                .containsExactly("relay:node@10.0.0.5", "relay:node@10.0.0.6");
    }

    @Test
    void oneProcessThatCallsFromSeveralAddressesIsOneCopy() {
        assertThat(titles(relay("10.0.0.5", "val-1:26679", 0, 7), relay("192.168.1.5", "val-1:26679", 0, 7)))
                .containsExactly("relay:node");
        assertThat(titles(relay("10.0.0.5", "val-1:26679", 0, 7), relay("192.168.1.5", "val-1:26679", 0, 8)))
                .hasSize(2);
    }

    @Test
    void copiesOnOneHostAreToldApart() {
        assertThat(titles(relay("10.0.0.5", "val-1:26679", 0), relay("10.0.0.5", "val-1:40001", 0)))
                .containsExactly("relay:node@val-1:26679", "relay:node@val-1:40001");
    }

    @Test
    void relayThatRestartsOnAnotherPortReplacesItself() {
        assertThat(titles(relay("10.0.0.5", "val-1:40001", SILENT), relay("10.0.0.5", "val-1:40002", 0)))
                .containsExactly("relay:node");
    }

    @Test
    void relayReplacesItselfAlsoIfItGotALinkAfterItsLastReport() {
        RelayReport before = relay("10.0.0.5", "val-1:40001", SILENT, 7).with(List.of());

        assertThat(titles(before, relay("10.0.0.5", "val-1:40002", 0, 8))).containsExactly("relay:node");
    }

    @Test
    void silentCopyStaysWhileNoOtherCopyHasItsNode() {
        RelayReport other = relay("10.0.0.5", "val-1:40002", 0, 8).with(List.of());

        assertThat(titles(relay("10.0.0.5", "val-1:40001", SILENT, 7), other)).hasSize(2);
    }

    @Test
    void reportsOfOneProcessThatAreEquallyOldAreOneCopy() {
        RelayReport linked = relay("10.0.0.5", "val-1:26679", 40, 7);

        assertThat(titles(linked, linked.with(List.of()))).containsExactly("relay:node");
    }

    @Test
    void relayCannotPutControlCharactersIntoTheStatus() {
        UnsignedRequests said = new UnsignedRequests("\u001b[2J", "a\nb", "\n", true, 1, -5, null, null, false, null);
        byte[] report = AdminJson.bytes(FromRelay.current(
                "1", List.of(link(new LinkReasons("\n", said, null, null))), List.of(), "host\n:1", 1));

        FromRelay read = FromRelay.read(report, List.of("chain-1"));

        assertThat(read.instance()).isNull();
        assertThat(read.links().get(0).reasons())
                .isEqualTo(new LinkReasons(
                        "unknown",
                        new UnsignedRequests("unknown", "a?b", "vote", true, 1, 0, null, null, false, null),
                        null,
                        null));
    }

    private static List<String> titles(RelayReport... reports) {
        return RelayReport.distinct(List.of(reports)).stream()
                .map(RelayReport::title)
                .toList();
    }

    private static RelayReport relay(String address, String instance, long heardMs) {
        return relay(address, instance, heardMs, null);
    }

    private static RelayReport relay(String address, String instance, long heardMs, Integer process) {
        return new RelayReport(
                "node",
                address,
                "1",
                heardMs,
                "2030-01-01T00:00:00Z",
                List.of(link(LinkReasons.NONE)),
                List.of(),
                instance,
                process,
                List.of("zone-1"),
                null,
                null,
                null);
    }

    private static LinkFacts link(LinkReasons reasons) {
        MemberFacts.Answers none = new MemberFacts.Answers(null, 0, 0, null, false, null);
        return new LinkFactsBuilder("chain-1", NODE, "admitted")
                .sinceSeconds(1)
                .requests(1)
                .answers(none)
                .reasons(reasons)
                .build();
    }
}
