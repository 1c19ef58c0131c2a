package io.raftkms.signer.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.IdentityKeyText;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.signer.program.ShareScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The key commands with the files of other nodes and signers. */
class ForeignKeyFilesTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The secret 1, whose address on Ethereum is well known. */
    private static final String ONE = "0x" + "0".repeat(63) + "1";

    private static final String ADDRESS_OF_ONE = "0x7e5f4552091a69125d5dfcb7b8c2659029395bdf";

    private ShareScene scene;

    @BeforeEach
    void files(@TempDir Path directory) throws IOException {
        scene = ShareScene.in(directory);
    }

    @Test
    void bareSecretBecomesAKeyOnlyOfTheTypeThatIsNamed() throws Exception {
        write("one", ONE);

        assertThat(scene.fails(12, "softsign import @/one @/none")).contains("RK-1204", "--algorithm");
        assertThat(scene.works("softsign import --algorithm secp256k1eth @/one @/eth"))
                .contains(ADDRESS_OF_ONE, "public key  secp256k1eth:");
        assertThat(scene.works("softsign import --algorithm secp256k1eth_uncompressed @/one @/long"))
                .contains(ADDRESS_OF_ONE);
        assertThat(scene.works("softsign import --algorithm secp256k1 @/one @/plain"))
                .doesNotContainIgnoringCase(ADDRESS_OF_ONE.substring(2));
        assertThat(scene.fails(12, "softsign import --algorithm secp256k1 @/eth @/none"))
                .contains("a key of type secp256k1eth");
        assertThat(scene.file("none")).doesNotExist();
    }

    @Test
    void jsonOfShowNamesTheSameKey() throws Exception {
        scene.works("softsign keygen --algorithm secp256k1eth @/eth");

        assertThat(PublicKeyText.parse(scene.works("softsign show --json @/eth")))
                .isEqualTo(PrivValidatorKeyFile.parse(read("eth")).publicKey());
        assertThat(scene.fails(
                        2,
                        "softsign empty-share --threshold 2 @/none --public-key "
                                + scene.works("softsign show --json @/eth")
                                        .strip()
                                        .replace(" ", "")))
                .contains("only Ed25519 keys");
    }

    @Test
    void exportInAminoIsReadBack() throws Exception {
        scene.works("softsign export -f amino @/key @/amino");
        scene.works("softsign keygen --algorithm secp256k1 @/other");

        String address = JSON.readTree(read("amino")).get("address").asString();
        assertThat(scene.works("softsign show --prefix g @/amino"))
                .contains(address)
                .isEqualTo(scene.works("softsign show --prefix g @/key"));
        assertThat(scene.fails(2, "softsign export -f amino @/other @/none")).contains("only for ed25519");
    }

    @Test
    void shareOfHorcrux2IsConverted() throws Exception {
        ObjectNode v3 = (ObjectNode) JSON.readTree(read("cosigner_2/horcrux-1_shard.json"));
        ObjectNode v2 = JSON.createObjectNode().put("rsa_key", "A".repeat(3132)).put("id", 2);
        v2.set("pub_key", v3.get("pubKey"));
        v2.set("secret_share", v3.get("privateShard"));
        write("share.json", v2.toString());

        scene.works("softsign import --threshold 2 @/share.json @/v2");
        scene.works("softsign import --threshold 2 " + ShareScene.shard(2) + " @/v3");

        assertThat(scene.works("softsign show @/share.json")).contains("Horcrux shard", ShareScene.HORCRUX_ADDRESS);
        assertThat(scene.file("v2")).hasSameBinaryContentAs(scene.file("v3"));
    }

    @Test
    void identityOfCosmosKmsIsAnIdentityAndNoConsensusKey() throws Exception {
        scene.works("softsign export @/key @/whole");
        write(
                "identity.json",
                ((ObjectNode) JSON.readTree(read("whole"))).retain("priv_key").toString());

        assertThat(scene.fails(12, "softsign import @/identity.json @/none"))
                .contains("RK-1212", "identity.json of cosmos/kms", "secret_key");
        assertThat(IdentityKeyText.parse(read("identity.json")).publicKey())
                .isEqualTo(PrivValidatorKeyFile.parse(read("whole")).publicKey());
    }

    private byte[] read(String name) throws IOException {
        return Files.readAllBytes(scene.file(name));
    }

    private void write(String name, String content) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(scene.file(name), content), PosixFilePermissions.fromString("rw-------"));
    }
}
