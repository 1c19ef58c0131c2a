package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.ConfigurationReading.Notice;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkSettingTest {
    private static final String OURS = "raftkms.toml";
    private static final String OF_TMKMS = "tmkms.toml";

    @Test
    void everyNetworkIsAValueInAnyLetterCase() {
        for (Network network : Network.all()) {
            String line = "network = '" + network.name().toUpperCase(Locale.ROOT) + "'";

            assertThat(chain(OURS, "c-1", line).namedNetwork()).contains(network);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            network = 'berachian'                  | did you mean "berachain"?
            network = ''                           | is not one of the networks cometbft, celestia
            network = true                         | network in [[chain]]
            network = 'polygon';raw_bytes = true   | raw_bytes = true contradicts network = "polygon"
            network = 'cometbft';raw_bytes = true  | raw_bytes = true contradicts network = "cometbft"
            network = 'celestia';raw_bytes = false | raw_bytes = false contradicts network = "celestia"
            address_prefix = 'Cosmos valcons'      | such as cosmosvalcons
            """)
    void namesTheMistake(String lines, String expected) {
        assertThat(((ConfigurationReading.Invalid) read(OURS, "c-1", lines)).problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.text()).contains(expected));
    }

    @Test
    void bothFormsMayAgree() {
        assertThat(chain(OURS, "c-1", "network = 'celestia';raw_bytes = true").network())
                .isEqualTo(Network.ofRawBytes());
        assertThat(chain(OURS, "c-1", "network = 'polygon';raw_bytes = false")
                        .network()
                        .name())
                .isEqualTo("polygon");
    }

    @Test
    void knownChainIdWarnsUntilAnyNetworkIsNamed() {
        assertThat(chain(OURS, "mocha-4", "").namedNetwork()).isEmpty();
        assertThat(valid(OURS, "mocha-4", "").notices())
                .filteredOn(Notice::probableMistake)
                .singleElement()
                .satisfies(notice -> assertThat(notice.text()).contains("needs network = \"celestia\""));

        assertThat(valid(OURS, "mocha-4", "network = 'cometbft'").notices()).isEmpty();
        assertThat(valid(OURS, "mocha-4", "raw_bytes = true").notices()).isEmpty();
    }

    @Test
    void knownChainIdSetsTheNetworkInTheFileOfTmkmsUnlessTheFileObjects() {
        ConfigurationReading.Valid read = valid(OF_TMKMS, "mocha-4", "");

        assertThat(read.configuration().chains().get(0).network()).isEqualTo(Network.ofRawBytes());
        assertThat(read.notices())
                .extracting(Notice::text)
                .containsExactly("mocha-4 belongs to Celestia, so raftkms uses network = \"celestia\"");
        assertThat(ConfigurationListing.text(text("mocha-4", ""), read.configuration()))
                .contains("\nnetwork = \"celestia\" ")
                .doesNotContain("\nraw_bytes");
        assertThat(chain(OF_TMKMS, "mocha-4", "raw_bytes = false").network()).isEqualTo(Network.stock());
        assertThat(chain(OF_TMKMS, "mocha-4", "network = 'cometbft'").network()).isEqualTo(Network.stock());
    }

    @Test
    void addressPrefixIsNeverGuessed() {
        String format = "key_format = { type = 'bech32', account_key_prefix = 'a', consensus_key_prefix = '%s' }";

        assertThat(chain(OURS, "cosmoshub-4", "").addressPrefix()).contains("cosmosvalcons");
        assertThat(chain(OURS, "cosmoshub-4", "address_prefix = 'x'").addressPrefix())
                .contains("x");
        assertThat(chain(OURS, "c-1", format.formatted("myvalconspub")).addressPrefix())
                .contains("myvalcons");
        assertThat(chain(OURS, "c-1", format.formatted("icp")).addressPrefix()).isEmpty();
        assertThat(chain(OURS, "cosmoshub-5", "").addressPrefix()).isEmpty();
    }

    private static ChainSettings chain(String file, String id, String lines) {
        return valid(file, id, lines).configuration().chains().get(0);
    }

    private static ConfigurationReading.Valid valid(String file, String id, String lines) {
        return (ConfigurationReading.Valid) read(file, id, lines);
    }

    private static ConfigurationReading read(String file, String id, String lines) {
        return ConfigurationFile.parse(text(id, lines), Path.of("/home", file));
    }

    private static String text(String id, String lines) {
        return "[[chain]]\nid = '" + id + "'\n" + lines.replace(';', '\n') + "\n";
    }
}
