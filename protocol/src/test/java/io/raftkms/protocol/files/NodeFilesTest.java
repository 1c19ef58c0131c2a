package io.raftkms.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/**
 * The key and state files that throw-away nodes wrote: 0xPolygon/cometbft v0.3.8-polygon, CometBFT v0.40.1 with a
 * secp256k1eth key, gnolang/gno chain/sapphire, berachain/cometbft bera-v1.x, sei-chain v6.6.2, greenfield-cometbft v1.3.2
 * and celestia-core v0.40.8.
 */
class NodeFilesTest {
    @ParameterizedTest
    @CsvSource({
        "polygon,SECP256K1_ETH_UNCOMPRESSED",
        "secp256k1eth,SECP256K1_ETH",
        "gno,ED25519",
        "berachain,BLS12_381",
        "sei,ED25519",
        "greenfield,ED25519",
        "celestia,ED25519"
    })
    void keyFileIsWrittenBackAsTheNodeWroteIt(String node, KeyType type) throws Exception {
        PrivValidatorKeyFile key = new PrivValidatorKeyFile(ImportedKey.parse(keyFile(node), false));

        assertThat(key.publicKey().type()).isEqualTo(type);
        assertThat(Vectors.json(node.equals("gno") ? key.encodeAmino() : key.encode()))
                .isEqualTo(Vectors.json(keyFile(node)));
    }

    @ParameterizedTest
    @CsvSource({
        "polygon,polygon-test-1",
        "secp256k1eth,stock40-test-1",
        "gno,gno-test-1",
        "berachain,berachain-test-1",
        "sei,sei-test-1",
        "greenfield,greenfield-test-1",
        "celestia,celestia-test-1"
    })
    void stateFileProvesItsKeyAndIsWrittenBackAsTheNodeWroteIt(String node, String chainId) throws Exception {
        PrivValidatorStateFile state = (PrivValidatorStateFile) StateFile.parse(stateFile(node));

        assertThat(ImportedState.of(state, chainId, publicKey(node))).isInstanceOf(ImportedState.Reusable.class);
        assertThat(ImportedState.of(state, "other-1", publicKey(node))).isInstanceOf(ImportedState.Foreign.class);
        assertThat(Vectors.json(node.equals("gno") ? state.encodeAmino() : state.encode()))
                .isEqualTo(Vectors.json(stateFile(node)));
    }

    @Test
    void olderPolygonFileIsToldFromSecp256k1ByItsPublicKey() throws Exception {
        String older = new String(keyFile("polygon"), StandardCharsets.US_ASCII)
                .replace("cometbft/", "tendermint/")
                .replace("Secp256k1eth", "Secp256k1");

        assertThat(PrivValidatorKeyFile.parse(ascii(older)).publicKey()).isEqualTo(publicKey("polygon"));
    }

    @Test
    void secp256k1ethFileWithTheNamesOfSecp256k1IsRefused() {
        String renamed = new String(keyFile("secp256k1eth"), StandardCharsets.US_ASCII).replace("k1eth", "k1");

        assertThatExceptionOfType(FileFormatException.class)
                .isThrownBy(() -> PrivValidatorKeyFile.parse(ascii(renamed)))
                .withMessageContaining("address");
    }

    @Test
    void stateOfASecp256k1ethKeyIsForeignToSecp256k1WithTheSameBytes() throws Exception {
        ConsensusPublicKey plain = new ConsensusPublicKey(
                KeyType.SECP256K1, publicKey("secp256k1eth").bytes());

        assertThat(ImportedState.of(StateFile.parse(stateFile("secp256k1eth")), "stock40-test-1", plain))
                .isInstanceOf(ImportedState.Foreign.class);
    }

    @Test
    void aminoFileWithAnotherAddressIsRefused() {
        ObjectNode file = (ObjectNode) Vectors.json(keyFile("gno"));
        file.put("address", "g1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqluuxe");

        assertThatExceptionOfType(FileFormatException.class)
                .isThrownBy(() -> PrivValidatorKeyFile.parse(ascii(file.toString())))
                .withMessageContaining("g1cra3gu38lpcqgdw4fwpemrnr0ty4a9kmu83amx");
    }

    @ParameterizedTest
    @ValueSource(strings = {"polygon", "secp256k1eth"})
    void encryptedKeyKeepsItsType(String node) throws Exception {
        Passphrase passphrase = Passphrase.ofFile(ascii("a long passphrase"));
        byte[] content = EncryptedKeyFile.of(ImportedKey.parse(keyFile(node), false), passphrase, new SecureRandom())
                .encode();

        EncryptedKeyFile read = EncryptedKeyFile.parse(content);

        assertThat(read.publicKey()).contains(publicKey(node));
        assertThat(read.open(passphrase).publicKey()).isEqualTo(publicKey(node));
    }

    private static ConsensusPublicKey publicKey(String node) throws FileFormatException {
        return PrivValidatorKeyFile.parse(keyFile(node)).publicKey();
    }

    private static byte[] keyFile(String node) {
        return Vectors.read("nodefiles/" + node + "/priv_validator_key.json");
    }

    private static byte[] stateFile(String node) {
        return Vectors.read("nodefiles/" + node + "/priv_validator_state.json");
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
