package io.raftkms.signer.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.signing.keys.ConsensusKey.BadSignatureException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeviceEcdsaTest {
    private static final KeyType TYPE = KeyType.SECP256K1_ETH;
    private static final ConsensusPublicKey KEY = EcdsaKey.publicKey(TYPE);
    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");
    private static final byte[] DIGEST = EcdsaKey.digest(TYPE, BYTES);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final EcdsaKey secret = new EcdsaKey();
    private final EcdsaDevice device = new EcdsaDevice(TYPE);

    @ParameterizedTest
    @ValueSource(strings = {"", "30", "3000", "0500", "3003020101", "3006020100020100", "30060201ff020101", "3080"})
    void malformedAnswerIsNoSignature(String hex) {
        byte[] answer = HexFormat.of().parseHex(hex);

        assertThat(DeviceEcdsa.ofDer(KEY, DIGEST, answer)).isEmpty();
        assertThat(DeviceEcdsa.ofHalves(KEY, DIGEST, answer)).isEmpty();
    }

    @Test
    void answerWithAnyChangedOrMissingByteIsNoSignature() {
        byte[] answer = secret.signInDer(DIGEST);
        EcdsaKey.assertSigned(TYPE, BYTES, DeviceEcdsa.ofDer(KEY, DIGEST, answer));

        for (int i = 0; i < answer.length; i++) {
            byte[] changed = answer.clone();
            changed[i] ^= 1;
            assertThat(DeviceEcdsa.ofDer(KEY, DIGEST, changed)).isEmpty();
            assertThat(DeviceEcdsa.ofDer(KEY, DIGEST, Arrays.copyOf(answer, i))).isEmpty();
        }
    }

    @Test
    void repeatedBytesGetTheFirstSignatureAgain() throws Exception {
        try (VerifiedKey key = open()) {
            ByteString first = key.sign(BYTES, LONG).get();
            ByteString other = BYTES.concat(BYTES);

            EcdsaKey.assertSigned(TYPE, other, key.sign(other, LONG).get());
            assertThat(key.sign(BYTES, LONG).get()).isEqualTo(first);
        }
    }

    /** As after a failover. */
    @Test
    void anotherMemberGivesAnotherValidSignature() throws Exception {
        try (VerifiedKey one = open();
                VerifiedKey other = open()) {
            ByteString first = one.sign(BYTES, LONG).get();
            ByteString second = other.sign(BYTES, LONG).get();

            assertThat(second).isNotEqualTo(first);
            EcdsaKey.assertSigned(TYPE, BYTES, second);
        }
    }

    @Test
    void earlierSignatureHidesNeitherALostDeviceNorAWrongSignature() throws Exception {
        try (VerifiedKey key = open()) {
            ByteString first = key.sign(BYTES, LONG).get();

            device.away = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasCauseInstanceOf(KeyUnusableException.class);
            device.away = false;
            device.wrong = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasCauseInstanceOf(BadSignatureException.class);
            device.wrong = false;
            assertThat(key.sign(BYTES, LONG).get()).isEqualTo(first);
        }
    }

    @Test
    void wrongSignatureIsNotRemembered() throws Exception {
        try (VerifiedKey key = open()) {
            device.wrong = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasCauseInstanceOf(BadSignatureException.class);

            device.wrong = false;
            EcdsaKey.assertSigned(TYPE, BYTES, key.sign(BYTES, LONG).get());
        }
    }

    private VerifiedKey open() throws Exception {
        return new VerifiedKey(DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE), KEY);
    }
}
