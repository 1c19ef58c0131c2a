package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.LinkFactsBuilder;
import io.raftkms.signer.admin.report.RelayReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharingNodesTest {
    private static final ChainDefinition CHAIN = new ChainDefinition(
            "chain-1",
            new RecordedKey(1).publicKey().hex(),
            null,
            List.of("10.0.0.5:26658"),
            List.of(new RelayNode("one", 26658), new RelayNode("pair", 26658), new RelayNode("pair", 26659)),
            List.of(),
            null,
            true,
            false,
            false,
            false,
            false,
            null,
            null,
            null,
            null,
            null);

    @ParameterizedTest
    @CsvSource({
        "tcp://10.0.0.5:26658, 1",
        "tcp://10.0.0.6:26658, 0",
        "relay:one, 1",
        "relay:pair, 2",
        "relay:other, 0",
        "unix:///run/node.sock, 2"
    })
    void definitionDeclaresTheNodes(String link, int nodes) {
        assertThat(SharingNodes.declared(true, Optional.of(CHAIN), link)).isEqualTo(nodes);
    }

    @Test
    void theOnlyListedNodeCanConflictOnlyWithItself() {
        ChainDefinition alone = new ChainDefinition(
                "chain-1",
                CHAIN.publicKey(),
                null,
                List.of("10.0.0.5:26658"),
                List.of(),
                List.of(),
                null,
                true,
                false,
                false,
                false,
                false,
                null,
                null,
                null,
                null,
                null);

        assertThat(SharingNodes.declared(true, Optional.of(alone), "tcp://10.0.0.5:26658"))
                .isZero();
    }

    @Test
    void withoutADefinitionSharedKeyDeclaresEveryLink() {
        assertThat(SharingNodes.declared(true, Optional.empty(), "relay:other")).isEqualTo(1);
        assertThat(SharingNodes.declared(false, Optional.empty(), "relay:other"))
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "relay:one, admitted, 500, true",
        "relay:one, dialing, 500, false",
        "relay:one, admitted, 4000, false",
        "relay:unheard, dialing, 500, true"
    })
    void nodeIsGoneIfItsRelaySaysSoOrIsSilent(String link, String state, long heardMs, boolean connected) {
        LinkFacts node = new LinkFactsBuilder("chain-1", "tcp://127.0.0.1:26658", state)
                .sinceSeconds(1)
                .requests(1)
                .build();
        RelayReport relay = new RelayReport(
                "one",
                "10.0.0.5",
                "1",
                heardMs,
                null,
                List.of(node),
                List.of(),
                null,
                null,
                List.of(node.chainId()),
                null,
                null,
                null);

        assertThat(SharingNodes.mayBeConnected("chain-1", link, List.of(), List.of(relay)))
                .isEqualTo(connected);
    }
}
