package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the members whose public shares match a given share. Shares match if any T of them interpolate to the public
 * key.
 */
record FittingShares(ConsensusPublicKey key, long generation, int threshold, int index, ByteString publicShare) {

    static FittingShares with(KeyShare own) {
        return new FittingShares(own.publicKey(), own.generation(), own.threshold(), own.index(), own.publicShare());
    }

    static FittingShares with(ConsensusPublicKey key, Holding holding, long generation) {
        return new FittingShares(
                key,
                generation,
                threshold(holding, generation),
                holding.getIndex(),
                holding.getPublicSharesOrThrow(generation));
    }

    private static int threshold(Holding holding, long generation) {
        return holding.getOlderThresholdsOrDefault(generation, holding.getThreshold());
    }

    /**
     * Returns the matching members. The result is empty if too few shares match, because it takes T shares to verify a
     * match.
     */
    Map<MemberId, Holding> among(Map<MemberId, Holding> holdings) {
        Map<MemberId, Holding> fitting = new LinkedHashMap<>(holdings);
        fitting.values()
                .removeIf(one -> threshold(one, generation) != threshold || !one.containsPublicShares(generation));
        List<Holding> base = new ArrayList<>();
        if (!complete(base, List.copyOf(fitting.values()))) {
            return Map.of();
        }
        fitting.values()
                .removeIf(other -> !base.contains(other)
                        && !fit(Stream.concat(base.stream(), Stream.of(other)).toList()));
        return Collections.unmodifiableMap(fitting);
    }

    /**
     * Searches the combinations of the remaining shares until the chosen shares and the given share interpolate to the
     * public key.
     */
    private boolean complete(List<Holding> chosen, List<Holding> remaining) {
        if (chosen.size() == threshold - 1) {
            return fit(chosen);
        }
        for (int i = 0; i < remaining.size(); i++) {
            chosen.add(remaining.get(i));
            if (complete(chosen, remaining.subList(i + 1, remaining.size()))) {
                return true;
            }
            chosen.removeLast();
        }
        return false;
    }

    private boolean fit(List<Holding> chosen) {
        Map<Integer, ByteString> publicShares = new HashMap<>(Map.of(index, publicShare));
        for (Holding other : chosen) {
            ByteString point = other.getPublicSharesOrThrow(generation);
            if (!publicShares.computeIfAbsent(other.getIndex(), _ -> point).equals(point)) {
                return false;
            }
        }
        return Shares.fit(key, threshold, publicShares);
    }
}
