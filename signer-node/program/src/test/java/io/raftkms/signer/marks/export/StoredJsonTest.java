package io.raftkms.signer.marks.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.storage.TrustFile;
import io.raftkms.signer.home.audit.AuditLine;
import io.raftkms.signer.home.definitions.SignedDefinition;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Signed and hashed JSON of earlier releases verifies, and is written again with the same bytes. Never renew a sample. */
class StoredJsonTest {
    @ParameterizedTest
    @ValueSource(strings = {"chain.definition", "relay.definition"})
    void definitionKeepsItsBytes(String name) throws IOException {
        SignedDefinition stored = SignedDefinition.read(ByteString.copyFrom(sample(name)));

        assertThat(Json.STRICT.writeValueAsBytes(stored.statement()))
                .isEqualTo(stored.envelope().statement());
    }

    @Test
    void bundleKeepsItsBytes() throws IOException {
        byte[] statement =
                SignedStatement.open(sample("marks.bundle"), "a bundle").statement();

        assertThat(Bundle.decode(statement).encoded()).isEqualTo(statement);
    }

    /** Its checksum covers the layout, also that of an empty object. */
    @Test
    void checkedFileKeepsItsBytes() throws IOException {
        byte[] stored = sample("trust.json");

        assertThat(TrustFile.read(stored).encode()).isEqualTo(stored);
    }

    /** The last line has the characters that a JSON library may escape in more than one way. */
    @Test
    void auditLinesKeepTheirBytes() throws Exception {
        List<String> lines = new String(sample("audit.jsonl"), UTF_8).lines().toList();

        assertThat(lines.getLast()).contains("\\uD83D\\uDE00");
        for (String line : lines) {
            assertThat(AuditLine.parse(line.getBytes(UTF_8)).text()).isEqualTo(line);
        }
    }

    private static byte[] sample(String name) throws IOException {
        try (InputStream in = StoredJsonTest.class.getResourceAsStream(name)) {
            return in.readAllBytes();
        }
    }
}
