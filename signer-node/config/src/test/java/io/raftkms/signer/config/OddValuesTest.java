package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftkms.signer.config.ClusterSettings.ClusterMemberTable;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Whatever value a key of the file has, the result is a configuration or a problem with its place, never an exception.
 */
class OddValuesTest {
    private static final List<Table> TABLES = List.of(
            ClusterSettings.TABLE,
            ClusterMemberTable.TABLE,
            ChainSettings.TABLE,
            ValidatorSettings.TABLE,
            SoftsignSettings.TABLE,
            TlsSettings.TABLE,
            HttpSettings.TABLE,
            AdminSettings.TABLE,
            LogSettings.TABLE,
            AuditSettings.TABLE,
            DiskSettings.TABLE);

    private static final String SOUND = """
            [cluster]
            id = "x"
            self = "a"
            [[cluster.member]]
            name = "a"
            nonce = "0000000000000001"
            host = "10.0.0.1"
            [[chain]]
            id = "c-1"
            [[validator]]
            chain_id = "c-1"
            addr = "tcp://10.0.0.9:26658"
            secret_key = "secrets/kms-identity.key"
            [[providers.softsign]]
            chain_ids = ["c-1"]
            path = "secrets/c-1.key"
            """;

    private static final List<String> ODD = List.of(
            "\"\"",
            "\" \"",
            "\"/\"",
            "\".\"",
            "\"..\"",
            "\"a\\u0000b\"",
            "\"\u00fc \u2603\\n\"",
            "\"" + "x".repeat(5000) + "\"",
            "\"signer_b:1\"",
            "\"signer_b\"",
            "\"127.0.0.1:0\"",
            "\"127.0.0.1:70000\"",
            "\"[::1]:0\"",
            "\"[fe80::1%lo]:1\"",
            "\"::1\"",
            "\"0.0.0.0\"",
            "\"300.0.0.1\"",
            "\"tcp://[::1]:1\"",
            "\"unix://\"",
            "\"unix:///\"",
            "\"unix:///" + "x".repeat(200) + "\"",
            "\"http://[\"",
            "-1",
            "0",
            "1",
            "70000",
            "9223372036854775807",
            "1.5",
            "nan",
            "true",
            "1979-05-27",
            "[]",
            "[[]]",
            "[\"\"]",
            "{}");

    @Test
    void isReadOrRefusedWithItsPlace() {
        Path file = Path.of("/home/kms/raftkms.toml");
        assertThat(ConfigurationFile.parse(SOUND, file)).isInstanceOf(ConfigurationReading.Valid.class);
        for (Table table : TABLES) {
            for (Key<?> key : table.keys()) {
                for (String value : ODD) {
                    String text = with(table.heading(), key.name() + " = " + value + "\n", key.name());
                    assertThatCode(() -> {
                                if (ConfigurationFile.parse(text, file)
                                        instanceof ConfigurationReading.Invalid invalid) {
                                    assertThat(invalid.problems())
                                            .isNotEmpty()
                                            .noneMatch(one -> one.text().isBlank());
                                }
                            })
                            .as(table.heading() + " " + key.name() + " = " + value)
                            .doesNotThrowAnyException();
                }
            }
        }
    }

    /** Puts the line first under its heading, and removes other lines with the same key there. */
    private static String with(String heading, String line, String key) {
        int at = SOUND.indexOf(heading + "\n");
        if (at < 0) {
            return SOUND + heading + "\n" + line;
        }
        int begin = at + heading.length() + 1;
        int next = SOUND.indexOf("\n[", begin);
        int end = next < 0 ? SOUND.length() : next + 1;
        String others = SOUND.substring(begin, end).replaceFirst("(?m)^" + key + " = .*\\n", "");
        return SOUND.substring(0, begin) + line + others + SOUND.substring(end);
    }
}
