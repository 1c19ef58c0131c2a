package io.raftkms.signer.operator.homes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NetworkChoiceTest {
    private static final String ED25519_KEY = "11".repeat(32);
    private static final String POLYGON_KEY = "04" + "11".repeat(64);

    @Test
    void warnsIfTheKeyOrAKnownChainIdContradictsTheNetwork() {
        assertThat(doubt("greenfield", "mocha-4", ED25519_KEY).orElseThrow()).contains("needs network = \"celestia\"");
        assertThat(doubt("polygon", "own-1", ED25519_KEY).orElseThrow()).contains("not for Polygon");
    }

    @Test
    void saysNothingOtherwise() {
        assertThat(doubt("celestia", "mocha-4", ED25519_KEY)).isEmpty();
        assertThat(doubt("greenfield", "own-1", ED25519_KEY)).isEmpty();
        assertThat(doubt("polygon", "heimdallv2-137", POLYGON_KEY)).isEmpty();
    }

    private static Optional<String> doubt(String network, String chainId, String key) {
        return NetworkChoice.doubt(Network.named(network).orElseThrow(), chainId, ConsensusPublicKey.ofHex(key));
    }
}
