package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.program.Home;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeNameCheckTest {
    private final Set<String> known = new HashSet<>();
    private Configuration configuration;

    @BeforeEach
    void nameTheNodes(@TempDir Path directory) throws IOException {
        Home.cluster(directory.resolve("cluster"));
        Home home = new Home(directory.resolve("cluster/a"));
        home.edit("tcp://127.0.0.1:11950", "tcp://node.invalid:11950");
        home.edit("\nid = \"chain-1\"\n", "\nid = \"chain-1\"\nrpc = \"http://rpc.invalid:26657/token\"\n");
        configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(home.configuration())).configuration();
    }

    @Test
    void warnsOfEachNameThatDoesNotResolve() {
        List<Finding> findings = NodeNameCheck.ofMember(configuration, this::addresses);

        assertThat(findings).hasSize(2).allMatch(finding -> finding.level() == FindingLevel.WARN);
        assertThat(findings.get(0).text()).contains("node.invalid ", "chain-1");
        assertThat(findings.get(1).text()).contains("rpc.invalid ").doesNotContain("token");
    }

    @Test
    void saysNothingAboutNamesThatResolve() {
        known.addAll(List.of("node.invalid", "rpc.invalid"));

        assertThat(NodeNameCheck.ofMember(configuration, this::addresses)).isEmpty();
    }

    @Test
    void relayLooksUpItsOwnNodes() {
        assertThat(NodeNameCheck.ofRelay(configuration.validators(), this::addresses))
                .singleElement()
                .matches(finding -> finding.text().contains("node.invalid "));
    }

    private InetAddress[] addresses(String host) throws UnknownHostException {
        if (!known.contains(host)) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }
}
