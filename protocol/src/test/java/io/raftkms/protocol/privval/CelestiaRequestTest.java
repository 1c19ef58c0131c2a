package io.raftkms.protocol.privval;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest.RawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests for raw bytes in Celestia's layout, and which of them may be signed. */
class CelestiaRequestTest {
    private static final String CHAIN = "celestia";
    private static final String TLS = "celestia-fibre-tls:";

    @Test
    void requestArrivesAsItWasSent() throws Exception {
        SignRawBytes sent = new SignRawBytes(CHAIN, text("\u0001x"), "compactBlock");

        PrivvalRequest received = RequestCodec.decode(RequestCodec.encode(sent));

        assertThat(received)
                .as("not decoded before the chain's layout is known")
                .isInstanceOf(RawBytes.class);
        assertThat(RequestCodec.celestia((RawBytes) received)).contains(sent);
    }

    /** CometBFT v1 has the bytes in field 1, where Celestia has the chain id. */
    @Test
    void bytesOfCometBftV1AreNeverARequestThatMayBeSigned() {
        RawBytes text = new RawBytes(hex("0a0863656c6573746961"));
        RawBytes binary = new RawBytes(hex("0a02ff00"));

        assertThat(RequestCodec.celestia(text)).hasValueSatisfying(read -> {
            assertThat(read.chainId()).isEqualTo(CHAIN);
            assertThat(violation(read)).isPresent();
        });
        assertThat(RequestCodec.celestia(binary)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0801", // chain id as a number
                "0a01410a0142", // two chain ids
                "0a0141120158120159", // bytes twice
                "0a05", // cut off
            })
    void requestThatDecodersReadInDifferentWaysIsNone(String body) {
        assertThat(RequestCodec.celestia(new RawBytes(hex(body)))).isEmpty();
    }

    static List<SignRawBytes> signed() {
        return List.of(
                new SignRawBytes(CHAIN, hex("040a020102"), "compactBlock"),
                new SignRawBytes(CHAIN, hex("8101").concat(hex("0a7f")).concat(zeros(127)), "compactBlock"),
                new SignRawBytes(CHAIN, zeros(125), "fibre/pp:v0"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("3003020101")), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("308180")).concat(zeros(128)), "celestia-fibre-tls-v1"),
                new SignRawBytes(
                        CHAIN, text(TLS).concat(hex("30820ffc")).concat(zeros(4092)), "celestia-fibre-tls-v1"));
    }

    @ParameterizedTest
    @MethodSource
    void signed(SignRawBytes request) {
        assertThat(violation(request)).isEmpty();
    }

    static List<SignRawBytes> refused() {
        return List.of(
                new SignRawBytes("", hex("040a020102"), "compactBlock"),
                new SignRawBytes(CHAIN, hex("040a020102"), ""),
                new SignRawBytes(CHAIN, hex("040a020102"), "compactblock"),
                new SignRawBytes(CHAIN, hex("040a020102"), "compactBlock\n"),
                new SignRawBytes(CHAIN, ByteString.EMPTY, "compactBlock"),
                new SignRawBytes(CHAIN, hex("00"), "compactBlock"),
                new SignRawBytes(CHAIN, hex("050a020102"), "compactBlock"),
                new SignRawBytes(CHAIN, hex("030a020102"), "compactBlock"),
                new SignRawBytes(CHAIN, hex("040a030102"), "compactBlock"),
                new SignRawBytes(CHAIN, hex("012f"), "compactBlock"),
                new SignRawBytes(CHAIN, hex("010c"), "compactBlock"),
                new SignRawBytes(CHAIN, hex("ffffffff0f0a"), "compactBlock"),
                new SignRawBytes(CHAIN, zeros(124), "fibre/pp:v0"),
                new SignRawBytes(CHAIN, zeros(126), "fibre/pp:v0"),
                new SignRawBytes(CHAIN, hex("3003020101"), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("30")), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("3004020101")), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("300302010100")), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("3103020101")), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("3080")), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("3084")), "celestia-fibre-tls-v1"),
                new SignRawBytes(CHAIN, text(TLS).concat(hex("308103020101")), "celestia-fibre-tls-v1"),
                new SignRawBytes(
                        CHAIN, text(TLS).concat(hex("30820ffd")).concat(zeros(4093)), "celestia-fibre-tls-v1"));
    }

    @ParameterizedTest
    @MethodSource
    void refused(SignRawBytes request) {
        assertThat(violation(request))
                .hasValueSatisfying(reason -> assertThat(reason).isNotBlank().doesNotContain("\n"));
    }

    private static Optional<String> violation(SignRawBytes request) {
        return RequestLimits.violation(request).or(() -> Network.ofRawBytes().violation(request));
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static ByteString hex(String hex) {
        return ByteString.copyFrom(HexFormat.of().parseHex(hex));
    }

    private static ByteString zeros(int count) {
        return ByteString.copyFrom(new byte[count]);
    }
}
