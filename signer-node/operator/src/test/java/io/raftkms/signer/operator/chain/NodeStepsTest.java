package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.admin.report.RelayReportBuilder;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.home.definitions.ResolvedChain;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.tomlj.Toml;

class NodeStepsTest {
    @ParameterizedTest
    @CsvSource({
        "hub-1, , priv_validator_laddr, Move config/",
        "pacific-1, , priv-validator.laddr, Move config/",
        "test-1, sei, priv-validator.laddr, Move config/",
        "test-1, gno.land, consensus.priv_validator.tmkms_listener.listen_addr, Move secrets/",
        "test-1, berachain, priv_validator_laddr, Keep config/",
        "test-1, polygon, priv_validator_laddr, Keep config/",
        "story-1, , priv_validator_laddr, Keep config/"
    })
    void eachNetworkGetsTheSettingThatItReadsAndKeepsOrMovesBothFiles(
            String id, String network, String setting, String files) {
        NodeSteps steps = steps(id, network, 27_101);

        assertThat(steps.lines())
                .extracting(node -> Toml.parse(node.line()).getString(setting))
                .containsExactly("tcp://127.0.0.1:27101", "tcp://0.0.0.0:26659");
        assertThat(steps.switchOver(Optional.empty()))
                .containsPattern(files + "priv_validator_key.json and \\w+/priv_validator_state.json");
        assertThat(steps.switchOver(Optional.empty()).contains("allowed_kms_pubkeys"))
                .isEqualTo("gno.land".equals(network));
    }

    @Test
    void nodeIsStoppedWhileItStillHasItsSigner() {
        assertThat(steps("hub-1", null, 27_101).switchOver(Optional.empty()))
                .containsSubsequence("1. Stop every node", "2. ", "stop that signer");
    }

    @Test
    void nodeInAContainerIsCoveredBeforeTheOldSignerIsStopped() {
        NodeSteps steps = steps("hub-1", null, 27_101);

        assertThat(steps.lines().get(0).note()).contains("0.0.0.0", "-p 127.0.0.1:27101:27101", "127.0.0.1:9");
        assertThat(steps.lines().get(1).note())
                .as("this node listens on 0.0.0.0 anyway")
                .doesNotContain("container");
        assertThat(steps.switchOver(Optional.empty()))
                .containsOnlyOnce("container")
                .containsSubsequence("Read all steps", "1. ", "-p 127.0.0.1:27101:27101");
    }

    @Test
    void everyOneOfSeveralNodesIsToLeaveItsOwnDoubleSignCheckOff() {
        assertThat(steps("hub-1", null, 27_101).lines())
                .hasSize(2)
                .allSatisfy(node -> assertThat(node.note()).contains("double_sign_check_height = 0"));
    }

    @Test
    void stepsForHorcruxNameItsShard() {
        ChainOrigin origin = new ChainOrigin("/horcrux/hub-1_shard.json", List.of(), false, "/horcrux");

        assertThat(steps("hub-1", null, 27_101).switchOver(Optional.of(origin)))
                .contains("/horcrux/hub-1_shard.json", "raftkms chain leave-horcrux hub-1 /horcrux\n")
                .doesNotContain("comment");
    }

    @ParameterizedTest
    @CsvSource({
        "node.invalid:1 other-name:1, false, ''",
        "node.invalid:1 10.0.0.5:1 10.0.0.6:1, false, 10.0.0.6:1",
        "node.invalid:1 node.invalid:2 10.0.0.5:1 10.0.0.5:2, true, ''",
        "node.invalid:1 10.0.0.5:1 10.0.0.6:1 10.0.0.6:2, true, 10.0.0.6",
        "10.0.0.5:1 10.0.0.5:2 10.0.0.5:3, false, 10.0.0.5:1 10.0.0.5:2 10.0.0.5:3"
    })
    void nodesOfTheOldSignerThatHaveNoLinkAreNamed(String dialed, boolean ofSeveralChains, String named) {
        List<String> nodes =
                Stream.of(dialed.split(" ")).map(node -> "tcp://" + node).toList();
        RelayReport relay =
                new RelayReportBuilder("r", "10.0.0.5", "1").links(List.of()).build();

        List<String> unlinked = new UnlinkedNodes(chain("hub-1", null, 27_101), List.of(relay))
                .of(new ChainOrigin(null, nodes, ofSeveralChains));

        assertThat(String.join(" ", unlinked)).isEqualTo(named);
    }

    private static NodeSteps steps(String id, String network, int port) {
        return new NodeSteps(chain(id, network, port));
    }

    private static ResolvedChain chain(String id, String network, int port) {
        return ResolvedChain.of(
                ((ConfigurationReading.Valid) ConfigurationFile.parse("", Path.of("/home/raftkms.toml")))
                        .configuration(),
                new ChainDraft(
                                id,
                                SecretSeed.random(new SecureRandom())
                                        .publicKey()
                                        .hex(),
                                null)
                        .relays(List.of(new RelayNode("r", port, 9)))
                        .validators(List.of("tcp://node.invalid:26659"))
                        .sharedKey(true)
                        .network(Optional.ofNullable(network).flatMap(Network::named))
                        .definition());
    }
}
