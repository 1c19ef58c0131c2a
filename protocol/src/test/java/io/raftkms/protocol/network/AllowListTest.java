package io.raftkms.protocol.network;

import static io.raftkms.protocol.signbytes.CanonicalArbitraries.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalArbitraries;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalExtension;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.RawBytesGuard;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Promise S8: nothing that a network signs besides votes and proposals is the sign bytes of a vote, a proposal or an extension
 * of any chain. A signature verifies only for the bytes that it covers, so it is enough to compare bytes.
 */
class AllowListTest {
    private static final String CHAIN = "chain-1";
    private static final long HEIGHT = 7;
    private static final ByteString HASH = ByteString.copyFrom(new byte[32]);
    private static final ByteString CHECKPOINT = ByteString.fromHex("01" + "00".repeat(12));
    private static final ByteString PLACEHOLDER = ByteString.copyFromUtf8("\t\r\n#HEIMDALL-VOTE-EXTENSION#\r\n\t|")
            .concat(height(HEIGHT))
            .concat(ByteString.copyFromUtf8("|" + CHAIN));

    /** Covers networks that are added later, too. */
    @Property(tries = 300)
    void noRequestOfAnyNetworkGetsSignBytesSigned(@ForAll("signBytes") ByteString wanted) {
        assertThat(obtainable(wanted)).doesNotContain(wanted);
    }

    /** Berachain signs a root as it is, and a nil vote or an extension can be that short. */
    @Property(tries = 200)
    void signBytesOfTheLengthOfARootAreRefused(@ForAll("shortMessages") ByteString wanted) {
        assertThat(wanted.size()).isEqualTo(32);
        assertThat(new Berachain().violation(new SignRawBytes(CHAIN, wanted, "sszRoot")))
                .hasValueSatisfying(why -> assertThat(why).contains("could be read as a vote"));
    }

    @Property(tries = 300)
    void whateverIsSignedIsNoCanonicalMessage(@ForAll("allowedPayloads") ByteString payload) {
        assertThat(obtainable(payload))
                .isNotEmpty()
                .allSatisfy(signed -> assertThat(CanonicalMessage.parse(signed)).isEmpty());
    }

    /** A member that gives a signature share sees only the bytes, and must find the same request, and no other. */
    @Property(tries = 200)
    void signedBytesBelongToOneRequestOfOneNetwork(@ForAll("allowedPayloads") ByteString payload) {
        for (SignRawBytes request : allowedRequests(payload)) {
            ByteString signed = Network.of(request).signBytes(request);

            assertThat(Network.all().stream()
                            .flatMap(network -> network.requestOf(CHAIN, signed).stream()
                                    .filter(found -> network.violation(found).isEmpty())))
                    .containsExactly(request);
        }
    }

    @Example
    void networkSignsNoKindOfAnotherOne() {
        assertThat(Network.all().stream().flatMap(network -> network.kinds().stream()))
                .doesNotHaveDuplicates();
        for (Network asking : Network.all()) {
            for (SignRawBytes extra : asking.node().extras(CHAIN, HEIGHT)) {
                assertThat(Network.all())
                        .filteredOn(network -> network.violation(extra).isEmpty())
                        .containsExactly(asking);
            }
        }
    }

    @Example
    void incompleteBytesAreNeitherSignBytesNorARequest() {
        assertThat(RawBytesGuard.mayBeSignBytes(ByteString.EMPTY)).isFalse();
        assertThat(RawBytesGuard.mayBeSignBytes(ByteString.fromHex("8000"))).isFalse();
        ByteString onlyChainId = ByteString.copyFromUtf8("COMET::RAW_BYTES::SIGN")
                .concat(withLength(Fields.of(1, ByteString.copyFromUtf8(CHAIN))));
        assertThat(new Celestia().requestOf(CHAIN, onlyChainId)).isEmpty();
    }

    @Example
    void rootsAreNotRefusedByChance() {
        Random random = new Random(1);
        byte[] root = new byte[32];
        for (int i = 0; i < 10_000; i++) {
            random.nextBytes(root);
            assertThat(new Berachain().violation(new SignRawBytes(CHAIN, ByteString.copyFrom(root), "sszRoot")))
                    .isEmpty();
        }
    }

    @Example
    void secondExtensionHasExactlyOneOfItsForms() {
        ByteString checkpoint = CHECKPOINT.concat(ByteString.copyFrom(new byte[180]));
        for (ByteString allowed : List.of(PLACEHOLDER, checkpoint)) {
            assertThat(isSecondExtension(allowed)).isTrue();
            assertThat(isSecondExtension(allowed.substring(0, allowed.size() - 1)))
                    .isFalse();
            assertThat(isSecondExtension(allowed.concat(ByteString.fromHex("00"))))
                    .isFalse();
            int fixed = allowed.equals(checkpoint) ? CHECKPOINT.size() : allowed.size();
            for (int place = 0; place < fixed; place++) {
                byte[] changed = allowed.toByteArray();
                changed[place] ^= 1;
                assertThat(isSecondExtension(ByteString.copyFrom(changed)))
                        .as("byte %d", place)
                        .isFalse();
            }
        }
    }

