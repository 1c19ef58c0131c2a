package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.threshold.FrostNonces;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.signing.threshold.CommitmentStock.Pair;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Context;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CommitmentStockTest {
    private static final MemberId PARTNER = new MemberId("b", "0b".repeat(8));

    private record Asked(Call call, CompletableFuture<Reply> reply) {}

    private final SecureRandom random = new SecureRandom();
    private final List<KeyShare> shares = Shares.split(new byte[32], 2, 2, random);
    private final KeyShare own = shares.get(0);
    private final BlockingQueue<Asked> calls = new LinkedBlockingQueue<>();
    private final AtomicLong nanos = new AtomicLong();
    private final FakeMember member = new FakeMember();

    @AutoClose("shutdownNow")
    private final ExecutorService ahead = Executors.newSingleThreadExecutor();

    @AutoClose("shutdownNow")
    private final ExecutorService urgent = Executors.newSingleThreadExecutor();

    private final Partners partners =
            new Partners(own.publicKey(), member, Holding::getDefaultInstance, this::call, () -> 0);
    private final CommitmentStock stock = new CommitmentStock(
            partners,
            new Context(
                    member,
                    null,
                    Clock.fixed(Instant.EPOCH, ZoneOffset.UTC),
                    nanos::get,
                    random,
                    null,
                    ahead,
                    urgent,
                    null));

    @BeforeEach
    void keySigns() {
        stock.expectRequests();
    }

    @Test
    void keepsNoStockForAKeyThatHasNotSignedLately() throws InterruptedException, ExecutionException {
        nanos.addAndGet(CommitmentStock.KEPT.toNanos());

        stock.refill(PARTNER, own);
        CompletableFuture<Pair> selfTest = stock.take(PARTNER, own);
        List<ByteString> offered = answer(calls.take());

        assertThat(offered).containsExactly(selfTest.join().theirs().bytes());
        urgent.submit(() -> {}).get();
        urgent.submit(() -> {}).get();
        ahead.submit(() -> {}).get();
        assertThat(calls).isEmpty();
    }

    private CompletableFuture<Reply> call(MemberId to, Call call, Duration deadline) {
        Asked asked = new Asked(call, new CompletableFuture<>());
        assertThat(to).isEqualTo(PARTNER);
        assertThat(deadline).isPositive();
        calls.add(asked);
        return asked.reply;
    }

    private List<ByteString> answer(Asked asked) {
        List<ByteString> offered = Stream.generate(() -> FrostNonces.draw(shares.get(1), random, 0, ByteString.EMPTY)
                        .commitment()
                        .bytes())
                .limit(asked.call.getOffer().getCount())
                .toList();
        asked.reply.complete(Reply.newBuilder()
                .setHolding(Holding.newBuilder().setIndex(2))
                .addAllCommitments(offered)
                .build());
        return offered;
    }

    @Test
    void pairsEachCommitmentWithTheNoncesThatWereAnnouncedForIt() throws InterruptedException {
        stock.refill(PARTNER, own);
        Asked asked = calls.take();
        List<CompletableFuture<Pair>> taken = List.of(stock.take(PARTNER, own), stock.take(PARTNER, own));

        List<ByteString> offered = answer(asked);

        for (int i = 0; i < taken.size(); i++) {
            Pair pair = taken.get(i).join();
            assertThat(pair.theirs().bytes()).isEqualTo(offered.get(i));
            assertThat(pair.own().nonces().commitment().bytes())
                    .isEqualTo(asked.call.getOffer().getCommitments(i));
        }
    }

    @Test
    void usesNoCommitmentThatWasAskedForBeforeThePartnerLostItsNonces() throws InterruptedException {
        stock.refill(PARTNER, own);
        Asked beforeRestart = calls.take();
        partners.avoid(PARTNER, "it does not know the commitment");
        CompletableFuture<Pair> secondTry = stock.take(PARTNER, own);

        answer(beforeRestart);
        List<ByteString> afterRestart = answer(calls.take());

        assertThat(secondTry.join().theirs().bytes()).isIn(afterRestart);
    }

    @Test
    void failedCallFailsOnlyThoseThatItWasMadeFor() throws InterruptedException {
        CompletableFuture<Pair> first = stock.take(PARTNER, own);
        Asked broken = calls.take();
        CompletableFuture<Pair> later = stock.take(PARTNER, own);

        broken.reply.completeExceptionally(new IOException("connection reset"));
        List<ByteString> offered = answer(calls.take());

        assertThatThrownBy(first::join).hasMessageContaining("b: it is unreachable");
        assertThat(later.join().theirs().bytes()).isIn(offered);
    }

    @Test
    void keyThatSignsDoesNotWaitBehindTheStocksOfOtherKeys() throws InterruptedException {
        CompletableFuture<Void> otherKeys = new CompletableFuture<>();
        ahead.execute(otherKeys::join);
        try {
            CompletableFuture<Pair> taken = stock.take(PARTNER, own);
            List<ByteString> offered = answer(calls.take());

            assertThat(taken.join().theirs().bytes()).isIn(offered);
            assertThat(calls.take().call.getOffer().getUrgent())
                    .as("the refill")
                    .isTrue();
        } finally {
            otherKeys.complete(null);
        }
    }
}
