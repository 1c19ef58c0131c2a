package io.raftkms.signer.admin.report;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.NextKey;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.signing.threshold.ShareStatus.ShareFacts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The thresholds of the keys, as the members that answer report them. A chain's definition keeps the threshold with which the
 * chain was added. After a resharing or a correction, only the share files have the present one.
 */
public final class HeldShares {
    /** A member may have missed a resharing, or hold a share of an attempt that failed. */
    private static final Comparator<ShareFacts> MOST_CURRENT = Comparator.comparing(
                    (ShareFacts share) -> share.fitting().size() >= share.threshold())
            .thenComparingLong(ShareFacts::generation)
            .thenComparingInt(share -> share.fitting().size());

    /** By public key, then by member. */
    private final Map<String, Map<String, ShareFacts>> shares = new HashMap<>();

    public HeldShares(List<ClusterReport.Member> members) {
        for (ClusterReport.Member member : members) {
            if (member.facts() != null) {
                member.facts()
                        .shares()
                        .forEach(share -> shares.computeIfAbsent(share.publicKey(), any -> new TreeMap<>())
                                .put(member.name(), share));
            }
        }
    }

    /** Empty if no member has a share file of the key. */
    public Optional<ShareFacts> current(String publicKey) {
        return of(publicKey).values().stream().max(MOST_CURRENT);
    }

    /** The chain with the present thresholds of its keys. A change must be derived from the stored definition instead. */
    public ChainDefinition applyTo(ChainDefinition stored) {
        NextKey next = stored.next();
        return new ChainDraft(stored)
                .key(stored.publicKey(), threshold(stored.publicKey(), stored.threshold()))
                .next(
                        next == null
                                ? null
                                : new NextKey(next.publicKey(), threshold(next.publicKey(), next.threshold())))
                .definition();
    }

    private Integer threshold(String publicKey, Integer defined) {
        return defined == null
                ? null
                : current(publicKey)
                        .filter(share -> share.index() > 0)
                        .map(ShareFacts::threshold)
                        .orElse(defined);
    }

    /** Why the threshold of an imported share cannot be trusted; empty if no member doubts it. */
    public Optional<String> doubt(String publicKey) {
        if (current(publicKey).filter(share -> share.generation() == 1).isEmpty()) {
            return Optional.empty();
        }
        return of(publicKey).entrySet().stream()
                .filter(one -> one.getValue().verifiedThreshold() != null && !isVerified(one.getValue()))
                .max(Comparator.comparing(one -> one.getValue().verifiedThreshold()))
                .map(one -> "the share of " + one.getKey() + " claims threshold "
                        + one.getValue().threshold() + ", but "
                        + (one.getValue().verifiedThreshold() == 0
                                ? "the members' shares are too few to form the key, or come from" + " different splits"
                                : "the members' public shares show threshold "
                                        + one.getValue().verifiedThreshold()));
    }

    /** The threshold and whether it is verified, for people; empty for a whole key. */
    public Optional<String> verdict(String publicKey) {
        return doubt(publicKey)
                .map(why -> "NOT VERIFIED: " + why)
                .or(() -> current(publicKey)
                        .map(share -> share.threshold()
                                + (of(publicKey).values().stream()
                                                .anyMatch(
                                                        one -> isVerified(one) && one.threshold() == share.threshold())
                                        ? ", verified from the members' public shares"
                                        : ", not verified")));
    }

    private static boolean isVerified(ShareFacts share) {
        return share.verifiedThreshold() != null && share.verifiedThreshold() == share.threshold();
    }

    private Map<String, ShareFacts> of(String publicKey) {
        return shares.getOrDefault(publicKey, Map.of());
    }
}
