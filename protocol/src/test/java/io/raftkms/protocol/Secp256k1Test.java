package io.raftkms.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.files.ConsensusAddress;
import java.math.BigInteger;
import java.util.HexFormat;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.bouncycastle.util.BigIntegers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Signatures of secp256k1 keys are those of CometBFT, bit for bit. */
class Secp256k1Test {
    private static final BigInteger ORDER =
            new BigInteger("fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141", 16);
    private static final int HALF = Secp256k1.SIGNATURE_BYTES / 2;

    @ParameterizedTest
    @CsvFileSource(resources = "/vectors/secp256k1.csv")
    void signsAsCometBft(String message, String secret, String publicKey, String address, String signature) {
        ByteString bytes = ByteString.fromHex(message == null ? "" : message);
        ConsensusPublicKey key =
                Secp256k1.publicKey(KeyType.SECP256K1, hex(secret)).orElseThrow();

        assertThat(key.hex()).isEqualTo(publicKey);
        assertThat(ConsensusAddress.of(key)).hasToString(address);
        assertThat(sign(hex(secret), bytes.toByteArray())).asHexString().isEqualToIgnoringCase(signature);
        assertThat(SignatureVerifier.of(key).verifies(bytes, ByteString.fromHex(signature)))
                .isTrue();
    }

    @Property(tries = 200)
    void signatureIsDeterministicLowAndValidForItsMessageAlone(
            @ForAll @Size(32) byte[] secret, @ForAll @Size(max = 300) byte[] message, @ForAll byte other) {
        Assume.that(Secp256k1.publicKey(KeyType.SECP256K1, secret).isPresent());
        SignatureVerifier verifier = SignatureVerifier.of(
                Secp256k1.publicKey(KeyType.SECP256K1, secret).orElseThrow());
        ByteString bytes = ByteString.copyFrom(message);

        ByteString signature = ByteString.copyFrom(sign(secret, message));

        assertThat(sign(secret, message)).isEqualTo(signature.toByteArray());
        assertThat(s(signature).shiftLeft(1)).isLessThan(ORDER);
        assertThat(verifier.verifies(bytes, signature)).isTrue();
        assertThat(verifier.verifies(bytes.concat(ByteString.copyFrom(new byte[] {other})), signature))
                .isFalse();
    }

    /** Anyone can make the second signature from the first; a node refuses it. */
    @Property(tries = 50)
    void signatureWithTheLargerNumberIsRefused(@ForAll @Size(max = 100) byte[] message) {
        byte[] secret = BigIntegers.asUnsignedByteArray(HALF, BigInteger.TEN);
        ByteString signature = ByteString.copyFrom(sign(secret, message));
        ByteString larger = signature
                .substring(0, HALF)
                .concat(ByteString.copyFrom(BigIntegers.asUnsignedByteArray(HALF, ORDER.subtract(s(signature)))));

        assertThat(SignatureVerifier.of(
                                Secp256k1.publicKey(KeyType.SECP256K1, secret).orElseThrow())
                        .verifies(ByteString.copyFrom(message), larger))
                .isFalse();
    }

    @Property(tries = 200)
    void signatureWithOneWrongBitIsRefused(@ForAll @Size(64) byte[] at, @ForAll @Size(max = 100) byte[] message) {
        byte[] secret = BigIntegers.asUnsignedByteArray(HALF, BigInteger.TWO);
        byte[] signature = sign(secret, message);
        signature[Math.floorMod(at[0], signature.length)] ^= (byte) (1 << Math.floorMod(at[1], 8));

        assertThat(SignatureVerifier.of(
                                Secp256k1.publicKey(KeyType.SECP256K1, secret).orElseThrow())
                        .verifies(ByteString.copyFrom(message), ByteString.copyFrom(signature)))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000000000000000000000000000000000000000000000000000000000000000",
                "fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141",
                "ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
            })
    void numberOutsideTheGroupIsNoKey(String secret) {
        assertThat(Secp256k1.publicKey(KeyType.SECP256K1, hex(secret))).isEmpty();
    }

    /** Infinity, an uncompressed mark, and a number that is no coordinate of the curve. */
    @ParameterizedTest
    @ValueSource(strings = {"00", "04", "02"})
    void nothingVerifiesUnderAKeyThatIsNoPoint(String first) {
        byte[] point = hex(first + "00".repeat(31) + "05");
        ConsensusPublicKey key = new ConsensusPublicKey(KeyType.SECP256K1, ByteString.copyFrom(point));

        assertThat(SignatureVerifier.of(key).verifies(ByteString.EMPTY, ByteString.copyFrom(new byte[64])))
                .isFalse();
    }

    @Test
    void signatureOfAnotherLengthIsRefused() {
        byte[] secret = BigIntegers.asUnsignedByteArray(HALF, BigInteger.ONE);
        ByteString signature = ByteString.copyFrom(sign(secret, new byte[0]));
        SignatureVerifier verifier = SignatureVerifier.of(
                Secp256k1.publicKey(KeyType.SECP256K1, secret).orElseThrow());

        assertThat(verifier.verifies(ByteString.EMPTY, signature)).isTrue();
        assertThat(verifier.verifies(ByteString.EMPTY, signature.substring(1))).isFalse();
        assertThat(verifier.verifies(ByteString.EMPTY, signature.concat(signature)))
                .isFalse();
        assertThat(verifier.verifies(ByteString.EMPTY, ByteString.EMPTY)).isFalse();
    }

    @Test
    void eachVerifierTakesKeysOfItsOwnTypeOnly() {
        ConsensusPublicKey ed25519 = new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[32]));
        ConsensusPublicKey secp256k1 = new ConsensusPublicKey(KeyType.SECP256K1, ByteString.copyFrom(new byte[33]));

        assertThatIllegalArgumentException().isThrownBy(() -> Secp256k1.verifier(ed25519));
        assertThatIllegalArgumentException().isThrownBy(() -> new Ed25519Verifier(secp256k1));
    }

    @Test
    void aPublicKeyKeepsItsTypeInText() {
        for (KeyType type : KeyType.values()) {
            ConsensusPublicKey key = new ConsensusPublicKey(type, ByteString.copyFrom(new byte[type.publicKeyBytes()]));

            assertThat(ConsensusPublicKey.ofHex(key.hex())).isEqualTo(key);
            assertThat(key.hex()).startsWith(ConsensusPublicKey.brief(key.hex()).replace("...", ""));
            assertThat(ConsensusPublicKey.brief(key.hex())).hasSizeLessThanOrEqualTo(200);
        }
        assertThatIllegalArgumentException().isThrownBy(() -> ConsensusPublicKey.ofHex("00"));
    }

    private static byte[] sign(byte[] secret, byte[] message) {
        return Secp256k1.sign(Secp256k1.publicKey(KeyType.SECP256K1, secret).orElseThrow(), secret, message);
    }

    private static BigInteger s(ByteString signature) {
        return new BigInteger(1, signature.substring(HALF).toByteArray());
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text);
    }
}
