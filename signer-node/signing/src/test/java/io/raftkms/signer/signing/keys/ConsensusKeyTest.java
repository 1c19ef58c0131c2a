package io.raftkms.signer.signing.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Ed25519Verifier;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.keys.ConsensusKey.BadSignatureException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Softsign keys, the thread on which they sign, and the verification of their signatures. */
@Timeout(30)
public class ConsensusKeyTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");
    /** RFC 8032, section 7.1, test 2. */
    private static final String SEED = "4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb";

    private static final String PUBLIC = "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c";
    private static final String SIGNATURE = "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da"
            + "085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00";

    @Test
    void signsAsRfc8032Says() throws Exception {
        try (ConsensusKey key = new SoftsignConsensusKey(seed(SEED))) {
            assertThat(key.publicKey().bytes()).isEqualTo(ByteString.fromHex(PUBLIC));
            assertThat(key.traits().deterministic()).isTrue();
            assertThat(key.sign(ByteString.fromHex("72"), LONG).get()).isEqualTo(ByteString.fromHex(SIGNATURE));
            assertThat(key.sign(ByteString.fromHex("72"), LONG).get()).isEqualTo(ByteString.fromHex(SIGNATURE));
        }
    }

    /** The signature is from CometBFT, as those in the vectors of the protocol module. */
    @Test
    void signsWithASecp256k1KeyAsCometBft() throws Exception {
        SecretSeed secret = SecretSeed.of(
                        KeyType.SECP256K1,
                        ByteString.fromHex("c9afa9d845ba75166b5c215767b1d6934e50c3db36e89b127b8a622b120f6721")
                                .toByteArray())
                .orElseThrow();
        ConsensusPublicKey publicKey = secret.publicKey();
        try (VerifiedKey key = new VerifiedKey(new SoftsignConsensusKey(secret), publicKey)) {
            assertThat(publicKey.type()).isEqualTo(KeyType.SECP256K1);
            assertThat(key.sign(BYTES, LONG).get())
                    .isEqualTo(ByteString.fromHex("9bc9b1cb4c48eec685b27782ebb1435dc83eac4511e3ad54cefc21cf1ea97e1f"
                            + "48fd8c0800c3d3a2914f0fab3f667220b23d13de49537e47b788d555dead9e63"));
            assertThat(key.selfTest(LONG).get().condition()).isEqualTo(KeyCondition.USABLE);
        }
        assertThat(secret.isDestroyed()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void keyOfEachTypeSignsTheSameAgain(KeyType type) throws Exception {
        SecretSeed secret = SecretSeed.random(type, new SecureRandom());
        try (VerifiedKey key = new VerifiedKey(new SoftsignConsensusKey(secret), secret.publicKey())) {
            assertThat(key.sign(BYTES, LONG).get())
                    .isEqualTo(key.sign(BYTES, LONG).get());
            assertThat(key.selfTest(LONG).get().condition()).isEqualTo(KeyCondition.USABLE);
        }
    }

    /** The same 32 bytes are a key of each type. */
    @Test
    void signatureOfAnotherTypeIsNotReleased() {
        byte[] bytes = ByteString.fromHex(SEED).toByteArray();
        SecretSeed scalar = SecretSeed.of(KeyType.SECP256K1, bytes).orElseThrow();
        SecretSeed ed25519 = SecretSeed.copyOf(bytes);
        try (VerifiedKey one = new VerifiedKey(new SoftsignConsensusKey(scalar), ed25519.publicKey());
                VerifiedKey other = new VerifiedKey(new SoftsignConsensusKey(ed25519), scalar.publicKey())) {
            assertThat(failure(one.sign(BYTES, LONG))).isInstanceOf(BadSignatureException.class);
            assertThat(failure(other.sign(BYTES, LONG))).isInstanceOf(BadSignatureException.class);
        }
    }

    @Test
    void closedKeyIsWipedAndFails() {
        SecretSeed seed = seed(SEED);
        ConsensusKey key = new SoftsignConsensusKey(seed);

        key.close();
        key.close();

        assertThat(seed.isDestroyed()).isTrue();
        assertThat(failure(key.sign(BYTES, LONG))).isInstanceOf(KeyUnusableException.class);
    }

    @Test
    void textOfAKeyShowsOnlyItsAddress() {
        try (SoftsignConsensusKey key = new SoftsignConsensusKey(seed(SEED));
                VerifiedKey verified = new VerifiedKey(key, key.publicKey())) {
            assertThat(List.of(key.toString(), verified.toString()))
                    .allSatisfy(text -> assertThat(text).doesNotContainIgnoringCase(SEED.substring(0, 8)));
        }
    }

    @Test
    void withoutTimeLeftNothingIsSigned() {
        try (SoftsignConsensusKey key = new SoftsignConsensusKey(seed(SEED))) {
            assertThat(failure(key.sign(BYTES, Duration.ZERO))).isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void verifiedSignatureIsReleased() throws Exception {
        ConsensusPublicKey publicKey = seed(SEED).ed25519PublicKey();
        try (VerifiedKey key = new VerifiedKey(new SoftsignConsensusKey(seed(SEED)), publicKey)) {
            ByteString signature = key.sign(BYTES, LONG).get();

            assertThat(new Ed25519Verifier(publicKey).verifies(BYTES, signature))
                    .isTrue();
        }
    }

    @Test
    void signatureWithOneWrongBitIsNot() {
        RecordedKey faulty = new RecordedKey(1);
        faulty.signWrongly();
        try (VerifiedKey key = new VerifiedKey(faulty, faulty.publicKey())) {
            assertThat(failure(key.sign(BYTES, LONG)))
                    .isInstanceOf(BadSignatureException.class)
                    .hasMessageContaining("failed verification");
        }
    }

    @Test
    void signatureOfAnotherKeyIsNot() {
        ConsensusPublicKey enrolled = seed("00".repeat(32)).ed25519PublicKey();
        try (VerifiedKey key = new VerifiedKey(new SoftsignConsensusKey(seed(SEED)), enrolled)) {
            assertThat(key.publicKey()).isEqualTo(enrolled);
            assertThat(failure(key.sign(BYTES, LONG))).isInstanceOf(BadSignatureException.class);
        }
    }

    private static Throwable failure(CompletableFuture<ByteString> future) {
        return assertThat(future)
                .failsWithin(LONG)
                .withThrowableOfType(ExecutionException.class)
                .extracting(Throwable::getCause, InstanceOfAssertFactories.THROWABLE)
                .actual();
    }

    public static SecretSeed seed(String hex) {
        return SecretSeed.copyOf(ByteString.fromHex(hex).toByteArray());
    }
}
