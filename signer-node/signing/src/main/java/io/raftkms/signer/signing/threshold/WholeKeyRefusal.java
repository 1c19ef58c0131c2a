package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Keeping a whole key while other members hold shares of it defeats the purpose of the shares. This member refuses to
 * use such a key, but only once the shares can sign without it, so that one wrong file does not stop the validator.
 */
final class WholeKeyRefusal {
    /** How long a whole key remains refused after other members last reported their shares. */
    private static final Duration REFUSAL = Duration.ofSeconds(5);

    private record Heard(Holding holding, long nanos) {}

    private final LongSupplier nanoTime;
    /** For each whole key of this member, the shares that the other members have reported. */
    private final Map<ConsensusPublicKey, Map<MemberId, Heard>> sharesElsewhere = new ConcurrentHashMap<>();

    WholeKeyRefusal(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records another member's report about a key for which this member holds the whole key. */
    void heard(VerifiedKey whole, MemberId from, Holding holding) {
        Map<MemberId, Heard> heard = sharesElsewhere.computeIfAbsent(whole.publicKey(), _ -> new ConcurrentHashMap<>());
        heard.put(from, new Heard(holding, nanoTime.getAsLong()));
        if (!signsWithShares(whole.publicKey())) {
            return;
        }
        whole.refuse(Optional.of("this member holds the whole key, but other members sign with key shares. Give this"
                + " member a key share instead; see docs/threshold-keys.md"));
    }

    /** Lets a key sign again if no shares of it have been reported for a while. */
    void review(VerifiedKey key) {
        if (!signsWithShares(key.publicKey())) {
            key.refuse(Optional.empty());
        }
    }

    /**
     * Returns whether enough other members have recently reported matching shares. One member's claim is not enough.
     */
    private boolean signsWithShares(ConsensusPublicKey key) {
        List<Holding> holdings = sharesElsewhere.getOrDefault(key, Map.of()).values().stream()
                .filter(one -> nanoTime.getAsLong() - one.nanos < REFUSAL.toNanos())
                .map(Heard::holding)
                .toList();
        return holdings.stream()
                .anyMatch(one -> one.getThreshold() >= 2
                        && one.getPublicSharesMap().keySet().stream()
                                .anyMatch(generation ->
                                        Shares.fit(key, one.getThreshold(), publicShares(holdings, generation))));
    }

    private static Map<Integer, ByteString> publicShares(List<Holding> holdings, long generation) {
        Map<Integer, ByteString> byIndex = new HashMap<>();
        holdings.stream()
                .filter(one -> one.containsPublicShares(generation))
                .forEach(one -> byIndex.put(one.getIndex(), one.getPublicSharesOrThrow(generation)));
        return byIndex;
    }
}
