package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.IntStream;

/**
 * Determines the actual threshold of a key from the members' public shares. A Horcrux shard does not contain its
 * threshold, so the number in an imported share file is unverified. Thread-safe.
 *
 * <p>The actual threshold is the lowest threshold at which the largest matching set of shares interpolates to the
 * public key. The largest set is used because a dishonest member can forge a point that yields the key together with
 * any single share. That member cannot affect the result once the number of honest replies reaches the threshold.
 */
final class ThresholdCheck {
    /** The result if the shares do not form the key, because there are too few or they come from different splits. */
    static final int UNKNOWN = 0;

    record PublicShare(int index, ByteString point) {}

    private record Result(List<PublicShare> shares, int threshold) {}

    /** The last result for each of this member's shares. The entry of a deleted share is garbage-collected. */
    private final Map<KeyShare, Result> last = Collections.synchronizedMap(new WeakHashMap<>());

    /** The actual threshold of this share's generation, or {@link #UNKNOWN}. */
    int verified(KeyShare own, Partners partners) {
        return check(own, partners).threshold();
    }

    /**
     * Returns a warning if the public shares contradict the file. Only the first generation is checked, because the
     * members dealt all later generations themselves.
     */
    Optional<Problem> warning(ShareKeyFile file, Partners partners) {
        return file.shares().stream()
                .findFirst()
                .filter(own -> own.generation() == 1)
                .flatMap(own -> contradiction(file, own, check(own, partners)));
    }

    private static Optional<Problem> contradiction(ShareKeyFile file, KeyShare own, Result found) {
        String stated = "the share file of key " + ConsensusAddress.of(file.publicKey()) + " states threshold "
                + file.threshold() + ", but ";
        if (found.threshold() == UNKNOWN) {
            long count =
                    found.shares().stream().map(PublicShare::index).distinct().count();
            return count < own.threshold()
                    ? Optional.empty()
                    : Optional.of(MessageCode.THRESHOLD_WRONG.seen(
                            stated + "this share and the other members' shares do not combine to form the key. Either"
                                    + " the shares come from different splits, or the actual threshold is above "
                                    + count,
                            "Import each cosigner's current shard on its own member"));
        }
        if (found.threshold() == own.threshold()) {
            return Optional.empty();
        }
        String actual = found.threshold() < own.threshold()
                ? "any " + found.threshold() + " shares are enough to reconstruct the key"
                : "a signature needs " + found.threshold() + " shares";
        return Optional.of(MessageCode.THRESHOLD_WRONG.seen(
                stated + actual,
                "If the cluster is already signing, change the threshold as docs/threshold-keys.md describes."
                        + " Otherwise stop this"
                        + " member, run this command, and start the member again: ",
                Remedy.local("softsign set-threshold").with("--threshold", found.threshold(), file.path())));
    }

    private Result check(KeyShare own, Partners partners) {
        List<PublicShare> shares = new ArrayList<>(List.of(new PublicShare(own.index(), own.publicShare())));
        partners.others().stream()
                .flatMap(other -> partners.holding(other).stream())
                .filter(held -> held.containsPublicShares(own.generation()))
                .forEach(held ->
                        shares.add(new PublicShare(held.getIndex(), held.getPublicSharesOrThrow(own.generation()))));
        return last.compute(
                own,
                (_, known) -> known != null && known.shares().equals(shares)
                        ? known
                        : new Result(shares, thresholdOf(own.publicKey(), shares)));
    }

    /** @param shares public shares of one generation; only sets that include the first share are considered */
    static int thresholdOf(ConsensusPublicKey key, List<PublicShare> shares) {
        PublicShare own = shares.getFirst();
        for (int size = shares.size(); size >= 2; size--) {
            Map<Integer, ByteString> chosen = new HashMap<>(Map.of(own.index(), own.point()));
            if (complete(key, chosen, shares.subList(1, shares.size()), size)) {
                return IntStream.range(2, size)
                        .filter(threshold -> Shares.fit(key, threshold, chosen))
                        .findFirst()
                        .orElse(size);
            }
        }
        return UNKNOWN;
    }

    /**
     * Adds to the chosen shares until {@code size} of them interpolate to the key. Returns false if no combination
     * does.
     */
    private static boolean complete(
            ConsensusPublicKey key, Map<Integer, ByteString> chosen, List<PublicShare> remaining, int size) {
        if (chosen.size() == size) {
            return Shares.fit(key, size, chosen);
        }
        for (int i = 0; i < remaining.size(); i++) {
            PublicShare next = remaining.get(i);
            if (chosen.putIfAbsent(next.index(), next.point()) == null) {
                if (complete(key, chosen, remaining.subList(i + 1, remaining.size()), size)) {
                    return true;
                }
                chosen.remove(next.index());
            }
        }
        return false;
    }
}
