package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.noise.PeerId;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.signer.config.ValidatorSettings;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValidatorAddressTest {
    private static final String PEER_ID = "12D3KooWP4mK6axGLmcthpUGMeq5ZnF3rxZHYeCTkxeKkW6JF9QS";
    private static final Path HOME = Path.of("/home/a");
    private static final String ID = "0123456789abcdef0123456789abcdef01234567";

    @Test
    void readsTcp() {
        assertThat(ValidatorAddress.parse("tcp://node.example.com:26658", HOME))
                .contains(new ValidatorAddress.Tcp(Optional.empty(), "node.example.com", 26_658));
    }

    /** Containers have such names, and this connection has no certificate that would have to contain the name. */
    @Test
    void readsANameWithAnUnderscore() {
        assertThat(ValidatorAddress.parse("tcp://osmosis_node:26658", HOME))
                .contains(new ValidatorAddress.Tcp(Optional.empty(), "osmosis_node", 26_658));
    }

    @Test
    void readsPinnedTcp() {
        assertThat(ValidatorAddress.parse("tcp://" + ID.toUpperCase(java.util.Locale.ROOT) + "@10.0.0.1:1", HOME))
                .contains(new ValidatorAddress.Tcp(Optional.of(NodeId.parse(ID)), "10.0.0.1", 1));
    }

    @Test
    void readsUnix() {
        assertThat(ValidatorAddress.parse("unix:///run/node.sock", HOME))
                .contains(new ValidatorAddress.Unix(Path.of("/run/node.sock")));
    }

    @Test
    void relativeSocketPathStartsAtHome() {
        assertThat(ValidatorAddress.parse("unix://node.sock", HOME))
                .contains(new ValidatorAddress.Unix(Path.of("/home/a/node.sock")));
    }

    @Test
    void addressWithoutASchemeIsTcpAsForTheNodeItself() {
        assertThat(ValidatorAddress.parse("host:26658", HOME))
                .contains(new ValidatorAddress.Tcp(Optional.empty(), "host", 26_658));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tcp://host:26658",
                "tcp://" + ID + "@host:26658",
                "tcp://[::1]:26658",
                "tcp://[fe80::1%eth0]:1",
                "noise://" + PEER_ID + "@[fd00::1]:26658",
                "noise://" + ID + "@host:26658",
                "unix:///run/node.sock"
            })
    void printsWhatItRead(String text) {
        assertThat(ValidatorAddress.parse(text, HOME).orElseThrow()).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host",
                "tcp://host",
                "tcp://:26658",
                "tcp://host:0",
                "tcp://host:65536",
                "tcp://abc@host:1",
                "tcp://::1:1",
                "unix://",
                "http://host:1",
                "noise://host:26658",
                "noise://@host:26658",
                "noise://" + PEER_ID,
                "noise://" + PEER_ID + "@host",
                "noise://" + PEER_ID + "@host:0",
                "noise://" + PEER_ID + "x@host:1",
                "tcp://" + PEER_ID + "@host:1",
                ""
            })
    void refusesAnythingElse(String text) {
        assertThat(ValidatorAddress.parse(text, HOME)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"vsock://3:26658", "grpc://host:26658"})
    void schemeOfAnotherConnectionIsNamedAsNotSupported(String text) {
        String scheme = text.substring(0, text.indexOf("//") + 2);

        assertThat(ValidatorSettings.addressRefusal(text))
                .contains(scheme + " is not supported", "priv_validator_laddr");
        assertThat(ValidatorSettings.addressRefusal("tcp://host")).doesNotContain("not supported");
    }

    @ParameterizedTest
    @ValueSource(strings = {PEER_ID, "C92AC639B8A5487279E4CEDFD4D77D8FBC9A577D"})
    void peerIdAndNodeIdPinTheSameKey(String id) {
        assertThat(noise(id + "@host:1").pin()).contains(NodeId.parse("c92ac639b8a5487279e4cedfd4d77d8fbc9a577d"));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.5,10.0.0.5",
        "[fd00::1],[fd00::1]",
        "node.example,0.0.0.0",
        "localhost,127.0.0.1",
        "[fe80::1%eth0],0.0.0.0"
    })
    void theLineForANodeHasAnIpAddress(String dialled, String listens) {
        assertThat(noise(ID + "@" + dialled + ":7")
                        .listenLine(PeerId.parse(PEER_ID).orElseThrow()))
                .isEqualTo("priv_validator_laddr = \"noise://" + PEER_ID + "@" + listens + ":7\"");
    }

    private static ValidatorAddress.Tcp noise(String rest) {
        return (ValidatorAddress.Tcp)
                ValidatorAddress.parse("noise://" + rest, HOME).orElseThrow();
    }
}
