package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.program.ShareScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code config check} and {@code doctor} on values that were copied from a guide. */
class PlaceholdersTest {
    private static final String MEMBER = "c/a/raftkms.toml";
    private static final String NODE = "10.9.8.7";

    @TempDir
    private Path directory;

    private ShareScene scene;

    @BeforeEach
    void prepare() {
        scene = new ShareScene(directory);
        scene.works("softsign keygen @/key");
        scene.works("cluster init --chain-id c-1 --member a=127.0.0.1 --validator tcp://" + NODE
                + ":26658 --key @/key --out @/c");
    }

    @Test
    void placeholderInAValidAddressIsNamedAndTheFileStaysValid() throws IOException {
        String before = NODE;
        for (String host : new String[] {"VALIDATOR_IP", "HOST", "sentry_ip", "your-node", "x.x.x.x"}) {
            edit(MEMBER, before + ":", host + ":");
            before = host;

            assertThat(check(MEMBER)).contains("warning: addr in [[validator]]: " + host + " looks like a placeholder");
        }
        ConfigurationReading.Valid read = (ConfigurationReading.Valid) ConfigurationFile.read(scene.file(MEMBER));
        assertThat(new FileChecks(read.configuration(), Clock.systemUTC()).findings())
                .filteredOn(finding -> finding.level() == FindingLevel.WARN)
                .singleElement()
                .asString()
                .contains("x.x.x.x looks like a placeholder");
    }

    @Test
    void placeholderWithAnUnderscoreInAnRpcAddressIsNamed() throws IOException {
        edit(MEMBER, "[[chain]]\n", "[[chain]]\nrpc = [\"http://NODE_IP:26657/secret\"]\n");

        assertThat(check(MEMBER)).contains("NODE_IP looks like a placeholder").doesNotContain("secret");
    }

    @Test
    void realNamesAreNoPlaceholders() throws IOException {
        String before = NODE;
        for (String host : new String[] {"node", "validator_1", "NODE1", "NODE-1", "HOST.EXAMPLE.COM", "ip-10-0-0-5"}) {
            edit(MEMBER, before + ":", host + ":");
            before = host;

            assertThat(check(MEMBER)).doesNotContain("placeholder");
        }
    }

    @Test
    void refusalOfAValueNamesItsPlaceholder() throws IOException {
        edit(MEMBER, NODE, "<validator ip>");
        edit(MEMBER, "[[chain]]\n", "[[chain]]\nrpc = [\"http://10.0.0.1:26657\", \"http://NODE_IP:26657?secret\"]\n");

        assertThat(scene.fails(10, "config check @/" + MEMBER))
                .contains("<validator ip> looks like a placeholder", "rpc[1]", "NODE_IP looks like a placeholder")
                .doesNotContain("secret");
    }

    @Test
    void tildeIsNamedBesideTheFileThatIsMissing() throws IOException {
        edit(MEMBER, "\npath = \"", "\npath = \"~/");

        assertThat(scene.fails(12, "config check @/" + MEMBER)).contains("does not exist", "begins with ~");
    }

    @Test
    void fileOfARelayIsCheckedToo() throws IOException {
        scene.works("cluster relay add r --ca @/c/ca --member 10.0.0.1 --out @/r --chain-id c-1 --validator tcp://"
                + NODE + ":26658");
        assertThat(check("r/relay.toml"))
                .contains("is valid: a relay; 1 validator node")
                .doesNotContain("warning");

        edit("r/relay.toml", "10.0.0.1", "MEMBER_IP");
        edit("r/relay.toml", "tcp://" + NODE + ":26658", "unix://~/node.sock");
        assertThat(check("r/relay.toml"))
                .contains("MEMBER_IP looks like a placeholder", "\"~/node.sock\" begins with ~");
    }

    private String check(String file) {
        return scene.works("config check @/" + file);
    }

    private void edit(String file, String old, String replacement) throws IOException {
        String text = Files.readString(scene.file(file));
        assertThat(text).contains(old);
        Files.writeString(scene.file(file), text.replace(old, replacement));
    }
}
