package io.raftkms.signer.cli.chain;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.protocol.network.Network;
import io.raftkms.signer.service.api.ChainDraft;
import io.raftkms.signer.service.report.ClusterReport;
import io.raftkms.signer.service.report.MemberFacts;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyHoldersTest {
    @Test
    void olderMemberNeedsAnUpgradeOnlyForANetworkThatItDoesNotKnow() {
        assertThatThrownBy(() -> requireOfOlderMember("greenfield"))
                .hasMessageContaining("on c does not support network = \"greenfield\"");
        assertThatCode(() -> requireOfOlderMember("celestia")).doesNotThrowAnyException();
    }

    private static void requireOfOlderMember(String network) {
        MemberFacts facts = new MemberFacts(
                "0.1.0", List.of(), List.of(), null, null, null, null, null, null, "a", List.of(), null, null);
        KeyHolders.requireNewEnough(
                List.of(new ClusterReport.Member("c", "0c", "10.0.0.1:26670", "follower", true, 7L, null, facts)),
                new ChainDraft("chain-1", "11".repeat(32), null)
                        .network(Network.named(network))
                        .definition());
    }
}
