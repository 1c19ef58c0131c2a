package io.raftkms.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.StateFile.HorcruxStateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses field names, order and quoting of Horcrux' {@code SignState}; one name changed after v3.0. */
class HorcruxStateFileTest {
    private static final String DIR = "statefiles/after-precommit/";

    @ParameterizedTest
    @ValueSource(strings = {"nonce_public", "ephemeral_public"})
    void provenBytesAreKeptForTheirChainAndKey(String nonce) throws Exception {
        PrivValidatorKeyFile key = PrivValidatorKeyFile.parse(Vectors.read(DIR + "priv_validator_key.json"));
        PrivValidatorStateFile signed = PrivValidatorStateFile.parse(Vectors.read(DIR + "priv_validator_state.json"));

        StateFile read = StateFile.parse(horcrux(signed, nonce));

        assertThat(read).isInstanceOf(HorcruxStateFile.class);
        assertThat(read.kind()).hasToString("Horcrux state file");
        assertThat(read.at()).isEqualTo(signed.at());
        assertThat(ImportedState.of(read, "state-468", key.publicKey()))
                .isEqualTo(new ImportedState.Reusable(
                        signed.at(), signed.last().orElseThrow().signBytes()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nonce_public", "ephemeral_public"})
    void fileBeforeTheFirstSignatureIsRead(String nonce) throws Exception {
        StateFile read = StateFile.parse(text("{\"height\":\"0\",\"round\":\"0\",\"step\":0,\"" + nonce + "\":null}"));

        assertThat(read.at()).isEqualTo(HeightRoundStep.ZERO);
        assertThat(read.last()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"nonce_public\":\"AAAA\",\"vote_ext_signature\":\"AAAA\"",
                "\"nonce_public\":\"AAAA\"",
                "\"ephemeral_public\":\"AAAA\""
            })
    void shareFileWithoutAWholeSignatureIsAFloor(String own) throws Exception {
        StateFile read = StateFile.parse(text("{\"height\":\"7\",\"round\":\"1\",\"step\":2," + own
                + ",\"signature\":\"AAAA\",\"signbytes\":\"00FF\"}"));

        assertThat(ImportedState.of(read, "c", SecretSeed.copyOf(new byte[32]).ed25519PublicKey()))
                .isInstanceOfSatisfying(
                        ImportedState.FloorOnly.class,
                        floor -> assertThat(floor.at()).isEqualTo(new HeightRoundStep(7, 1, Step.PREVOTE)));
    }

    @Test
    void onlyAShareFileMayHaveASignatureThatDoesNotVerify() throws Exception {
        ConsensusPublicKey own = PrivValidatorKeyFile.parse(Vectors.read(DIR + "priv_validator_key.json"))
                .publicKey();
        ConsensusPublicKey other = SecretSeed.copyOf(new byte[32]).ed25519PublicKey();
        HorcruxStateFile file = HorcruxStateFile.parse(
                horcrux(PrivValidatorStateFile.parse(Vectors.read(DIR + "priv_validator_state.json")), "nonce_public"));

        assertThat(file.whyForeign("c_priv_validator_state.json", own, false)).isEmpty();
        assertThat(file.whyForeign("renamed.json", own, false)).isEmpty();
        assertThat(file.whyForeign("c_priv_validator_state.json", other, true))
                .get()
                .asString()
                .contains("different validator");
        assertThat(file.whyForeign("c_share_sign_state.json.bak", other, false)).isEmpty();
        assertThat(file.whyForeign("renamed.json", other, true)).isEmpty();
        assertThat(file.whyForeign("renamed.json", other, false))
                .get()
                .asString()
                .contains("CHAIN_share_sign_state.json");
    }

    /** Horcrux 3.3.2 wrote the file: it has a signature and sign bytes, both empty. */
    @Test
    void fileAfterStateSetIsAFloor() throws Exception {
        StateFile read = StateFile.parse(Vectors.read("statefiles/horcrux-after-state-set.json"));

        assertThat(ImportedState.of(read, "c", SecretSeed.copyOf(new byte[32]).ed25519PublicKey()))
                .isInstanceOfSatisfying(
                        ImportedState.FloorOnly.class,
                        floor -> assertThat(floor.at()).isEqualTo(new HeightRoundStep(20, 0, Step.ofNumber(0))));
    }

    @Test
    void namesMistakesOfManualEditing() {
        assertRefused(
                "{\"height\":7,\"round\":\"0\",\"step\":2,\"nonce_public\":null}",
                FileProblem.BAD_VALUE,
                "height",
                "quotes");
        assertRefused(
                "{\"height\":\"7\",\"round\":0,\"step\":2,\"nonce_public\":null}",
                FileProblem.BAD_VALUE,
                "round",
                "quotes");
        assertRefused(
                "{\"height\":\"7\",\"round\":\"0\",\"step\":4,\"nonce_public\":null}",
                FileProblem.BAD_VALUE,
                "step",
                "3");
        assertRefused(
                "{\"height\":\"7\",\"round\":\"0\",\"step\":2,\"nonce_public\":null,\"block_id\":null}",
                FileProblem.CONTRADICTION,
                "block_id",
                "Horcrux");
        assertRefused(
                "{\"height\":\"7\",\"round\":\"0\",\"step\":2,\"nonce_public\":null,\"ephemeral_public\":null}",
                FileProblem.CONTRADICTION,
                "ephemeral_public",
                "nonce_public");
        assertRefused(
                "{\"height\":\"7\",\"round\":\"0\",\"step\":2,\"nonce_public\":null,\"hight\":\"8\"}",
                FileProblem.UNKNOWN_FIELD,
                "hight",
                "unknown field");
    }

    private static void assertRefused(String content, FileProblem problem, String field, String words) {
        assertThatExceptionOfType(FileFormatException.class)
                .isThrownBy(() -> StateFile.parse(text(content)))
                .withMessageContaining(words)
                .satisfies(refused -> {
                    assertThat(refused.problem()).isEqualTo(problem);
                    assertThat(refused.field()).isEqualTo(field);
                });
    }

    private static byte[] horcrux(PrivValidatorStateFile file, String nonce) {
        PrivValidatorStateFile.Signed last = file.last().orElseThrow();
        return text(String.format(
                Locale.ROOT,
                "{\n  \"height\": \"%d\",\n  \"round\": \"%d\",\n  \"step\": %d,\n  \"%s\": null,\n"
                        + "  \"signature\": \"%s\",\n  \"signbytes\": \"%s\"\n}",
                file.at().height(),
                file.at().round(),
                file.at().step().number(),
                nonce,
                Base64.getEncoder().encodeToString(last.signature().toByteArray()),
                HexFormat.of().withUpperCase().formatHex(last.signBytes().toByteArray())));
    }

    private static byte[] text(String content) {
        return content.getBytes(StandardCharsets.UTF_8);
    }
}
