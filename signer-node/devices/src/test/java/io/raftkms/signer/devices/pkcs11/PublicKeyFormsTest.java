package io.raftkms.signer.devices.pkcs11;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.KeyType;
import io.raftkms.signer.devices.EcdsaKey;
import io.raftkms.signer.devices.pkcs11.Pkcs11Device.PublicKeyForms;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PublicKeyFormsTest {
    private static final String KEY = "6b79c57e6a095239282c04818e96112f3f03a4001ba97a564c23852a3f1ea5fc";

    @ParameterizedTest
    @ValueSource(strings = {"", "0420", "032100", "302a300506032b6570032100"})
    void readsAllFormsThatDevicesShow(String prefix) {
        assertThat(PublicKeyForms.read(KeyType.ED25519, HexFormat.of().parseHex(prefix + KEY)))
                .hasValueSatisfying(key -> assertThat(key.hex()).isEqualTo(KEY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"04", "0421", "302a300506032b656e032100"})
    void refusesKeysOfOtherTypes(String prefix) {
        assertThat(PublicKeyForms.read(KeyType.ED25519, HexFormat.of().parseHex(prefix + KEY)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'', SECP256K1",
        "0421, SECP256K1",
        "3036301006072a8648ce3d020106052b8104000a032200, SECP256K1",
        "'', SECP256K1_ETH_UNCOMPRESSED",
        "0441, SECP256K1_ETH_UNCOMPRESSED",
        "3056301006072a8648ce3d020106052b8104000a034200, SECP256K1_ETH_UNCOMPRESSED"
    })
    void readsAPointOfSecp256k1InAllFormsAsTheConfiguredType(String prefix, KeyType form) {
        byte[] shown = HexFormat.of().parseHex(prefix + EcdsaKey.publicKey(form).hex());

        for (KeyType type : List.of(KeyType.SECP256K1, KeyType.SECP256K1_ETH, KeyType.SECP256K1_ETH_UNCOMPRESSED)) {
            assertThat(PublicKeyForms.read(type, shown)).hasValue(EcdsaKey.publicKey(type));
        }
        assertThat(PublicKeyForms.read(KeyType.ED25519, shown)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00", "04", "0400", "040100", "0420" + KEY, "044104" + KEY + KEY})
    void refusesWhatIsNoPointOfSecp256k1(String hex) {
        assertThat(PublicKeyForms.read(KeyType.SECP256K1, HexFormat.of().parseHex(hex)))
                .isEmpty();
    }
}
