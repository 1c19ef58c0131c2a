package io.raftkms.signer.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/** What a member accepts as the JSON of a definition, whoever has signed it. */
class ChainDefinitionTest {
    private final ChainDefinition chain = new ChainDraft(
                    "c-1", SecretSeed.random(new SecureRandom()).publicKey().hex(), null)
            .sharedKey(true)
            .definition();

    @Test
    void namesNetworkAddresses() throws IOException {
        assertThat(with("validators", "[\"tcp://10.0.0.5:26658\"]").validators())
                .containsExactly("tcp://10.0.0.5:26658");
        assertThat(with("rpc", "[\"https://node:443/\"]").rpc()).containsExactly("https://node:443");
        assertThat(with("relays", "[{\"relay\":\"r\",\"port\":1}]").relays())
                .isEqualTo(List.of(new ChainDefinition.RelayNode("r", 1)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    validators | ["unix:///run/node.sock"]                | Unix socket
                    validators | ["unix://node.sock"]                     | Unix socket
                    rpc        | ["unix:///run/rpc.sock"]                 | an rpc address
                    rpc        | ["file:///secrets/key"]                  | an rpc address
                    rpc        | ["https://user:word@node:443"]           | an rpc address
                    rpc        | ["https://node:443/token"]               | an rpc address
                    rpc        | ["https://node:443?token=1"]             | an rpc address
                    id         | "../raftkms.toml"                        | a chain id
                    relays     | [{"relay":"../r","port":1}]              | a relay name
                    relays     | [{"relay":"r","port":1,"host":"other"}]  | Unrecognized property "host"
                    module     | "/lib/device.so"                         | Unrecognized property "module"
                    secret_key | "secrets/other.key"                      | Unrecognized property "secret_key"
                    """)
    void namesNoPathModuleCredentialOrSocketAndNoHostForARelay(String field, String value, String why) {
        assertThatExceptionOfType(JacksonException.class)
                .isThrownBy(() -> with(field, value))
                .withMessageContaining(why);
    }

    private ChainDefinition with(String field, String value) {
        ObjectNode json = Json.STRICT.valueToTree(chain);
        json.set(field, Json.STRICT.readTree(value));
        return Json.STRICT.readValue(json.toString(), ChainDefinition.class);
    }
}
