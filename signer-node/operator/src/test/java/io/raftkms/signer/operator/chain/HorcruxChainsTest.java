package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HorcruxChainsTest {
    @TempDir
    private Path home;

    @Test
    void homeOfHorcrux2HasOneChain() throws Exception {
        try (InputStream in = getClass().getResourceAsStream("/horcrux/cosigner_2/horcrux-1_shard.json")) {
            Files.writeString(
                    home.resolve("share.json"),
                    new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .replace("pubKey", "pub_key")
                            .replace("privateShard", "secret_share"));
        }
        Path state =
                Files.createFile(Files.createDirectory(home.resolve("state")).resolve("old-1_share_sign_state.json"));
        Files.writeString(home.resolve("config.yaml"), """
                chain-id: old-1
                cosigner:
                  threshold: 2
                  shares: 3
                chain-nodes:
                - priv-val-addr: tcp://127.0.0.1:4
                """);

        OldSigner old = new HorcruxChains(home, null);
        assertThat(old.chainIds().stream().map(old::chain)).singleElement().satisfies(chain -> {
            assertThat(chain.id()).isEqualTo("old-1");
            assertThat(chain.nodes()).containsExactly("tcp://127.0.0.1:4");
            assertThat(chain.stateFiles()).containsExactly(state);
            GivenKey key = ((IncomingChain.InFile) chain.key()).read().get();
            assertThat(key.share().orElseThrow().index()).isEqualTo(2);
            assertThat(key.threshold()).isEqualTo(2);
        });
    }

    @Test
    void otherYamlIsNamed() throws Exception {
        Files.writeString(home.resolve("config.yaml"), "chains: []\n");

        assertThatThrownBy(() -> new HorcruxChains(home, null)).hasMessageContainingAll("signMode", "chain-id");
    }
}
