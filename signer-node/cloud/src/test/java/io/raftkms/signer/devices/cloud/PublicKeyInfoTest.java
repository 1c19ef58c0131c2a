package io.raftkms.signer.devices.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.devices.cloud.CloudKms.PublicKeyInfo;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublicKeyInfoTest {
    /** The example of RFC 8410, section 10.1. */
    private static final String BASE64 = "MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE=";

    private static final String PEM = "-----BEGIN PUBLIC KEY-----\n" + BASE64 + "\n-----END PUBLIC KEY-----\n";
    private static final String HEX = "19bf44096984cdfe8541bac167dc3b96c85086aa30b6b6cb0c5c38ad703166e1";

    @Test
    void readsDerAndPem() {
        ByteString der = ByteString.copyFrom(Base64.getDecoder().decode(BASE64));

        assertThat(PublicKeyInfo.read(KeyType.ED25519, der).orElseThrow().hex()).isEqualTo(HEX);
        assertThat(PublicKeyInfo.read(KeyType.ED25519, PEM).orElseThrow().hex()).isEqualTo(HEX);
        assertThat(PublicKeyInfo.read(KeyType.ED25519, der.concat(ByteString.copyFrom(new byte[1]))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"X25519", "EC", "RSA"})
    void refusesOtherKeys(String algorithm) throws GeneralSecurityException {
        byte[] other = KeyPairGenerator.getInstance(algorithm)
                .generateKeyPair()
                .getPublic()
                .getEncoded();

        assertThat(PublicKeyInfo.read(KeyType.ED25519, ByteString.copyFrom(other)))
                .isEmpty();
        assertThat(PublicKeyInfo.read(KeyType.SECP256K1, ByteString.copyFrom(other)))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BASE64, "-----BEGIN PUBLIC KEY-----\n=A=\n-----END PUBLIC KEY-----"})
    void refusesOtherText(String text) {
        assertThat(PublicKeyInfo.read(KeyType.ED25519, text)).isEmpty();
    }
}