    /** Every form that a network signs, and the same with a field that a later fork could add. */
    @Provide
    Arbitrary<ByteString> signBytes() {
        Arbitrary<ByteString> known = CanonicalArbitraries.messages().map(CanonicalMessage::signBytes);
        Arbitrary<ByteString> extended = Arbitraries.integers().between(7, 15).map(field -> {
            ByteString vote = new CanonicalVote(1, HEIGHT, 0, BlockId.NIL, Instant.EPOCH, "another-chain-1")
                    .undated()
                    .signBytes();
            return withLength(vote.substring(1).concat(Fields.of(field, ByteString.copyFromUtf8("x"))));
        });
        return Arbitraries.oneOf(known, known, shortMessages(), extended);
    }

    @Provide
    Arbitrary<ByteString> shortMessages() {
        return Combinators.combine(
                        Arbitraries.integers().between(0, 4),
                        Arbitraries.longs().greaterOrEqual(1),
                        Arbitraries.longs().between(0, 2),
                        Arbitraries.strings().alpha().ofLength(31))
                .as((kind, height, round, letters) -> Stream.iterate(1, length -> length + 1)
                        .limit(letters.length())
                        .map(length -> shortMessage(kind, height, round, letters.substring(0, length)))
                        .filter(bytes -> bytes.size() == 32)
                        .findFirst()
                        .orElseThrow());
    }

    private static ByteString shortMessage(int kind, long height, long round, String chainId) {
        CanonicalVote vote = new CanonicalVote(1 + kind % 2, height, round, BlockId.NIL, Instant.EPOCH, chainId);
        CanonicalMessage message = switch (kind) {
            case 0 -> new CanonicalExtension(ByteString.EMPTY, height, round, chainId);
            case 1 -> new CanonicalExtension(ByteString.copyFromUtf8("x"), height, round, chainId);
            case 2 -> vote;
            default -> vote.undated();
        };
        return message.signBytes();
    }

    @Provide
    Arbitrary<ByteString> allowedPayloads() {
        return Arbitraries.oneOf(
                bytes(1, 100).map(content -> withLength(Fields.of(1, content))),
                bytes(125, 125),
                bytes(1, 100)
                        .map(content ->
                                ByteString.copyFromUtf8("celestia-fibre-tls:0").concat(withLength(content))),
                // Of all roots, only some that begin with their own length are refused.
                bytes(32, 32).filter(root -> root.byteAt(0) != 31),
                Arbitraries.longs().greaterOrEqual(1).map(AllowListTest::height),
                bytes(180, 180).map(CHECKPOINT::concat),
                Arbitraries.of(PLACEHOLDER, ByteString.EMPTY));
    }

    /** All bytes that a node gets signed by sending this payload in any way, or by asking for a share of it. */
    private static List<ByteString> obtainable(ByteString payload) {
        List<ByteString> signed = new ArrayList<>();
        allowedRequests(payload)
                .forEach(request -> signed.add(Network.of(request).signBytes(request)));
        for (Network network : Network.all()) {
            network.requestOf(CHAIN, payload)
                    .filter(request -> network.violation(request).isEmpty())
                    .ifPresent(request -> signed.add(payload));
            SignVote vote = precommit(payload);
            network.secondExtension(vote)
                    .filter(second -> network.violation(vote).isEmpty())
                    .ifPresent(second -> signed.add(network.signBytes(second)));
        }
        return signed;
    }

    private static List<SignRawBytes> allowedRequests(ByteString payload) {
        return Network.all().stream()
                .flatMap(network -> network.kinds().stream()
                        .map(kind -> new SignRawBytes(CHAIN, payload, kind))
                        .filter(request -> network.violation(request).isEmpty()))
                .toList();
    }

    private static boolean isSecondExtension(ByteString bytes) {
        return new Polygon().violation(precommit(bytes)).isEmpty();
    }

    private static SignVote precommit(ByteString secondExtension) {
        Vote vote = new Vote(2, HEIGHT, 0, new BlockId(HASH, 1, HASH), Instant.EPOCH, ByteString.EMPTY);
        return new SignVote(CHAIN, vote.withSecondExtension(secondExtension), false);
    }

    private static ByteString height(long height) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(height).array());
    }

    /** For fewer than 128 bytes. */
    private static ByteString withLength(ByteString bytes) {
        return ByteString.copyFrom(new byte[] {(byte) bytes.size()}).concat(bytes);
    }
}
