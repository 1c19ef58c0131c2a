package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cloud service is called with TLS, or on this host. */
class CloudEndpointTest {
    private static final String AWS = """
        [[chain]]
        id = "c-1"
        [[providers.awskms]]
        chain_ids = ["c-1"]
        key = "alias/validator"
        endpoint = "%s"
        """;

    @ParameterizedTest
    @ValueSource(strings = {"https://kms.example", "http://127.0.0.1:14566", "http://localhost:1"})
    void safe(String endpoint) {
        assertThat(read(endpoint)).isInstanceOf(ConfigurationReading.Valid.class);
    }

    @Test
    void unsafe() {
        assertThat(read("http://kms.example"))
                .isInstanceOfSatisfying(
                        ConfigurationReading.Invalid.class,
                        invalid -> assertThat(invalid.problems())
                                .singleElement()
                                .asString()
                                .contains("needs https"));
    }

    private static ConfigurationReading read(String endpoint) {
        return ConfigurationFile.parse(AWS.formatted(endpoint), Path.of("/home-of-member/raftkms.toml"));
    }
}
