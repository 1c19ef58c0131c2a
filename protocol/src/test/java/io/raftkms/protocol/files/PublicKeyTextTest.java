package io.raftkms.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class PublicKeyTextTest {
    @ParameterizedTest
    @EnumSource(KeyType.class)
    void readsEveryFormThatItWrites(KeyType type) {
        ConsensusPublicKey key = SecretSeed.random(type, new SecureRandom()).publicKey();

        assertThat(PublicKeyText.parse(key.hex())).isEqualTo(key);
        assertThat(PublicKeyText.parse(PublicKeyText.hex(key))).isEqualTo(key);
        assertThat(PublicKeyText.parse(key.typePrefix() + PublicKeyText.base64(key) + "\n"))
                .isEqualTo(key);
        assertThat(PublicKeyText.parse(PublicKeyText.cosmosJson(key))).isEqualTo(key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"polygon", "secp256k1eth", "gno", "berachain", "sei"})
    void readsTheJsonOfNodes(String node) throws Exception {
        byte[] file = Vectors.read("nodefiles/" + node + "/priv_validator_key.json");
        ConsensusPublicKey key = PrivValidatorKeyFile.parse(file).publicKey();
        JsonNode shown = Vectors.json(file).get("pub_key");

        assertThat(PublicKeyText.parse(shown.toString())).isEqualTo(key);
        assertThat(PublicKeyText.parse("{\"result\":{\"validator_info\":{\"pub_key\":" + shown + "}}}"))
                .isEqualTo(key);
    }

    @Test
    void readsBech32OfBothAminoVersions() throws Exception {
        ConsensusPublicKey key = PrivValidatorKeyFile.parse(Vectors.read("nodefiles/gno/priv_validator_key.json"))
                .publicKey();
        String gno =
                "gpub1pggj7ard9eg82cjtv4u52epjx56nzwgjyg9zpq4xa23u9a5gx94rhjt3dwvypyth20u8erhrjzkl98q6m2na5qgahtwpx7";

        assertThat(PublicKeyText.parse(PublicKeyText.bech32(key, "cosmosvalconspub")))
                .isEqualTo(key);
        assertThat(PublicKeyText.parse(gno)).isEqualTo(key);
        assertThat(PublicKeyText.parse("{\"validator_key\":{\"pub_key\":\"" + gno + "\"}}"))
                .isEqualTo(key);
    }

    @Test
    void bytesWithoutATypeAreNeverASecp256k1ethKey() {
        ConsensusPublicKey key =
                SecretSeed.random(KeyType.SECP256K1_ETH, new SecureRandom()).publicKey();

        assertThat(PublicKeyText.parse(PublicKeyText.base64(key)))
                .isEqualTo(new ConsensusPublicKey(KeyType.SECP256K1, key.bytes()))
                .isNotEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{type:c2VjcmV0}|single quotes",
                "{\"priv_key\":{\"value\":\"c2VjcmV0\"}}|private key",
                "{\"type\":\"tendermint/PrivKeyEd25519\",\"value\":\"c2VjcmV0\"}|public key type",
                "{\"type\":\"ed25519\",\"value\":\"c2VjcmV0\"}|32 bytes, not 6",
                "{\"other\":\"c2VjcmV0\"}|no usable public key",
                "c2VjcmV0|6 bytes",
                "c2VjcmV0!|neither hexadecimal nor base64",
                "c2VjcmV0:00|before the colon",
                "c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0|compressed BLS12-381",
                "g1cra3gu38lpcqgdw4fwpemrnr0ty4a9kmu83amx|an address is not enough"
            })
    void namesTheCauseWithoutRepeatingTheText(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PublicKeyText.parse(text))
                .withMessageContaining(cause)
                .withMessageNotContaining("c2VjcmV0");
    }
}
