package io.raftkms.signer.home.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.admin.report.RelayKey;
import io.raftkms.signer.admin.report.ToRelay;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.daemon.relay.KnownMembers;
import io.raftkms.signer.signing.link.ValidatorAddress;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which nodes a relay dials. Its certificate names the chain {@code old}. */
class RelayNodesTest {
    private static final String KEY = "11".repeat(32);
    private static final RelayIdentity RELAY = new RelayIdentity("node", List.of("old"), Instant.MAX, "", false);

    @TempDir
    private Path home;

    @Test
    void dialsTheDefinedPortsOfActiveChainsOnLoopback() throws IOException {
        RelayNodes plan = plan("", chain("a", true, 1, 2), chain("prepared", false, 3));

        assertThat(dialled(plan)).containsExactly("a@tcp://127.0.0.1:1", "a@tcp://127.0.0.1:2");
        assertThat(plan.problems()).isEmpty();
    }

    @Test
    void tableOfAChainThatMovedIntoTheClusterFollowsItsState() throws IOException {
        String table = table("old", "tcp://127.0.0.1:1");

        assertThat(dialled(plan(table))).containsExactly("old@tcp://127.0.0.1:1");
        assertThat(dialled(plan(table, chain("old", true)))).containsExactly("old@tcp://127.0.0.1:1");
        assertThat(dialled(plan(table, chain("old", true, 2)))).containsExactly("old@tcp://127.0.0.1:2");
        assertThat(dialled(plan(table, chain("old", false)))).isEmpty();
    }

    @Test
    void unixSocketReplacesTheDefinedPortEvenIfItsTableHasAMistake() throws IOException {
        String table = table("a", "unix:///run/a.sock");

        assertThat(dialled(plan(table, chain("a", true, 1)))).containsExactly("a@unix:///run/a.sock");
        assertThat(dialled(plan(table + "max_hieght = 5\n", chain("a", true, 1))))
                .isEmpty();
    }

    @Test
    void lowerMaxHeightApplies() throws IOException {
        String table = table("a", "tcp://127.0.0.1:1") + "max_height = \"50\"\n";

        for (long defined : List.of(40L, 60L)) {
            RelayNodes plan = plan(table, new RelayChain("a", KEY, List.of(1), defined, true, null, List.of()));
            assertThat(plan.nodes().get(0).maxHeight()).hasValue(Math.min(defined, 50));
        }
    }

    @Test
    void servesTheChainsThatItCanAndReportsTheOthers() throws IOException {
        RelayNodes plan = plan(
                table("broken", "tcp://nowhere")
                        + table("foreign", "tcp://127.0.0.1:9")
                        + table("old", "tcp://localhost:1"),
                chain("same-port", true, 1),
                chain("a", true, 2));

        assertThat(dialled(plan)).containsExactly("old@tcp://localhost:1", "a@tcp://127.0.0.1:2");
        assertThat(plan.warnings())
                .extracting(one -> one.subject().chain())
                .containsExactly(null, "foreign", "same-port");
        assertThat(plan.problems())
                .satisfiesExactly(
                        one -> assertThat(one).contains("relay.toml:5:", "tcp://nowhere"),
                        one -> assertThat(one).contains("does not list chain foreign"),
                        one -> assertThat(one).contains("same-port", "node of chain old"));
        assertThat(plan.unserved().get("same-port").code()).isEqualTo(ReasonCode.RELAY_PORT_IN_USE);
    }

    @Test
    void namesTheUnitForASocketThatItHides() {
        assertThat(RelayNodes.hiddenByUnit(new ValidatorAddress.Unix(Path.of("/home/node/s"))))
                .hasValueSatisfying(
                        hidden -> assertThat(hidden.toString()).contains("ProtectHome", "/run/raftkms-relay"));
        assertThat(RelayNodes.hiddenByUnit(new ValidatorAddress.Unix(Path.of("/run/raftkms-relay/s"))))
                .isEmpty();
    }

    @Test
    void damagedListOfChainsCostsOnlyThatList() throws IOException {
        SavedChains saved = SavedChains.of(configuration(""));
        saved.write(List.of(chain("a", true, 1)));
        assertThat(saved.read()).containsExactly(chain("a", true, 1));

        Files.writeString(saved.file(), "{\"chains\": [{\"id\": \"a\"}]}");
        assertThat(saved.read()).isEmpty();
    }

    @Test
    void answerWithTwoHundredChainsUsesLessThanAFifthOfAMessage() {
        List<RelayChain> chains = IntStream.range(0, 200)
                .mapToObj(i -> chain("%050d".formatted(i), true, 20_000 + i))
                .toList();
        List<RelayKey> keys = chains.stream()
                .map(chain ->
                        new RelayKey(chain.id(), KEY, true, "key is paused on chain " + chain.id(), "paused", null))
                .toList();
        byte[] answer =
                AdminJson.bytes(new ToRelay("a", null, true, true, true, 1, List.of("a:1"), keys, chains, false));

        assertThat(ToRelay.read(answer).chains()).isEqualTo(chains);
        assertThat(answer.length).isLessThan(200_000);
    }

    private static RelayChain chain(String id, boolean active, Integer... ports) {
        return new RelayChain(id, KEY, List.of(ports), null, active, null, List.of());
    }

    private static String table(String chain, String address) {
        return "[[validator]]\nchain_id = \"%s\"\naddr = \"%s\"\n".formatted(chain, address);
    }

    private RelayConfiguration configuration(String tables) throws IOException {
        Path file = Files.writeString(home.resolve("relay.toml"), "[relay]\nmembers = [\"a:1\"]\n" + tables);
        return ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(file)).configuration();
    }

    private RelayNodes plan(String tables, RelayChain... chains) throws IOException {
        return RelayNodes.of(configuration(tables), RELAY, List.of(chains));
    }

    private static List<String> dialled(RelayNodes plan) {
        return plan.nodes().stream()
                .map(node -> KnownMembers.linkOf(node).toString())
                .toList();
    }
}
