package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Offer;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What this member knows about the others for one threshold key: whether they answer, which shares they hold, and which
 * of those fit its own. Every reply brings what its sender holds. Safe for several threads.
 */
final class Partners {
    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final int LONGEST_REFUSAL = 400;
    private static final String SILENT = "it is unreachable";

    /** Makes a call to a member, which may be this one. */
    @FunctionalInterface
    interface Transport {
        CompletableFuture<Reply> call(MemberId to, Call call, Duration deadline);
    }

    /**
     * One of this member's shares, and the other members whose shares fit it. Two of them may have the same share: a
     * copy, or a false claim.
     *
     * @param others with what they held when they last answered
     */
    record Circle(KeyShare own, Map<MemberId, Holding> others) {
        ByteString publicShare(MemberId other) {
            return others.get(other).getPublicSharesOrThrow(own.generation());
        }

        /** Of these members those in the circle, in their order, without any whose share this member or an earlier one has. */
        List<MemberId> distinct(Stream<MemberId> members) {
            Set<Integer> indices = new HashSet<>(Set.of(own.index()));
            return members.filter(other -> others.containsKey(other)
                            && indices.add(others.get(other).getIndex()))
                    .toList();
        }
    }

    private static final class Partner {
        /** Null before the first reply. */
        Holding holding;
        /** Why it is avoided; empty after any reply. */
        String trouble = "it has not responded yet";

        /** The last call got no reply. */
        boolean silent;
        /** Counts the signs that it may have lost its nonces. */
        long lapses;

        long roundTripNanos;
    }

    private final ConsensusPublicKey key;
    private final ClusterMember member;
    private final Supplier<Holding> own;
    private final Transport transport;
    private final LongSupplier nanoTime;
    private final Map<MemberId, Partner> partners = new HashMap<>();
    /** The last result of {@link #circles}, and the input that it was computed from. */
    private volatile Map.Entry<List<Object>, List<Circle>> computed = Map.entry(List.of(), List.of());

    Partners(
            ConsensusPublicKey key,
            ClusterMember member,
            Supplier<Holding> own,
            Transport transport,
            LongSupplier nanoTime) {
        this.key = key;
        this.member = member;
        this.own = own;
        this.transport = transport;
        this.nanoTime = nanoTime;
    }

    /** The other members that could hold a share, by name. */
    List<MemberId> others() {
        return member.group().voters().stream()
                .filter(id -> !id.isWitness() && !id.equals(member.self()))
                .sorted(Comparator.comparing(MemberId::name))
                .toList();
    }

    /** Asks a member. Fails with a {@link ShareRefusal} that names the member, also if it does not answer. */
    CompletableFuture<Reply> call(MemberId to, Call.Builder call, Duration deadline) {
        return transport
                .call(to, call.setPublicKey(key.bytes()).build(), deadline)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        unanswered(to);
                        throw new ShareRefusal(to.name() + ": " + SILENT);
                    }
                    answered(to, reply.getHolding());
                    String refusal = reply.getRefusal();
                    if (!refusal.isEmpty()) {
                        throw new ShareRefusal(to.name() + ": "
                                + refusal.substring(0, Math.min(refusal.length(), LONGEST_REFUSAL))
                                        .replaceAll("\\p{Cntrl}", "?"));
                    }
                    return reply;
                });
    }

    private synchronized void answered(MemberId from, Holding holding) {
        Partner partner = of(from);
        if (partner.holding != null && partner.holding.getIndex() != holding.getIndex()) {
            partner.lapses++;
        }
        partner.holding = holding;
        partner.trouble = "";
        partner.silent = false;
    }

    private synchronized void unanswered(MemberId other) {
        avoid(other, SILENT);
        of(other).silent = true;
    }

    /** Until its next reply, other members are asked first. It may have lost its nonces, too. */
    synchronized void avoid(MemberId other, String why) {
        of(other).trouble = why;
        of(other).lapses++;
    }

    /** A number that rises whenever a member's commitments may have become useless. */
    synchronized long lapses(MemberId other) {
        return of(other).lapses;
    }

    /** Until its next reply, other members are asked first. */
    synchronized void slow(MemberId other) {
        of(other).trouble = "it did not respond in time";
    }

    /** Asks a member what it holds, and measures the round trip. */
    CompletableFuture<Holding> ask(MemberId other) {
        long asked = nanoTime.getAsLong();
        return offer(other, List.of(), false).thenApply(reply -> {
            synchronized (this) {
                of(other).roundTripNanos = nanoTime.getAsLong() - asked;
            }
            return reply.getHolding();
        });
    }

    /** Asks a member for one commitment for each of these. */
    CompletableFuture<Reply> offer(MemberId other, List<ByteString> commitments, boolean urgent) {
        Offer.Builder offer = Offer.newBuilder()
                .setHolding(own.get())
                .setUrgent(urgent)
                .setCount(commitments.size())
                .addAllCommitments(commitments);
        return call(other, Call.newBuilder().setOffer(offer), ANSWER);
    }

    /** Asks all the others now. Never fails: those that do not answer are missing. */
    CompletableFuture<Map<MemberId, Holding>> askAll() {
        Map<MemberId, Holding> answers = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(others().stream()
                        .map(other -> ask(other).thenAccept(holding -> answers.put(other, holding)))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((all, failure) -> Map.copyOf(answers));
    }

    synchronized Optional<Holding> holding(MemberId other) {
        return Optional.ofNullable(of(other).holding);
    }

    /** Whether a member has answered the last call, be it with a refusal. */
    synchronized boolean answers(MemberId other) {
        return of(other).holding != null && !of(other).silent;
    }

    /** Why a member is avoided; empty if it is not. */
    synchronized String trouble(MemberId other) {
        return of(other).trouble;
    }

    synchronized long roundTripNanos(MemberId other) {
        return of(other).roundTripNanos;
    }

    /** For each of this member's shares its circle, the newest generation first. */
    List<Circle> circles(List<KeyShare> own) {
        Map<MemberId, Holding> holdings = new LinkedHashMap<>();
        others().forEach(other -> holding(other).ifPresent(holding -> holdings.put(other, holding)));
        List<Object> input = List.of(own, holdings);
        Map.Entry<List<Object>, List<Circle>> known = computed;
        if (!known.getKey().equals(input)) {
            known = Map.entry(
                    input, own.stream().map(share -> circle(share, holdings)).toList());
            computed = known;
        }
        return known.getValue();
    }

    static Circle circle(KeyShare own, Map<MemberId, Holding> holdings) {
        return new Circle(own, FittingShares.with(own).among(holdings));
    }

    private Partner of(MemberId other) {
        return partners.computeIfAbsent(other, any -> new Partner());
    }
}
