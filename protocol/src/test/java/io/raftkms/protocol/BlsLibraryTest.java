package io.raftkms.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.crypto.bls.BLS12_381G1;
import org.bouncycastle.math.ec.ECPoint;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.MethodSource;

/** blst and its substitute give the same results, so members that use different ones agree. */
class BlsLibraryTest {
    private static final List<BlsLibrary> BOTH = List.of(new Blst(), new BouncyBls());
    private static final byte[] SECRET = hex("07".repeat(32));
    private static final byte[] MESSAGE = "sign bytes".getBytes(StandardCharsets.UTF_8);

    @BeforeAll
    static void blstIsLoaded() {
        assertThat(Bls12381.slownessWarning()).isEmpty();
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/vectors/bls12381.csv")
    void bothSignAsCometBft(String message, String secret, String publicKey, String address, String signature) {
        byte[] bytes = hex(message == null ? "" : message);

        assertThat(BOTH).allSatisfy(library -> {
            assertThat(library.publicKey(hex(secret))).isEqualTo(ByteString.fromHex(publicKey));
            assertThat(library.sign(hex(secret), bytes)).isEqualTo(hex(signature));
        });
    }

    @Test
    void bothVerifyASignatureForItsMessageAlone() {
        byte[] signature = Bls12381.sign(SECRET, MESSAGE);

        assertThat(BOTH).allMatch(library -> library.verifies(key(), MESSAGE, signature));
        assertThat(BOTH).noneMatch(library -> library.verifies(key(), new byte[0], signature));
    }

    @ParameterizedTest
    @MethodSource
    void bothRefuseAMalformedSignature(byte[] signature) {
        assertThat(BOTH).noneMatch(library -> library.verifies(key(), MESSAGE, signature));
    }

    static List<Named<byte[]>> bothRefuseAMalformedSignature() {
        byte[] unmarked = Bls12381.sign(SECRET, MESSAGE);
        unmarked[0] &= 0x7f;
        return List.of(
                named("not marked as compressed", unmarked),
                named("at infinity", hex("c0" + "00".repeat(95))),
                named("not on the curve", hex("80" + "00".repeat(94) + "01")),
                named("outside of the group", hex("80" + "00".repeat(94) + "02")),
                named("above the modulus", hex("9f" + "ff".repeat(95))));
    }

    @ParameterizedTest
    @MethodSource
    void bothRefuseAMalformedKey(ByteString key) {
        byte[] signature = Bls12381.sign(SECRET, MESSAGE);

        assertThat(BOTH).noneMatch(library -> library.verifies(key, MESSAGE, signature));
    }

    static List<Named<ByteString>> bothRefuseAMalformedKey() {
        byte[] marked = key().toByteArray();
        marked[0] |= (byte) 0x80;
        return List.of(
                named("marked as compressed", ByteString.copyFrom(marked)),
                named("not on the curve", key().substring(0, 48).concat(key().substring(0, 48))),
                named("outside of the group", plusPointOfOrderThree(key())));
    }

    @Test
    void bothRefuseTheSignatureAtInfinityUnderTheKeyAtInfinity() {
        ByteString key = ByteString.fromHex("40" + "00".repeat(95));

        assertThat(BOTH).noneMatch(library -> library.verifies(key, MESSAGE, hex("c0" + "00".repeat(95))));
    }

    /** The pairing ignores the added point, so only the check of the group refuses this key. */
    private static ByteString plusPointOfOrderThree(ByteString key) {
        ECPoint sum = BLS12_381G1
                .createCurve()
                .decodePoint(ByteString.fromHex("04").concat(key).toByteArray())
                .add(BLS12_381G1.createCurve().createPoint(BigInteger.ZERO, BigInteger.TWO));
        return ByteString.copyFrom(sum.getEncoded(false)).substring(1);
    }

    private static ByteString key() {
        return Bls12381.publicKey(SECRET).orElseThrow().bytes();
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text);
    }
}
