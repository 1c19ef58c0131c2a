package io.raftkms.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.files.ConsensusAddress;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Signatures of BLS12-381 keys are those of CometBFT, bit for bit. */
class Bls12381Test {
    private static final byte[] SECRET = hex("07".repeat(32));
    private static final ConsensusPublicKey KEY = Bls12381.publicKey(SECRET).orElseThrow();
    private static final SignatureVerifier VERIFIER = SignatureVerifier.of(KEY);
    private static final ByteString MESSAGE = ByteString.copyFromUtf8("sign bytes");
    private static final ByteString SIGNATURE = ByteString.copyFrom(Bls12381.sign(SECRET, MESSAGE.toByteArray()));

    @ParameterizedTest
    @CsvFileSource(resources = "/vectors/bls12381.csv")
    void signsAsCometBft(String message, String secret, String publicKey, String address, String signature) {
        ByteString bytes = ByteString.fromHex(message == null ? "" : message);
        ConsensusPublicKey key = Bls12381.publicKey(hex(secret)).orElseThrow();

        assertThat(key.hex()).isEqualTo(publicKey);
        assertThat(ConsensusAddress.of(key)).hasToString(address);
        assertThat(Bls12381.sign(hex(secret), bytes.toByteArray()))
                .asHexString()
                .isEqualToIgnoringCase(signature);
        assertThat(SignatureVerifier.of(key).verifies(bytes, ByteString.fromHex(signature)))
                .isTrue();
    }

    @Test
    void signatureIsValidForItsMessageAndKeyAlone() {
        SignatureVerifier other =
                SignatureVerifier.of(Bls12381.publicKey(hex("08".repeat(32))).orElseThrow());

        assertThat(VERIFIER.verifies(MESSAGE, SIGNATURE)).isTrue();
        assertThat(VERIFIER.verifies(MESSAGE.concat(MESSAGE), SIGNATURE)).isFalse();
        assertThat(other.verifies(MESSAGE, SIGNATURE)).isFalse();
    }

    @Test
    void signatureWithOneWrongBitIsRefused() {
        ChangedSignatures.assertWrongBitIsRefused(VERIFIER, MESSAGE, SIGNATURE, 40);
    }

    @Test
    void signatureOfAnotherLengthIsRefused() {
        assertThat(VERIFIER.verifies(MESSAGE, SIGNATURE.substring(1))).isFalse();
        assertThat(VERIFIER.verifies(MESSAGE, SIGNATURE.concat(SIGNATURE))).isFalse();
        assertThat(VERIFIER.verifies(MESSAGE, ByteString.EMPTY)).isFalse();
    }

    /** Under the point at infinity, the signature at infinity would be valid for every message. */
    @Test
    void nothingVerifiesUnderThePointAtInfinity() {
        byte[] infinity = new byte[96];
        infinity[0] = 0x40;
        ByteString signature = ByteString.fromHex("c0" + "00".repeat(95));

        assertThat(verifier(infinity).verifies(MESSAGE, signature)).isFalse();
        assertThat(verifier(new byte[96]).verifies(MESSAGE, signature)).isFalse();
        assertThat(VERIFIER.verifies(MESSAGE, signature)).isFalse();
    }

    /** On the curve, with x = 4, but outside of the group of prime order. */
    @Test
    void nothingVerifiesUnderAPointOutsideOfTheGroup() {
        byte[] point = hex("00".repeat(47) + "04"
                + "0a989badd40d6212b33cffc3f3763e9bc760f988c9926b26da9dd85e928483446346b8ed00e1de5d5ea93e354abe706c");

        assertThat(verifier(point).verifies(MESSAGE, SIGNATURE)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000000000000000000000000000000000000000000000000000000000000000",
                "73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001",
                "ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
            })
    void numberOutsideTheGroupIsNoKey(String secret) {
        assertThat(Bls12381.publicKey(hex(secret))).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> Bls12381.sign(hex(secret), new byte[0]));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000000000000000000000000000000000000000000000000000000000000001",
                "72ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
                "73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000000",
            })
    void everyNumberBelowTheOrderIsAKey(String secret) {
        ConsensusPublicKey key = Bls12381.publicKey(hex(secret)).orElseThrow();
        ByteString signature = ByteString.copyFrom(Bls12381.sign(hex(secret), MESSAGE.toByteArray()));

        assertThat(SignatureVerifier.of(key).verifies(MESSAGE, signature)).isTrue();
    }

    @Test
    void verifierTakesKeysOfItsOwnTypeOnly() {
        ConsensusPublicKey ed25519 = new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[32]));

        assertThatIllegalArgumentException().isThrownBy(() -> Bls12381.verifier(ed25519));
    }

    private static SignatureVerifier verifier(byte[] point) {
        return SignatureVerifier.of(new ConsensusPublicKey(KeyType.BLS12_381, ByteString.copyFrom(point)));
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text);
    }
}
