package io.raftkms.signer.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** How a signed definition stores {@code stop_on_foreign_signature}. */
@NullMarked
class StoredStopTest {
    /** The setting as 0.3.1 declares it. */
    record Released(boolean stopOnForeignSignature) {}

    @ParameterizedTest
    @CsvSource({", false, true, false", "true, true, true, true", "false, null, false, false"})
    void onlyAnExplicitFalseTurnsItOff(@Nullable Boolean named, String json, boolean stops, boolean stopsInRelease)
            throws IOException {
        String key = SecretSeed.random(new SecureRandom()).publicKey().hex();
        ChainDefinition chain = new ChainDraft("c", key, null)
                .stopOnForeignSignature(Optional.ofNullable(named))
                .definition();

        byte[] stored = Json.STRICT.writeValueAsBytes(chain);

        ObjectNode fields = (ObjectNode) Json.STRICT.readTree(stored);
        assertThat(fields.has("stored_stop")).isFalse();
        assertThat(fields.retain("stop_on_foreign_signature"))
                .hasToString("{\"stop_on_foreign_signature\":" + json + "}");
        assertThat(Json.STRICT.treeToValue(fields, Released.class)).isEqualTo(new Released(stopsInRelease));
        assertThat(Json.STRICT.readValue(stored, ChainDefinition.class)).isEqualTo(chain);
        assertThat(chain.stopOnForeignSignature()).isEqualTo(stops);
    }

    @ParameterizedTest
    @CsvSource({", true", "true, true", "false, false"})
    void printedChainSaysWhatAppliesAndDiffersInNothingElse(@Nullable Boolean named, boolean stops) throws IOException {
        String key = SecretSeed.random(new SecureRandom()).publicKey().hex();
        ChainDefinition chain = new ChainDraft("c", key, null)
                .stopOnForeignSignature(Optional.ofNullable(named))
                .definition();

        String printed = PrintedJson.text(chain);

        ObjectNode sent = (ObjectNode) Json.STRICT.readTree(AdminJson.bytes(chain));
        assertThat(Json.STRICT.readTree(printed)).isEqualTo(sent.put("stop_on_foreign_signature", stops));
        assertThat(AdminJson.read(AdminJson.bytes(chain), ChainDefinition.class))
                .isEqualTo(chain);
    }
}
