package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ConfigurationListingTest {
    private static final Path FILE = Path.of("/home/kms/raftkms.toml");
    private static final String MEMBERS = """

            [[cluster.member]]
            name = "a"
            nonce = "0a0a0a0a0a0a0a0a"
            host = "10.0.0.11"
            """;
    private static final String SIGNING = """

            [[chain]]
            id = "chain-1"
            key_format = { type = "bech32", account_key_prefix = "p", consensus_key_prefix = "q" }
            state_file = "state.json"

            [[validator]]
            chain_id = "chain-1"
            addr = "10.0.0.5:26658"
            max_height = "500"
            reconnect = true

            [[providers.softsign]]
            chain_ids = ["chain-1"]
            path = "secrets/with \\"quotes\\".key"
            """;

    @Test
    void listingIsAConfigurationOfTheSameValues() {
        assertSame(SIGNING);
        assertSame("[cluster]\nid = \"c\"\nself = \"a\"\nprofile = \"region\"\n" + MEMBERS + SIGNING);
        assertSame("[cluster]\nid = \"c\"\nself = \"a\"\ntimeout_min_ms = 200\ntimeout_max_ms = 400\n" + MEMBERS);
    }

    @Test
    void everyValueSaysWhereItComesFrom() {
        String listing = listing("[log]\nlevel = \"warn\"\n" + SIGNING);

        assertThat(listing.lines().map(line -> line.replaceAll(" +", " ")))
                .contains(
                        "# No [cluster]: a single-member cluster",
                        "level = \"warn\" # raftkms.toml:2",
                        "format = \"text\" # default",
                        "ca = \"/home/kms/tls/ca.pem\" # default",
                        "addr = \"tcp://10.0.0.5:26658\" # raftkms.toml:11",
                        "reconnect = true # raftkms.toml:13, ignored",
                        "# key # default: the chain's only key");
    }

    @Test
    void defaultThatFollowsFromOtherSettingsIsShownWithItsValue() {
        String listing = listing("[cluster]\nid = \"c\"\nself = \"a\"\nprofile = \"region\"\n" + MEMBERS);

        assertThat(listing.lines().map(line -> line.replaceAll(" +", " ")))
                .contains("# timeout_min_ms = 300 # default: depends on profile")
                .anyMatch(line -> line.startsWith("# bind = \"10.0.0.11\" # default: "));
    }

    private static void assertSame(String toml) {
        assertThat(valid(listing(toml))).isEqualTo(valid(toml));
    }

    private static String listing(String toml) {
        return ConfigurationListing.text(toml, valid(toml));
    }

    private static Configuration valid(String toml) {
        ConfigurationReading reading = ConfigurationFile.parse(toml, FILE);
        assertThat(reading).as(toml).isInstanceOf(ConfigurationReading.Valid.class);
        return ((ConfigurationReading.Valid) reading).configuration();
    }
}
