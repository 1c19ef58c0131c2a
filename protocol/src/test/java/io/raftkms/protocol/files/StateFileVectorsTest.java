package io.raftkms.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile.Signed;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Key and state files written by CometBFT at several stages. */
class StateFileVectorsTest {
    private static final JsonNode EXPECTED = Vectors.json("statefiles/expected.json");
    private static final String CHAIN = EXPECTED.get("chain_id").stringValue(null);

    static Stream<Arguments> directories() {
        return Vectors.elements(EXPECTED.get("states"))
                .map(state -> Arguments.of(state.get("dir").stringValue(null), state));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("directories")
    void readsKeyAndWritesItBack(String dir, JsonNode expected) throws Exception {
        byte[] content = Vectors.read("statefiles/" + dir + "/priv_validator_key.json");

        PrivValidatorKeyFile key = PrivValidatorKeyFile.parse(content);

        assertThat(key.publicKey().type()).hasToString(expected.get("key_type").stringValue(null));
        assertThat(key.publicKey().bytes()).isEqualTo(Vectors.hex(expected.get("public_key")));
        assertThat(ConsensusAddress.of(key.publicKey()))
                .hasToString(expected.get("address").stringValue(null));
        assertThat(key.secret().copy())
                .isEqualTo(Vectors.hex(expected.get("seed")).toByteArray());
        assertThat(key.encode()).isEqualTo(content);
        assertThat(Vectors.json(key.encode())).isEqualTo(Vectors.json(content));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("directories")
    void readsStateAndWritesItBack(String dir, JsonNode expected) throws Exception {
        byte[] content = Vectors.read("statefiles/" + dir + "/priv_validator_state.json");

        PrivValidatorStateFile state = PrivValidatorStateFile.parse(content);

        assertThat(state.at()).isEqualTo(at(expected));
        assertThat(state.last().isPresent())
                .isEqualTo(!expected.get("signature").isNull());
        state.last().ifPresent(last -> {
            assertThat(last.signature()).isEqualTo(Vectors.hex(expected.get("signature")));
            assertThat(last.signBytes()).isEqualTo(Vectors.hex(expected.get("sign_bytes")));
        });
        assertThat(state.encode()).isEqualTo(content);
        assertThat(StateFile.parse(content)).isEqualTo(state);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("directories")
    void signatureVerifiesAndIsReusable(String dir, JsonNode expected) throws Exception {
        ConsensusPublicKey key = key(dir).publicKey();
        PrivValidatorStateFile state = state(dir);

        ImportedState imported = ImportedState.of(state, CHAIN, key);

        if (state.last().isEmpty()) {
            assertThat(imported).isEqualTo(new ImportedState.NothingSigned());
            return;
        }
        assertThat(SignatureVerifier.of(key)
                        .verifies(
                                state.last().get().signBytes(),
                                state.last().get().signature()))
                .isTrue();
        assertThat(imported)
                .isEqualTo(new ImportedState.Reusable(at(expected), Vectors.hex(expected.get("sign_bytes"))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("directories")
    void softsignReadsKeyFileOfEveryType(String dir, JsonNode expected) throws Exception {
        SecretSeed secret =
                SoftsignKey.parse(SoftsignFormat.JSON, Vectors.read("statefiles/" + dir + "/priv_validator_key.json"));

        assertThat(secret.publicKey().bytes()).isEqualTo(Vectors.hex(expected.get("public_key")));
    }

    /** Signing is deterministic, so raftkms makes the signature that the node made. */
    @Test
    void signsAsTheNodeDid() throws Exception {
        String dir = "secp256k1-after-prevote";
        Signed last = state(dir).last().orElseThrow();

        assertThat(Secp256k1.sign(
                        key(dir).publicKey(),
                        key(dir).secret().copy(),
                        last.signBytes().toByteArray()))
                .isEqualTo(last.signature().toByteArray());
    }

    private static PrivValidatorKeyFile key(String dir) throws FileFormatException {
        return PrivValidatorKeyFile.parse(Vectors.read("statefiles/" + dir + "/priv_validator_key.json"));
    }

    private static PrivValidatorStateFile state(String dir) throws FileFormatException {
        return PrivValidatorStateFile.parse(Vectors.read("statefiles/" + dir + "/priv_validator_state.json"));
    }

    private static HeightRoundStep at(JsonNode expected) {
        return new HeightRoundStep(
                expected.get("height").longValue(),
                expected.get("round").intValue(),
                Step.ofNumber(expected.get("step").intValue()));
    }
}
