package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.PossessionProof;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Determines whether the threshold of a key is <em>low</em>, which means that T is at most (N + 1) / 2, as with 2 of 3
 * and 3 of 5. With a low threshold, two sets of signers can overlap in only the leader. A dishonest leader can then
 * obtain two signatures for one position anyway. A partner therefore gains nothing by binding itself to an entry that
 * may still change, and would only risk missing the vote.
 *
 * <p>N is not taken from the membership or from a definition, because the leader controls both. N is the number of
 * distinct key shares that match this member's share and come with a {@link PossessionProof}. A leader can make that
 * number smaller, but never larger. Thread-safe.
 */
final class ProvenHolders {
    private static final int MOST_REMEMBERED = 256;

    private record Claim(MemberId holder, ByteString publicShare, ByteString proof) {}

    private final MemberId self;
    private final Map<ByteString, ByteString> ownProofs = new HashMap<>();
    private final Map<MemberId, Integer> indices = new HashMap<>();
    private final Map<Claim, Boolean> checked = new HashMap<>();

    ProvenHolders(MemberId self) {
        this.self = self;
    }

    /** The proof that this member sends with its public share. */
    synchronized ByteString proofOf(KeyShare own) {
        return bounded(ownProofs).computeIfAbsent(own.publicShare(), _ -> PossessionProof.of(own, self.toString()));
    }

    boolean isLow(Circle circle) {
        return isLowAmong(circle, _ -> true);
    }

    /** Whether the threshold is low even if only some of the other members count. */
    boolean isLowAmong(Circle circle, Predicate<MemberId> counted) {
        int others = circle.distinct(
                        circle.others().keySet().stream().filter(counted).filter(other -> isProven(circle, other)))
                .size();
        return others + 1 >= 2 * circle.own().threshold() - 1;
    }

    /**
     * Returns whether the signature needs the caller's own key share. If it does not, an attacker with a certificate
     * but no key share could combine the signature shares of other members. A proof for an earlier generation is also
     * accepted, because a member keeps its index in a resharing.
     *
     * @param signers indices of the shares that sign
     */
    synchronized boolean isAmong(Circle circle, MemberId caller, Set<Integer> signers) {
        for (Map.Entry<MemberId, Holding> other : circle.others().entrySet()) {
            if (isProven(circle, other.getKey())) {
                indices.entrySet()
                        .removeIf(
                                former -> former.getValue() == other.getValue().getIndex()
                                        && !circle.others().containsKey(former.getKey()));
                indices.put(other.getKey(), other.getValue().getIndex());
            }
        }
        return indices.containsKey(caller) && signers.contains(indices.get(caller));
    }

    private boolean isProven(Circle circle, MemberId other) {
        return isProven(other, circle.others().get(other), circle.own().generation());
    }

    /** Returns whether a member has proved that it holds its share of a generation. */
    synchronized boolean isProven(MemberId other, Holding holding, long generation) {
        ByteString proof = holding.getProofsOrDefault(generation, ByteString.EMPTY);
        return proof.size() == PossessionProof.BYTES
                && bounded(checked)
                        .computeIfAbsent(
                                new Claim(other, holding.getPublicSharesOrDefault(generation, ByteString.EMPTY), proof),
                                claim -> PossessionProof.verifies(
                                        claim.proof(),
                                        claim.publicShare(),
                                        claim.holder().toString()));
    }

    private static <K, V> Map<K, V> bounded(Map<K, V> remembered) {
        if (remembered.size() > MOST_REMEMBERED) {
            remembered.clear();
        }
        return remembered;
    }
}
