package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.Point.Comb;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Checks one receiver's part of each {@link Dealing}, and computes the receiver's new key share from the parts. Not
 * thread-safe.
 */
public final class ReceivedParts {
    private final ReceivingKey key;
    private final ByteString context;
    private final int threshold;
    private final int index;
    private final Map<Integer, List<Scalar>> parts = new TreeMap<>();
    private final Map<Integer, List<ByteString>> commitments = new TreeMap<>();

    /**
     * @param context the context that the dealers used
     * @param threshold the threshold of the new share
     * @param index the index of the new share
     */
    public ReceivedParts(ReceivingKey key, ByteString context, int threshold, int index) {
        this.key = key;
        this.context = context;
        this.threshold = threshold;
        this.index = index;
    }

    /**
     * Verifies and adds the part from one dealer.
     *
     * @param dealer the index of the dealer's old share
     * @throws IllegalArgumentException if this is not a valid dealing of the key share that matches {@code publicShare}
     */
    public void add(int dealer, ByteString publicShare, Dealing dealing) {
        List<ByteString> committed = dealing.commitments();
        if (committed.size() != threshold || committed.indexOf(publicShare) != 0) {
            throw new IllegalArgumentException("the commitments are for a different key share or threshold");
        }
        if (!PossessionProof.verifies(dealing.proof(), publicShare, Dealing.statement(context, committed))) {
            throw new IllegalArgumentException(
                    "this plan and these commitments were not signed with the dealer's key" + " share");
        }
        byte[] plain = key.decrypt(context, dealing.parts().getOrDefault(index, ByteString.EMPTY));
        List<Scalar> part = KeyShare.decode(plain);
        Arrays.fill(plain, (byte) 0);
        Point expected = Point.sumOf(
                committed.stream().map(one -> new Comb(Point.decode(one))).toList(),
                IntStream.range(0, threshold)
                        .mapToObj(power -> Scalars.of(BigInteger.valueOf(index).pow(power)))
                        .toList());
        if (!expected.encode().equals(Point.baseTimes(part.getFirst()).encode())) {
            throw new IllegalArgumentException("the dealer's part of the new key share does not match the commitments");
        }
        parts.put(dealer, part);
        commitments.put(dealer, committed);
    }

    /** A hash of all commitments. The shares of two receivers match if their hashes are equal. */
    public ByteString hash() {
        return ByteString.copyFrom(Frost.sha512(commitments.values().stream()
                .flatMap(List::stream)
                .map(ByteString::toByteArray)
                .toArray(byte[][]::new)));
    }

    /** @throws IllegalArgumentException unless the dealers' shares combine to form this key */
    public KeyShare share(ConsensusPublicKey publicKey, long generation) {
        Map<Integer, ByteString> publicShares = new TreeMap<>();
        commitments.forEach((dealer, committed) -> publicShares.put(dealer, committed.getFirst()));
        if (!Shares.fit(publicKey, parts.size(), publicShares)) {
            throw new IllegalArgumentException("the dealers' key shares do not combine to form the key");
        }
        return new KeyShare(publicKey, threshold, index, generation, Shares.atZero(parts));
    }
}
