package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.signer.config.ConfigurationReading.Notice;
import io.raftkms.signer.config.KeySettings.Pkcs11Settings;
import io.raftkms.signer.config.KeySettings.VaultSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProvidersTest {
    private static final Path FILE = Path.of("/home-of-member/raftkms.toml");
    private static final String PUBLIC_KEY = "6b79c57e6a095239282c04818e96112f3f03a4001ba97a564c23852a3f1ea5fc";
    private static final String CHAIN = "[[chain]]\nid = \"c-1\"\n";
    private static final String VALIDATOR = "[[validator]]\naddr = \"tcp://10.0.0.5:26658\"\nchain_id = \"c-1\"\n";
    /** As in the guide of tmkms. */
    private static final String YUBIHSM = """
            [[providers.yubihsm]]
            adapter = { type = "usb", timeout_ms = 1000 }
            auth = { key = 1, password = "hunter2" }
            keys = [{ chain_ids = ["c-1"], key = 7 }, { chain_ids = ["c-1"], key = 8, type = "account" }]
            serial_number = "0123456789"
            connector_server = { laddr = "tcp://127.0.0.1:12345", cli = { auth_key = 2 } }
            """;

    @Test
    void takesTheYubiHsmTableOfTmkmsAsItIs() {
        Configuration configuration = read(CHAIN + VALIDATOR + YUBIHSM);

        YubiHsmSettings key = (YubiHsmSettings)
                ValidatorKeys.of(configuration, configuration.validators().get(0));
        assertThat(key.name()).isEqualTo("yubihsm:7");
        assertThat(key.connector()).isEqualTo(URI.create("http://127.0.0.1:12345"));
        assertThat(key.serial()).contains("0123456789");
        assertThat(key.password().inline()).contains("hunter2");
        assertThat(configuration.keys()).as("without the account key").hasSize(1);
    }

    @Test
    void saysWhichInterfaceAnUsbDeviceNeeds() {
        ConfigurationReading.Valid read = (ConfigurationReading.Valid) ConfigurationFile.parse(CHAIN + YUBIHSM, FILE);

        assertThat(read.notices())
                .extracting(Notice::text)
                .anySatisfy(text -> assertThat(text)
                        .contains("start yubihsm-connector")
                        .contains("adapter = { type = \"http\", addr = \"tcp://127.0.0.1:12345\" }"));
    }

    /** As the guide of tmkms begins, before there is a key. */
    @Test
    void deviceNeedsNoKeyForCommands() {
        ConfigurationReading.Valid read = (ConfigurationReading.Valid) ConfigurationFile.parse("""
                [[providers.yubihsm]]
                adapter = { type = "usb" }
                auth = { key = 1, password = "password" }
                """, FILE);

        assertThat(read.configuration().keys()).isEmpty();
        assertThat(read.yubiHsms()).hasSize(1).allSatisfy(device -> {
            assertThat(device.authKey()).isEqualTo(1);
            assertThat(device.keys()).isEmpty();
        });
    }

    @Test
    void oneKeyMayHaveAnEntryForEachChain() {
        Configuration configuration = read(CHAIN
                + CHAIN.replace("c-1", "c-2")
                + VALIDATOR
                + YUBIHSM.replace("{ chain_ids = [\"c-1\"], key = 8", "{ chain_ids = [\"c-2\"], key = 7 }, { key = 8")
                        .replace("key = 8, type", "key = 8, chain_ids = [\"c-1\"], type"));

        assertThat(configuration.keys())
                .extracting(key -> key.chainIds() + " " + key.name())
                .containsExactly("[c-1, c-2] yubihsm:7");
    }

    @Test
    void keysWithTheSameLabelHaveNamesOfTheirOwn() {
        String pkcs11 = """
                [[providers.pkcs11]]
                chain_ids = ["c-1"]
                module = "m.so"
                token = "a"
                label = "validator"
                pin_file = "pin"
                """;
        String vault = """
                [[providers.vault]]
                chain_ids = ["c-1"]
                address = "https://a.example"
                key = "validator"
                token_file = "token"
                """;
        String yubihsm = YUBIHSM.replace("timeout_ms = 1000", "addr = \"tcp://127.0.0.1:12346\"");

        Configuration configuration = read(CHAIN + pkcs11 + pkcs11.replace("\"a\"", "\"b\"") + vault
                + vault.replace("a.example", "b.example") + vault + "namespace = \"n\"\n" + YUBIHSM + yubihsm);

        assertThat(configuration.keys())
                .extracting(KeySettings::name)
                .containsExactlyInAnyOrder(
                        "pkcs11:a/validator",
                        "pkcs11:b/validator",
                        "vault:a.example/transit/validator",
                        "vault:b.example/transit/validator",
                        "vault:a.example/n/transit/validator",
                        "yubihsm:7",
                        "yubihsm:127.0.0.1:12346/7");
    }

    @Test
    void showsNoPassword() {
        Configuration configuration = read(CHAIN + YUBIHSM);

        assertThat(configuration.toString()).doesNotContain("hunter2");
        assertThat(ConfigurationListing.text(CHAIN + YUBIHSM, configuration))
                .contains("auth = { key = 1, password = \"...\" }")
                .doesNotContain("hunter2");
    }

    @Test
    void readsTheTablesOfAllDevices() {
        Configuration configuration = read(CHAIN + """
                [[providers.vault]]
                chain_ids = ["c-1"]
                address = "https://vault.example:8200"
                key = "validator"
                key_version = 2
                token_file = "secrets/token"
                public_key = "%s"
                [[providers.pkcs11]]
                chain_ids = ["c-1"]
                module = "/usr/lib/softhsm/libsofthsm2.so"
                token = "raftkms"
                id = "0A"
                pin_file = "secrets/pin"
                [[providers.awskms]]
                chain_ids = ["c-1"]
                key = "alias/validator"
                region = "eu-central-1"
                [[providers.gcpkms]]
                chain_ids = ["c-1"]
                key = "projects/p/locations/europe-west1/keyRings/r/cryptoKeys/k/cryptoKeyVersions/1"
                [[providers.ledgertm]]
                chain_ids = ["c-1"]
                """.formatted(PUBLIC_KEY));

        assertThat(configuration.keys())
                .extracting(KeySettings::name)
                .containsExactly(
                        "vault:vault.example:8200/transit/validator:v2",
                        "pkcs11:raftkms/0a",
                        "awskms:eu-central-1/alias/validator",
                        "gcpkms:projects/p/locations/europe-west1/keyRings/r/cryptoKeys/k/cryptoKeyVersions/1",
                        "ledgertm");
        VaultSettings vault = (VaultSettings) configuration.keys().get(0);
        assertThat(vault.mount()).isEqualTo("transit");
        assertThat(vault.version()).isEqualTo(2);
        assertThat(vault.tokenFile()).isEqualTo(FILE.resolveSibling("secrets/token"));
        assertThat(vault.publicKey().orElseThrow().hex()).isEqualTo(PUBLIC_KEY);
        Pkcs11Settings pkcs11 = (Pkcs11Settings) configuration.keys().get(1);
        assertThat(pkcs11.id()).contains(ByteString.copyFrom(new byte[] {10}));
        assertThat(pkcs11.label()).isEmpty();
    }

    @Test
    void nodeChoosesAKeyByItsNameOrByThePathOfItsFile() {
        String keys = """
                [[providers.ledgertm]]
                chain_ids = ["c-1"]
                [[providers.softsign]]
                chain_ids = ["c-1"]
                path = "secrets/a.key"
                [[providers.softsign]]
                chain_ids = ["c-1"]
                path = "secrets/b.key"
                name = "second"
                """;

        assertThat(List.of("ledgertm", "secrets/../secrets/a.key", "second", "secrets/b.key"))
                .extracting(name -> chosen(CHAIN + VALIDATOR + "key = \"" + name + "\"\n" + keys))
                .containsExactly("ledgertm", "/home-of-member/secrets/a.key", "second", "second");
    }

    private static String chosen(String toml) {
        Configuration configuration = read(toml);
        ValidatorSettings validator = configuration.validators().get(0);
        assertThat(validator.key())
                .isEqualTo(
                        Optional.of(ValidatorKeys.of(configuration, validator).name()));
        return ValidatorKeys.of(configuration, validator).name();
    }

    private static Configuration read(String toml) {
        return ((ConfigurationReading.Valid) ConfigurationFile.parse(toml, FILE)).configuration();
    }
}
