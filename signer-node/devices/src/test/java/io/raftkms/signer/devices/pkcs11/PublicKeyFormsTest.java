package io.raftkms.signer.devices.pkcs11;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.devices.pkcs11.Pkcs11Device.PublicKeyForms;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublicKeyFormsTest {
    private static final String KEY = "6b79c57e6a095239282c04818e96112f3f03a4001ba97a564c23852a3f1ea5fc";

    @ParameterizedTest
    @ValueSource(strings = {"", "0420", "032100", "302a300506032b6570032100"})
    void readsAllFormsThatDevicesShow(String prefix) {
        assertThat(PublicKeyForms.read(HexFormat.of().parseHex(prefix + KEY)))
                .hasValueSatisfying(key -> assertThat(key.hex()).isEqualTo(KEY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"04", "0421", "302a300506032b656e032100"})
    void refusesKeysOfOtherTypes(String prefix) {
        assertThat(PublicKeyForms.read(HexFormat.of().parseHex(prefix + KEY))).isEmpty();
    }
}
