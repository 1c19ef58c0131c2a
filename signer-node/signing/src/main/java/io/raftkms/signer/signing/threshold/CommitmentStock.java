package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.threshold.FrostCommitment;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.threshold.ShareGiving.Drawn;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Context;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Performs the first round of FROST before a vote is requested. This member exchanges commitments for future signatures
 * with each partner, and both sides validate them. Thread-safe.
 *
 * <p>Nonces expire within seconds, so a stock costs processor time all the time. A member therefore keeps a stock only for
 * a key that it has recently signed with. The first signature after a pause or an election takes one more round trip.
 */
final class CommitmentStock {
    /** Half of the stock is enough for a proposal, two votes and an extension. */
    private static final int FULL = 8;
    /** How long a stock is kept after the last request. It is longer than the block time of nearly every chain. */
    static final Duration KEPT = Duration.ofSeconds(30);
    /** The maximum age of a usable commitment. It is well below the lifetime of the nonces. */
    private static final Duration LIFE = ShareGiving.NONCE_LIFE.minusSeconds(3);
    /** Commitments of this age are replaced. */
    private static final Duration RENEW_AFTER = LIFE.minusSeconds(2);

    /**
     * A partner's commitment, paired with this member's nonces. The partner has received the commitment to those
     * nonces.
     */
    record Pair(FrostCommitment theirs, Drawn own) {}

    /**
     * @param lapses the partner's lapse count when the pair was requested; needed because a reply can arrive after its
     *     sender has restarted
     */
    private record Stocked(Pair pair, long askedNanos, long lapses) {}

    private static final class OfPartner {
        final Deque<Stocked> stock = new ArrayDeque<>();
        final Deque<CompletableFuture<Pair>> waiting = new ArrayDeque<>();
        boolean fetching;
        /** A pair was taken since the last exchange began. */
        boolean used;
    }

    private final Partners partners;
    private final Context context;
    private final Map<MemberId, OfPartner> byPartner = new HashMap<>();
    private volatile long keptUntilNanos;

    CommitmentStock(Partners partners, Context context) {
        this.partners = partners;
        this.context = context;
        this.keptUntilNanos = context.nanoTime().getAsLong();
    }

    /** Keeps a stock from now on, because a node has asked for a signature. */
    void expectRequests() {
        keptUntilNanos = context.nanoTime().getAsLong() + KEPT.toNanos();
    }

    /** Takes a pair for exclusive use. If the stock is empty, this needs a round trip. */
    CompletableFuture<Pair> take(MemberId other, KeyShare own) {
        CompletableFuture<Pair> taken = new CompletableFuture<>();
        synchronized (this) {
            OfPartner partner = usable(other);
            partner.used = true;
            if (!partner.stock.isEmpty()) {
                return CompletableFuture.completedFuture(partner.stock.remove().pair);
            }
            partner.waiting.add(taken);
        }
        refill(other, own);
        return taken;
    }

    /** Fetches commitments if a signature waits for one, or if half of the stock is used up or old. */
    void refill(MemberId other, KeyShare own) {
        int full = context.nanoTime().getAsLong() - keptUntilNanos < 0 ? FULL : 0;
        List<CompletableFuture<Pair>> served = new ArrayList<>();
        int count;
        boolean urgent;
        synchronized (this) {
            OfPartner partner = usable(other);
            int young = (int) partner.stock.stream()
                    .filter(one -> !isOlder(one, RENEW_AFTER))
                    .count();
            if (partner.fetching || ((full == 0 || young > full / 2) && partner.waiting.isEmpty())) {
                return;
            }
            partner.fetching = true;
            urgent = !partner.waiting.isEmpty() || (partner.used && partner.stock.size() <= full / 2);
            // After an exchange for waiting signatures, a second exchange refills the stock and is equally urgent.
            partner.used = !partner.waiting.isEmpty();
            while (!partner.waiting.isEmpty() && served.size() < ShareGiving.MOST_AT_ONCE - 1) {
                served.add(partner.waiting.remove());
            }
            // A waiting signature should not be delayed by generating a full stock.
            count = served.isEmpty() ? full - young : served.size() + Math.min(full, 1);
        }
        CompletableFuture<?> unused = exchange(other, own, count, urgent)
                .whenComplete((pairs, failure) -> fetched(other, own, served, pairs, failure));
    }

    private CompletableFuture<List<Stocked>> exchange(MemberId other, KeyShare own, int count, boolean urgent) {
        long asked = context.nanoTime().getAsLong();
        long lapses = partners.lapses(other);
        return CompletableFuture.supplyAsync(() -> draw(own, count), context.forCommitments(urgent))
                .thenCompose(drawn -> partners.offer(
                                other,
                                drawn.stream()
                                        .map(one -> one.nonces().commitment().bytes())
                                        .toList(),
                                urgent)
                        .thenApplyAsync(reply -> paired(other, reply, drawn), context.forCommitments(urgent)))
                .thenApply(pairs -> pairs.stream()
                        .map(pair -> new Stocked(pair, asked, lapses))
                        .toList());
    }

    private List<Drawn> draw(KeyShare own, int count) {
        return Stream.generate(() -> Drawn.now(own, context.random(), context.clock(), ByteString.EMPTY))
                .limit(count)
                .toList();
    }

    private static List<Pair> paired(MemberId from, Reply reply, List<Drawn> drawn) {
        if (reply.getCommitmentsCount() != drawn.size()) {
            throw new ShareRefusal(from, "it did not send the requested commitments");
        }
        try {
            return IntStream.range(0, drawn.size())
                    .mapToObj(i -> new Pair(
                            FrostCommitment.of(reply.getHolding().getIndex(), reply.getCommitments(i)), drawn.get(i)))
                    .toList();
        } catch (IllegalArgumentException _) {
            throw new ShareRefusal(from, "it sent an invalid commitment");
        }
    }

    /**
     * Handles the result of an exchange. Signatures that started waiting after the call was sent are not affected by
     * its failure, and never receive a commitment from before a lapse.
     *
     * @param served the signatures that were waiting when the call was sent
     */
    private void fetched(
            MemberId other,
            KeyShare own,
            List<CompletableFuture<Pair>> served,
            List<Stocked> pairs,
            Throwable failure) {
        Map<CompletableFuture<Pair>, Pair> answers = new LinkedHashMap<>();
        boolean again;
        synchronized (this) {
            OfPartner partner = usable(other);
            partner.fetching = false;
            if (failure == null) {
                Iterator<Stocked> fresh = pairs.iterator();
                served.forEach(one -> answers.put(one, fresh.next().pair));
                partner.stock.removeIf(one -> isOlder(one, RENEW_AFTER));
                fresh.forEachRemaining(partner.stock::add);
            }
            while (!partner.waiting.isEmpty() && !usable(other).stock.isEmpty()) {
                answers.put(partner.waiting.remove(), partner.stock.remove().pair);
            }
            again = !answers.isEmpty() || !partner.waiting.isEmpty();
        }
        answers.forEach(CompletableFuture::complete);
        if (failure != null) {
            served.forEach(one -> one.completeExceptionally(failure));
        }
        if (again) {
            refill(other, own);
        }
    }

    private OfPartner usable(MemberId other) {
        OfPartner partner = byPartner.computeIfAbsent(other, _ -> new OfPartner());
        long lapses = partners.lapses(other);
        partner.stock.removeIf(one -> one.lapses != lapses || isOlder(one, LIFE));
        return partner;
    }

    private boolean isOlder(Stocked one, Duration age) {
        return context.nanoTime().getAsLong() - one.askedNanos > age.toNanos();
    }
}
