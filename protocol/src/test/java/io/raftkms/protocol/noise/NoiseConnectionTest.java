package io.raftkms.protocol.noise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.noise.XxHandshake.Ciphers;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.protocol.secretconnection.SecretConnection.Inbound;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a public vector and a recorded node; vectors/noise.properties says where they come from. */
class NoiseConnectionTest {
    private static final byte[] NOTHING = {};

    private final Properties vectors = new Properties();
    private final IdentityKey signer = IdentityKey.fromSeed(HexFormat.of().parseHex("01".repeat(32)));

    NoiseConnectionTest() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/vectors/noise.properties")) {
            vectors.load(in);
        }
    }

    @Test
    void handshakeGivesThePublicVector() throws NoiseException {
        XxHandshake handshake = new XxHandshake(new Counting());

        assertThat(handshake.writeFirst()).isEqualTo(bytes("xx.first"));
        assertThat(handshake.readSecond(bytes("xx.second"))).isEmpty();
        assertThat(handshake.writeThird(NOTHING)).isEqualTo(bytes("xx.third"));
        Ciphers ciphers = handshake.split();
        assertThat(ciphers.toResponder().encrypt(NOTHING, bytes("xx.sent.plain")))
                .isEqualTo(bytes("xx.sent"));
        assertThat(ciphers.toInitiator().decrypt(NOTHING, bytes("xx.received"))).isEqualTo(bytes("xx.received.plain"));
    }

    @Test
    void repeatsTheConversationWithARealNode() throws NoiseException {
        NoiseConnection connection = new NoiseConnection(signer, node(), new Counting());

        assertThat(connection.open()).isEqualTo(bytes("first"));
        assertThat(connection.receive(bytes("second")).toSend()).isEqualTo(bytes("third"));
        assertThat(connection.receive(bytes("request")).plaintext()).isEqualTo(bytes("request.plain"));
        assertThat(connection.seal(bytes("reply.plain"))).isEqualTo(bytes("reply"));
        assertThat(connection.receive(bytes("request.again")).plaintext()).isEqualTo(bytes("request.plain"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 41, 203, 205, 1000})
    void bytesMayArriveInPiecesOfAnySize(int size) throws NoiseException {
        NoiseConnection connection = opened(node());
        byte[] all = bytes("second", "request", "request.again");
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        ByteArrayOutputStream plaintext = new ByteArrayOutputStream();

        for (int at = 0; at < all.length; at += size) {
            Inbound inbound = connection.receive(Arrays.copyOfRange(all, at, Math.min(all.length, at + size)));
            sent.writeBytes(inbound.toSend());
            plaintext.writeBytes(inbound.plaintext());
        }

        assertThat(sent.toByteArray()).isEqualTo(bytes("third"));
        assertThat(plaintext.toByteArray()).isEqualTo(bytes("request.plain", "request.plain"));
    }

    @Test
    void refusesAnotherNodeThanThePinnedOne() {
        NoiseConnection connection = opened(signer.nodeId());

        assertThatThrownBy(() -> connection.receive(bytes("second")))
                .isInstanceOfSatisfying(
                        WrongPeerException.class,
                        wrong -> assertThat(wrong.proved()).hasToString(vectors.getProperty("node.peerId")));
        assertThatThrownBy(() -> connection.seal(new byte[1])).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void refusesAChangeOfAnyByteBehindALength() {
        int second = bytes("second").length;
        for (int at = 2; at < bytes("second", "request").length; at++) {
            if (at == second || at == second + 1) {
                continue;
            }
            NoiseConnection connection = opened(node());
            byte[] changed = bytes("second", "request");
            changed[at] ^= (byte) (1 << at % 8);

            assertThatThrownBy(() -> connection.receive(changed), "byte %d", at).isInstanceOf(NoiseException.class);
            assertThat(connection.established()).isFalse();
        }
    }

    @Test
    void refusesARecordedHandshakeOnANewConnection() {
        NoiseConnection connection = new NoiseConnection(signer, node(), new SecureRandom());
        connection.open();

        assertThatThrownBy(() -> connection.receive(bytes("second"))).hasMessageContaining("failed authentication");
    }

    @Test
    void refusesARepeatedMessageAndEverythingAfterIt() throws NoiseException {
        NoiseConnection connection = opened(node());
        connection.receive(bytes("second", "request"));

        assertThatThrownBy(() -> connection.receive(bytes("request"))).hasMessageContaining("failed authentication");
        assertThatThrownBy(() -> connection.receive(bytes("request.again"))).hasMessageContaining("closed");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 15, 16})
    void refusesAMessageWithoutAWholeTag(int length) throws NoiseException {
        NoiseConnection connection = opened(node());
        connection.receive(bytes("second"));

        assertThatThrownBy(() -> connection.receive(NoiseConnection.withLength(new byte[length])))
                .isInstanceOf(NoiseException.class);
    }

    @ParameterizedTest
    @CsvSource({"0,too short", "95,too short", "96,low order", "1025,too long"})
    void namesWhatIsWrongWithAHandshakeMessageOfZeros(int length, String fault) {
        assertThatThrownBy(() -> opened(node()).receive(NoiseConnection.withLength(new byte[length])))
                .isInstanceOf(NoiseException.class)
                .hasMessageContaining(fault);
    }

    /** Otherwise anybody who has seen the node's identity could present it. */
    @Test
    void anIdentityCountsOnlyWithTheStaticKeyThatItSigned() throws NoiseException {
        byte[] signed = bytes("xx.first");
        byte[] credentials = NoiseConnection.credentials(signer, signed);

        assertThat(NoiseConnection.verify(credentials, signed)).isEqualTo(PeerId.of(signer));
        assertThatThrownBy(() -> NoiseConnection.verify(credentials, new byte[32]))
                .hasMessageContaining("signature is invalid");
        assertThatThrownBy(() -> NoiseConnection.verify(Arrays.copyOf(credentials, 38), signed))
                .hasMessageContaining("signature is invalid");
    }

    @ParameterizedTest
    @CsvSource({
        "'',not an Ed25519 key",
        "0a0408021200,not an Ed25519 key",
        "0a7f,not valid protobuf",
        "0c,not valid protobuf"
    })
    void namesWhatIsWrongWithAnIdentity(String payload, String fault) {
        assertThatThrownBy(() -> NoiseConnection.verify(HexFormat.of().parseHex(payload), new byte[32]))
                .isInstanceOf(NoiseException.class)
                .hasMessageContaining(fault);
    }

    @Test
    void peerIdsAreThoseOfARealNode() {
        assertThat(PeerId.of(signer)).hasToString(vectors.getProperty("signer.peerId"));
        assertThat(PeerId.parse(vectors.getProperty("node.peerId")).map(PeerId::nodeId))
                .contains(node());
    }

    @ParameterizedTest
    @ValueSource(strings = {"00", "80", "ff"})
    void readsThePeerIdOfAnyKey(String eachByte) {
        PeerId id = new PeerId(ByteString.fromHex(eachByte.repeat(32)));

        assertThat(PeerId.parse(id.toString())).contains(id);
    }

    @Test
    void readsNoOtherTextAsAPeerId() {
        String id = vectors.getProperty("node.peerId");

        assertThat(new String[] {
                    "",
                    id + "1",
                    id.substring(1),
                    id.replace("Koo", "Kop"),
                    id.replace('S', '0'),
                    "1".repeat(52),
                    "z".repeat(52)
                })
                .allSatisfy(text -> assertThat(PeerId.parse(text)).isEmpty());
    }

    private NodeId node() {
        return NodeId.parse(vectors.getProperty("node.nodeId"));
    }

    private NoiseConnection opened(NodeId pin) {
        NoiseConnection connection = new NoiseConnection(signer, pin, new Counting());
        connection.open();
        return connection;
    }

    private byte[] bytes(String... names) {
        return HexFormat.of()
                .parseHex(String.join(
                        "", Arrays.stream(names).map(vectors::getProperty).toList()));
    }

    /** Gives the keys of the vectors: 0, 1, 2 and so on. */
    private static final class Counting extends SecureRandom {
        private static final long serialVersionUID = 1;

        private int next;

        @Override
        public void nextBytes(byte[] bytes) {
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) next++;
            }
        }
    }
}
