package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The keys {@code algorithm} and {@code public_key} in the tables of providers. */
class KeyAlgorithmTest {
    private static final String X = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798";
    private static final String Y = "483ada7726a3c4655da4fbfc0e1108a8fd17b448a68554199c47d08ffb10d4b8";
    private static final Map<String, String> TABLES = Map.of(
            "softsign", "path = \"key.json\"\nkey_format = \"json\"\n",
            "pkcs11", "module = \"m.so\"\ntoken = \"t\"\nlabel = \"k\"\npin_file = \"pin\"\n",
            "awskms", "key = \"alias/k\"\n",
            "gcpkms", "key = \"projects/p/locations/l/keyRings/r/cryptoKeys/k/cryptoKeyVersions/1\"\n",
            "vault", "address = \"https://vault.example\"\nkey = \"k\"\ntoken_file = \"token\"\n",
            "ledgertm", "");

    @ParameterizedTest
    @CsvSource({
        "pkcs11, , <x>, ED25519",
        "vault, ed25519, <x>, ED25519",
        "pkcs11, secp256k1, 02<x>, SECP256K1",
        "awskms, secp256k1eth, 02<x>, SECP256K1_ETH",
        "gcpkms, secp256k1eth, secp256k1eth:02<x>, SECP256K1_ETH",
        "pkcs11, secp256k1eth_uncompressed, 04<x><y>, SECP256K1_ETH_UNCOMPRESSED"
    })
    void algorithmGivesTheTypeOfTheKey(String provider, String algorithm, String publicKey, KeyType type) {
        DeviceSettings key = (DeviceSettings) keyOf(parse(provider, algorithm, publicKey));

        assertThat(key.type()).isEqualTo(type);
        assertThat(key.publicKey().map(ConsensusPublicKey::type)).hasValue(type);
    }

    @Test
    void fileMayNameAPublicKeyOfAnyType() {
        SoftsignSettings key = (SoftsignSettings) keyOf(parse("softsign", null, "secp256k1eth:02<x>"));

        assertThat(key.publicKey().map(ConsensusPublicKey::hex)).hasValue("secp256k1eth:02" + X);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        vault    | secp256k1    |                    | supports "ed25519", not "secp256k1"; store this type of key in a file, a PKCS#11
        ledgertm | secp256k1eth |                    | supports "ed25519", not "secp256k1eth"
        vault    |              | 02<x>              | type secp256k1, which this provider does not support
        pkcs11   | bls12_381    |                    | not "bls12_381"; store this type of key in a file
        awskms   | ecdsa        |                    | supports "ed25519" or "secp256k1" or "secp256k1eth" or
        pkcs11   |              | 02<x>              | type secp256k1, but algorithm is "ed25519"
        pkcs11   | secp256k1    | secp256k1eth:02<x> | type secp256k1eth, but algorithm is "secp256k1"
        awskms   | secp256k1eth | 04<x><y>           | type secp256k1eth_uncompressed, but algorithm is "secp256k1eth"
        awskms   | secp256k1    | <x>                | type ed25519, but algorithm is "secp256k1"
        pkcs11   |              | 0<x>               | an Ed25519 key has 64 digits
        pkcs11   |              | rsa:<x>            | is not a public key in hexadecimal digits
        """)
    void refusesWhatDoesNotFit(String provider, String algorithm, String publicKey, String cause) {
        ConfigurationReading.Invalid read = (ConfigurationReading.Invalid) parse(provider, algorithm, publicKey);

        assertThat(read.problems())
                .singleElement()
                .satisfies(one -> assertThat(one.text()).contains(cause));
    }

    private static ConfigurationReading parse(String provider, String algorithm, String publicKey) {
        String toml = "[[providers." + provider + "]]\n" + TABLES.get(provider)
                + (algorithm == null ? "" : "algorithm = \"" + algorithm + "\"\n")
                + (publicKey == null ? "" : "public_key = \"" + publicKey + "\"\n");
        return ConfigurationFile.parse(toml.replace("<x>", X).replace("<y>", Y), Path.of("/home/raftkms.toml"));
    }

    private static KeySettings keyOf(ConfigurationReading read) {
        return ((ConfigurationReading.Valid) read).configuration().keys().get(0);
    }
}
