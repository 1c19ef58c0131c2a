package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Offer;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Asks another member in one call what it holds of all threshold keys, and tells each key's {@link Partners}. Only one
 * survey of a member runs at a time, so a slow member gets fewer calls, not more. Thread-safe.
 *
 * <p>A member is asked about each key separately if it refuses the survey. It is also asked about
 * a key that it holds whole, because that question tells it that shares exist ({@link WholeKeyRefusal}).
 */
final class Surveys {
    /** Limits a reply to about 1 MiB. A member with more keys is asked about each key separately. */
    private static final int MOST_KEYS = 2048;

    private final Partners.Transport transport;
    private final LongSupplier nanoTime;
    private final Map<MemberId, CompletableFuture<Map<ConsensusPublicKey, Holding>>> running =
            new ConcurrentHashMap<>();

    Surveys(Partners.Transport transport, LongSupplier nanoTime) {
        this.transport = transport;
        this.nanoTime = nanoTime;
    }

    static boolean isSurvey(Call call) {
        return call.getPublicKey().isEmpty() && call.hasOffer();
    }

    /** @param holding returns what this member holds of the key with these public key bytes */
    static Reply answer(Call survey, Function<ByteString, Holding> holding) {
        Reply.Builder reply = Reply.newBuilder();
        if (survey.getOffer().getCommitmentsCount() <= MOST_KEYS) {
            survey.getOffer()
                    .getCommitmentsList()
                    .forEach(key -> reply.addCommitments(holding.apply(key).toByteString()));
        }
        return reply.build();
    }

    /**
     * Returns only answers to questions that are sent after this call. The result is empty if the member does not
     * respond, or has not yet responded to the previous survey. Never fails.
     */
    CompletableFuture<Map<ConsensusPublicKey, Holding>> fresh(MemberId other, Map<ConsensusPublicKey, Partners> keys) {
        CompletableFuture<Map<ConsensusPublicKey, Holding>> survey = new CompletableFuture<>();
        return running.putIfAbsent(other, survey) == null
                ? run(other, keys, survey)
                : CompletableFuture.completedFuture(Map.of());
    }

    /** Returns the survey of this member that is running, or starts one. Never fails. */
    CompletableFuture<?> shared(MemberId other, Supplier<Map<ConsensusPublicKey, Partners>> keys) {
        CompletableFuture<Map<ConsensusPublicKey, Holding>> survey = new CompletableFuture<>();
        CompletableFuture<?> earlier = running.putIfAbsent(other, survey);
        return earlier == null ? run(other, keys.get(), survey) : earlier;
    }

    private CompletableFuture<Map<ConsensusPublicKey, Holding>> run(
            MemberId other,
            Map<ConsensusPublicKey, Partners> keys,
            CompletableFuture<Map<ConsensusPublicKey, Holding>> survey) {
        CompletableFuture<?> unused = CompletableFuture.completedFuture(keys)
                .thenCompose(all -> all.size() > 1 ? together(other, all) : separately(other, all, Map.of()))
                .whenComplete((holdings, defect) -> {
                    running.remove(other);
                    survey.complete(defect == null ? holdings : Map.of());
                });
        return survey;
    }

    private CompletableFuture<Map<ConsensusPublicKey, Holding>> together(
            MemberId other, Map<ConsensusPublicKey, Partners> keys) {
        List<ConsensusPublicKey> asked = List.copyOf(keys.keySet());
        Offer.Builder question = Offer.newBuilder();
        asked.forEach(key -> question.addCommitments(key.bytes()));
        long begun = nanoTime.getAsLong();
        return transport
                .call(other, Call.newBuilder().setOffer(question).build(), Partners.ANSWER)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        keys.values().forEach(partners -> partners.unanswered(other));
                        return CompletableFuture.completedFuture(Map.<ConsensusPublicKey, Holding>of());
                    }
                    long roundTrip = nanoTime.getAsLong() - begun;
                    Map<ConsensusPublicKey, Holding> holdings = holdingsIn(reply, asked);
                    holdings.values().removeIf(holding -> holding.getKind() == Holding.Kind.WHOLE_KEY);
                    holdings.forEach((key, holding) -> keys.get(key).surveyed(other, holding, roundTrip));
                    return separately(other, keys, holdings);
                })
                .thenCompose(Function.identity());
    }

    /** Returns an empty map if the reply is not an answer to a survey. */
    private static Map<ConsensusPublicKey, Holding> holdingsIn(Reply reply, List<ConsensusPublicKey> asked) {
        Map<ConsensusPublicKey, Holding> holdings = new HashMap<>();
        if (reply.getCommitmentsCount() == asked.size()) {
            try {
                for (int i = 0; i < asked.size(); i++) {
                    holdings.put(asked.get(i), Holding.parseFrom(reply.getCommitments(i)));
                }
            } catch (InvalidProtocolBufferException _) {
                holdings.clear();
            }
        }
        return holdings;
    }

    /** Asks about each key whose holding is not known yet. */
    private static CompletableFuture<Map<ConsensusPublicKey, Holding>> separately(
            MemberId other, Map<ConsensusPublicKey, Partners> keys, Map<ConsensusPublicKey, Holding> known) {
        Map<ConsensusPublicKey, Holding> holdings = new ConcurrentHashMap<>(known);
        List<CompletableFuture<?>> questions = new ArrayList<>();
        keys.forEach((key, partners) -> {
            if (!known.containsKey(key)) {
                questions.add(partners.ask(other).thenAccept(holding -> holdings.put(key, holding)));
            }
        });
        return CompletableFuture.allOf(questions.toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> holdings);
    }
}
