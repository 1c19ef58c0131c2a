package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SurveysTest {
    private static final MemberId B = FakeMember.B;
    private static final int KEYS = 40;

    private final Map<ConsensusPublicKey, Partners> keys = new HashMap<>();
    private final Map<ByteString, Holding> heldByB = new HashMap<>();
    private final List<Call> calls = new ArrayList<>();
    private final Surveys surveys = new Surveys(this::call, () -> 0);
    private Function<Call, CompletableFuture<Reply>> member = call -> CompletableFuture.completedFuture(
            Surveys.isSurvey(call) ? Surveys.answer(call, heldByB::get) : aboutOneKey(call));

    @BeforeEach
    void manyKeys() {
        FakeMember self = new FakeMember();
        for (int i = 1; i <= KEYS; i++) {
            ConsensusPublicKey key = new RecordedKey(i).publicKey();
            keys.put(key, new Partners(key, self, Holding::getDefaultInstance, this::call, () -> 0));
            heldByB.put(
                    key.bytes(),
                    Holding.newBuilder()
                            .setKind(Holding.Kind.SHARE_FILE)
                            .setIndex(i)
                            .build());
        }
    }

    @Test
    void oneCallAsksAboutAllKeys() {
        assertLearnsEveryHolding();
        assertThat(calls).hasSize(1);
    }

    @Test
    void olderReleaseIsAskedAboutEachKey() {
        member = call -> CompletableFuture.completedFuture(aboutOneKey(call));

        assertLearnsEveryHolding();
        assertThat(calls).hasSize(1 + KEYS);
    }

    @Test
    void memberWithAWholeKeyIsToldAboutTheShares() {
        ByteString whole = new RecordedKey(3).publicKey().bytes();
        heldByB.put(whole, Holding.newBuilder().setKind(Holding.Kind.WHOLE_KEY).build());

        assertLearnsEveryHolding();
        assertThat(calls).extracting(Call::getPublicKey).containsExactly(ByteString.EMPTY, whole);
    }

    @Test
    void memberThatRefusesIsNoPartner() {
        member = call -> CompletableFuture.completedFuture(
                aboutOneKey(call).toBuilder().setRefusal("no").build());

        assertThat(surveys.fresh(B, keys).join()).isEmpty();
        assertThat(keys.values()).noneMatch(partners -> partners.cooperates(B));
    }

    @Test
    void slowMemberGetsNoFurtherCallUntilTheFirstHasEnded() {
        assertLearnsEveryHolding();
        Function<Call, CompletableFuture<Reply>> sound = member;
        CompletableFuture<Reply> slow = new CompletableFuture<>();
        member = call -> slow;
        calls.clear();

        CompletableFuture<?> first = surveys.fresh(B, keys);
        assertThat(surveys.fresh(B, keys).join()).isEmpty();
        assertThat(surveys.shared(B, () -> keys)).isSameAs(first);
        slow.completeExceptionally(new IOException("timed out"));

        assertThat(calls).hasSize(1);
        assertThat(keys.values()).noneMatch(partners -> partners.answers(B));
        member = sound;
        assertLearnsEveryHolding();
    }

    private void assertLearnsEveryHolding() {
        Map<ConsensusPublicKey, Holding> answers = surveys.fresh(B, keys).join();
        keys.forEach((key, partners) -> {
            assertThat(answers).containsEntry(key, heldByB.get(key.bytes()));
            assertThat(partners.holding(B)).contains(heldByB.get(key.bytes()));
            assertThat(partners.cooperates(B)).isTrue();
        });
    }

    private Reply aboutOneKey(Call call) {
        return Reply.newBuilder()
                .setHolding(heldByB.getOrDefault(call.getPublicKey(), Holding.getDefaultInstance()))
                .build();
    }

    private CompletableFuture<Reply> call(MemberId to, Call call, Duration deadline) {
        assertThat(to).isEqualTo(B);
        assertThat(deadline).isPositive();
        calls.add(call);
        return member.apply(call);
    }
}
