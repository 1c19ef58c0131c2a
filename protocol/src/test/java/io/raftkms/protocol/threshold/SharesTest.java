package io.raftkms.protocol.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class SharesTest {
    private static final ByteString CONTEXT = ByteString.copyFromUtf8("plan");

    private final SecureRandom random = new SecureRandom();
    private final byte[] seed = random.generateSeed(32);

    private static boolean fit(List<KeyShare> shares) {
        return Shares.fit(
                shares.get(0).publicKey(),
                shares.get(0).threshold(),
                shares.stream().collect(Collectors.toMap(KeyShare::index, KeyShare::publicShare)));
    }

    private List<KeyShare> refreshed(List<KeyShare> old) {
        int threshold = old.get(0).threshold();
        return reshared(
                old.subList(0, threshold),
                threshold,
                old.stream().map(ReceivingKey::of).toList());
    }

    private List<ReceivingKey> receivers(int count) {
        return IntStream.range(0, count)
                .mapToObj(any -> ReceivingKey.draw(random))
                .toList();
    }

    private Dealing deal(KeyShare dealer, int threshold, List<ReceivingKey> receivers) {
        Map<Integer, ByteString> points =
                receivers.stream().collect(Collectors.toMap(one -> receivers.indexOf(one) + 1, ReceivingKey::point));
        return Dealing.of(dealer, threshold, points, CONTEXT, random);
    }

    private List<KeyShare> reshared(List<KeyShare> dealers, int threshold, List<ReceivingKey> receivers) {
        Map<KeyShare, Dealing> dealings =
                dealers.stream().collect(Collectors.toMap(one -> one, one -> deal(one, threshold, receivers)));
        List<KeyShare> shares = new ArrayList<>();
        for (ReceivingKey receiver : receivers) {
            ReceivedParts parts = new ReceivedParts(receiver, CONTEXT, threshold, shares.size() + 1);
            dealings.forEach((dealer, dealing) -> parts.add(dealer.index(), dealer.publicShare(), dealing));
            shares.add(parts.share(dealers.get(0).publicKey(), 2));
        }
        return shares;
    }

    @ParameterizedTest
    @CsvSource({"2,2", "2,3", "3,4", "4,5"})
    void enoughSharesSignAndGiveTheSeedBackAndFewerDoNot(int threshold, int count) {
        List<KeyShare> shares = Shares.split(seed, threshold, count, random);
        List<KeyShare> last = shares.subList(count - threshold, count);

        assertThat(fit(shares)).isTrue();
        assertThat(FrostTest.signs(last)).isTrue();
        assertThat(Shares.combine(last).orElseThrow().seed().orElseThrow()).isEqualTo(seed);
        assertThat(fit(last.subList(1, threshold))).isFalse();
        assertThat(Shares.combine(last.subList(1, threshold))).isEmpty();
    }

    @Test
    void refreshedSharesAreOfTheSameKeyAndUselessWithOldOnes() {
        List<KeyShare> old = Shares.split(seed, 2, 3, random);

        List<KeyShare> fresh = refreshed(old);

        assertThat(fit(fresh)).isTrue();
        assertThat(Shares.combine(fresh.subList(0, 2)).orElseThrow().seed().orElseThrow())
                .isEqualTo(seed);
        List<KeyShare> mixed = List.of(old.get(0), fresh.get(1));
        assertThat(FrostTest.signs(mixed)).isFalse();
        assertThat(Shares.combine(mixed)).isEmpty();
        assertThat(fit(List.of(fresh.get(0), fresh.get(1), old.get(2)))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2,3,4", "3,2,3", "4,4,5", "2,2,2"})
    void resharingChangesTheThresholdAndKeepsTheSeed(int before, int threshold, int count) {
        List<KeyShare> dealers = Shares.split(seed, before, before + 1, random).subList(1, before + 1);

        List<KeyShare> shares = reshared(dealers, threshold, receivers(count));

        List<KeyShare> last = shares.subList(count - threshold, count);
        assertThat(fit(shares)).isTrue();
        assertThat(FrostTest.signs(last)).isTrue();
        assertThat(Shares.combine(last).orElseThrow().seed().orElseThrow()).isEqualTo(seed);
        assertThat(Shares.combine(last.subList(1, threshold))).isEmpty();
    }

    @Test
    void tooFewDealersGiveNoShare() {
        List<KeyShare> two = Shares.split(seed, 3, 4, random).subList(0, 2);

        assertThatIllegalArgumentException().isThrownBy(() -> reshared(two, 2, receivers(3)));
    }

    @Test
    void receiverRefusesEveryKindOfWrongDealing() {
        List<KeyShare> old = Shares.split(seed, 2, 3, random);
        List<ReceivingKey> receivers = receivers(3);
        Dealing right = deal(old.get(0), 2, receivers);
        Dealing again = deal(old.get(0), 2, receivers);
        ByteString publicShare = old.get(0).publicShare();
        ReceivedParts parts = new ReceivedParts(receivers.get(0), CONTEXT, 2, 1);

        for (Dealing wrong : List.of(
                deal(old.get(1), 2, receivers),
                deal(old.get(0), 3, receivers),
                new Dealing(right.commitments(), right.proof(), again.parts()),
                new Dealing(again.commitments(), right.proof(), again.parts()),
                new Dealing(right.commitments(), right.proof(), Map.of(1, Frost.IDENTITY)),
                new Dealing(right.commitments(), right.proof(), Map.of()))) {
            assertThatIllegalArgumentException().isThrownBy(() -> parts.add(1, publicShare, wrong));
        }
        parts.add(1, publicShare, right);
        ByteString hash = parts.hash();
        parts.add(1, publicShare, again);
        assertThat(parts.hash()).isNotEqualTo(hash);
    }

    @Test
    void partOpensOnlyForItsReceiverAndItsPlan() {
        List<ReceivingKey> receivers = receivers(2);
        ByteString part = deal(Shares.split(seed, 2, 3, random).get(0), 2, receivers)
                .parts()
                .get(1);

        assertThat(receivers.get(0).decrypt(CONTEXT, part)).hasSize(96);
        assertThatIllegalArgumentException().isThrownBy(() -> receivers.get(1).decrypt(CONTEXT, part));
        assertThatIllegalArgumentException().isThrownBy(() -> receivers.get(0).decrypt(ByteString.EMPTY, part));
    }

    /** The part at index 0 would be the dealer's own share, and so would every part with a threshold of 1. */
    @ParameterizedTest
    @CsvSource({"0,2", "-1,2", "256,2", "1,1", "1,3"})
    void dealerRefusesAnIndexOrThresholdOutOfRange(int index, int threshold) {
        KeyShare own = Shares.split(seed, 2, 3, random).get(0);
        Map<Integer, ByteString> points = Map.of(index, own.publicShare(), 2, own.publicShare());

        assertThatIllegalArgumentException().isThrownBy(() -> Dealing.of(own, threshold, points, CONTEXT, random));
    }

    @Test
    void shardsOfHorcruxSignAsTheyAre() throws IOException {
        JsonNode vectors = FrostTest.vectors("horcrux-shards.json");
        Base64.Decoder base64 = Base64.getDecoder();
        ConsensusPublicKey key = new ConsensusPublicKey(
                KeyType.ED25519,
                ByteString.copyFrom(base64.decode(
                        vectors.at("/priv_validator_key/pub_key/value").asString())));
        List<KeyShare> shards = new ArrayList<>();
        for (JsonNode shard : vectors.get("shards")) {
            shards.add(KeyShare.of(
                    key,
                    2,
                    shard.get("id").asInt(),
                    1,
                    base64.decode(shard.get("privateShard").asString())));
        }

        assertThat(fit(shards)).isTrue();
        assertThat(FrostTest.signs(List.of(shards.get(0), shards.get(2)))).isTrue();
        assertThat(FrostTest.signs(refreshed(shards).subList(1, 3))).isTrue();
        assertThat(Shares.combine(shards).orElseThrow().seed()).isEmpty();
    }
}
