package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * One dealer's contribution to a resharing. The dealer splits its own share on a new polynomial, and each receiver
 * interpolates its parts from as many dealers as the old threshold. The result is a share of the same key with the new
 * threshold. The key is never put together.
 *
 * <p>Feldman commitments let a receiver check each part by itself. They cover only the scalar that signs: a commitment to
 * half of a seed, which has 128 bits, would give that half away in 2^64 steps.
 *
 * <p>All methods throw {@link IllegalArgumentException} for input that is not valid, without quoting it.
 *
 * @param commitments the base point times each coefficient; the first is the dealer's public share
 * @param proof a signature of context and commitments by the dealer's share. Anybody can forge commitments that match a
 *     single part, so the commitments alone do not show who has dealt
 * @param parts by the receiver's index, each encrypted to its {@link ReceivingKey}
 */
public record Dealing(List<ByteString> commitments, ByteString proof, Map<Integer, ByteString> parts) {

    public Dealing {
        commitments = List.copyOf(commitments);
        parts = Map.copyOf(parts);
    }

    /**
     * Deals a share.
     *
     * @param threshold of the new shares
     * @param receivers the point of each receiver's {@link ReceivingKey}, by its index
     * @param context names the resharing; a part cannot be decrypted with another context
     */
    public static Dealing of(
            KeyShare own, int threshold, Map<Integer, ByteString> receivers, ByteString context, SecureRandom random) {
        if (threshold < 2 || threshold > receivers.size()) {
            throw new IllegalArgumentException(receivers.size() + " shares cannot have a threshold of " + threshold);
        }
        List<List<Scalar>> polynomials = Shares.polynomials(own.values(), threshold, random);
        Map<Integer, ByteString> parts = new HashMap<>();
        for (int index : Shares.requireIndices(receivers.keySet())) {
            byte[] part = KeyShare.encode(Shares.valuesAt(polynomials, index));
            parts.put(index, ReceivingKey.encrypt(receivers.get(index), context, part, random));
            Arrays.fill(part, (byte) 0);
        }
        List<ByteString> commitments = polynomials.get(0).stream()
                .map(one -> Point.baseTimes(one).encode())
                .toList();
        return new Dealing(commitments, PossessionProof.of(own, statement(context, commitments)), parts);
    }

    /** No member's id begins like this, so the proof that a member publishes is never that of a dealing. */
    static String statement(ByteString context, List<ByteString> commitments) {
        byte[] hash = Frost.sha512(
                Frost.sha512(context.toByteArray()),
                ByteString.copyFrom(commitments).toByteArray());
        return "dealing " + HexFormat.of().formatHex(hash);
    }
}
