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
 * Tracks the other members for one threshold key: whether they are reachable, which key shares they hold, and which of
 * those match this member's shares. Every reply describes the shares that its sender holds. Thread-safe.
 */
final class Partners {
    static final Duration ANSWER = Duration.ofSeconds(2);
    private static final int LONGEST_REFUSAL = 400;
    private static final String SILENT = "it is unreachable";

    /** Calls a member, which may be the local member. */
    @FunctionalInterface
    interface Transport {
        CompletableFuture<Reply> call(MemberId to, Call call, Duration deadline);
    }

    /**
     * One of this member's key shares, together with the other members whose shares match it. Two members may report
     * the same share, because of a copy or a false claim.
     *
     * @param others the matching members, with the holding from their last reply
     */
    record Circle(KeyShare own, Map<MemberId, Holding> others) {
        ByteString publicShare(MemberId other) {
            return others.get(other).getPublicSharesOrThrow(own.generation());
        }

        /**
         * Returns the given members that are in the circle, in the same order. Omits any member that has the same share
         * as this member or as an earlier member in the stream.
         */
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
        /** The reason why the partner is avoided. Any reply clears it. */
        String trouble = "it has not responded yet";

        /** The last call got no reply. */
        boolean silent;
        /** Counts the events after which the partner may have lost its nonces. */
        long lapses;

        /** When it last replied; for a member that never did, when this process first heard of it. */
        long heardNanos;

        long roundTripNanos;
        /** Why the partner refused the last question about its holding; empty if it did not. */
        String refusal = "";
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

    /** The other members that could hold a share, sorted by name. */
    List<MemberId> others() {
        return othersOf(member);
    }

    static List<MemberId> othersOf(ClusterMember member) {
        return member.group().voters().stream()
                .filter(id -> !id.isWitness() && !id.equals(member.self()))
                .sorted(Comparator.comparing(MemberId::name))
                .toList();
    }

    /**
     * Calls a member. If the member refuses or is unreachable, fails with a {@link ShareRefusal} that names the member.
     */
    CompletableFuture<Reply> call(MemberId to, Call.Builder call, Duration deadline) {
        return transport
                .call(to, call.setPublicKey(key.bytes()).build(), deadline)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        unanswered(to);
                        throw new ShareRefusal(to, SILENT);
                    }
                    answered(to, reply.getHolding());
                    String refusal = reply.getRefusal();
                    if (!refusal.isEmpty()) {
                        throw new ShareRefusal(
                                to,
                                refusal.substring(0, Math.min(refusal.length(), LONGEST_REFUSAL))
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
        // Keeping the same object makes the comparison in circles() cheap.
        partner.holding = holding.equals(partner.holding) ? partner.holding : holding;
        partner.trouble = "";
        partner.silent = false;
        partner.heardNanos = nanoTime.getAsLong();
    }

    /** Records a member's answer to the question what it holds. */
    synchronized void surveyed(MemberId other, Holding holding, long roundTripNanos) {
        answered(other, holding);
        of(other).roundTripNanos = roundTripNanos;
        of(other).refusal = "";
    }

    private synchronized void refused(MemberId other, Throwable failure) {
        if (!of(other).silent) {
            of(other).refusal = ShareRefusal.unnamedReason(failure);
        }
    }

    synchronized void unanswered(MemberId other) {
        avoid(other, SILENT);
        of(other).silent = true;
    }

    /** Prefers other partners until the given member replies again, and assumes that it may have lost its nonces. */
    synchronized void avoid(MemberId other, String why) {
        of(other).trouble = why;
        of(other).lapses++;
    }

    /** Returns a counter that increases whenever a member's commitments may have become unusable. */
    synchronized long lapses(MemberId other) {
        return of(other).lapses;
    }

    /** Prefers other partners until the given member replies again. */
    synchronized void slow(MemberId other) {
        of(other).trouble = "it did not respond in time";
    }

    /** Asks a member what it holds, and measures the round trip. */
    CompletableFuture<Holding> ask(MemberId other) {
        long asked = nanoTime.getAsLong();
        return offer(other, List.of(), false).thenApply(Reply::getHolding).whenComplete((holding, failure) -> {
            if (failure == null) {
                surveyed(other, holding, nanoTime.getAsLong() - asked);
            } else {
                refused(other, failure);
            }
        });
    }

    /** Requests one commitment from a member in exchange for each of the given commitments. */
    CompletableFuture<Reply> offer(MemberId other, List<ByteString> commitments, boolean urgent) {
        Offer.Builder offer = Offer.newBuilder()
                .setHolding(own.get())
                .setUrgent(urgent)
                .setCount(commitments.size())
                .addAllCommitments(commitments);
        return call(other, Call.newBuilder().setOffer(offer), ANSWER);
    }

    /** Queries all other members now. Never fails; members that do not respond are omitted from the result. */
    CompletableFuture<Map<MemberId, Holding>> askAll() {
        Map<MemberId, Holding> answers = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(others().stream()
                        .map(other -> ask(other).thenAccept(holding -> answers.put(other, holding)))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> Map.copyOf(answers));
    }

    synchronized Optional<Holding> holding(MemberId other) {
        return Optional.ofNullable(of(other).holding);
    }

    /** Returns whether a member replied to the last call, even if the reply was a refusal. */
    synchronized boolean answers(MemberId other) {
        return of(other).holding != null && !of(other).silent;
    }

    /** Returns whether a member replied to the last call, and did not refuse the last question about its holding. */
    synchronized boolean cooperates(MemberId other) {
        return answers(other) && of(other).refusal.isEmpty();
    }

    /** Returns why a member refused the last question about its holding, or an empty string. */
    synchronized String refusal(MemberId other) {
        return of(other).refusal;
    }

    /** Returns the reason why a member is avoided, or an empty string if it is not. */
    synchronized String trouble(MemberId other) {
        return of(other).trouble;
    }

    /** How long a member has not replied. It may have been removed since. */
    synchronized Duration silence(MemberId other) {
        return Duration.ofNanos(nanoTime.getAsLong() - of(other).heardNanos);
    }

    synchronized long roundTripNanos(MemberId other) {
        return of(other).roundTripNanos;
    }

    /** Returns the circle of each of this member's shares, newest generation first. */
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
        return partners.computeIfAbsent(other, _ -> {
            Partner partner = new Partner();
            partner.heardNanos = nanoTime.getAsLong();
            return partner;
        });
    }
}
