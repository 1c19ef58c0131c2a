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
 * One dealer's contribution to a resharing. The dealer splits its own key share using a new polynomial, and sends one
 * part to each receiver. Each receiver interpolates the parts from T dealers, where T is the old threshold. The result
 * is a share of the same key with the new threshold. The key is never reconstructed.
 *
 * <p>Feldman commitments let a receiver verify each part independently. They cover only the signing scalar. Each half
 * of the seed has only 128 bits, so a commitment to it would reveal that half in 2^64 steps.
 *
 * <p>All methods throw {@link IllegalArgumentException} for invalid input, without quoting the input.
 *
 * @param commitments the base point multiplied by each coefficient; the first commitment is the dealer's public share
 * @param proof a signature over the context and the commitments, created with the dealer's key share. Anyone can forge
 *     commitments that match a single part, so the commitments alone do not authenticate the dealer
 * @param parts the parts by receiver index, each encrypted to the receiver's {@link ReceivingKey}
 */
public record Dealing(List<ByteString> commitments, ByteString proof, Map<Integer, ByteString> parts) {

    public Dealing {
        commitments = List.copyOf(commitments);
        parts = Map.copyOf(parts);
    }

    /**
     * Deals a share.
     *
     * @param threshold the threshold of the new shares
     * @param receivers the point of each receiver's {@link ReceivingKey}, by receiver index
     * @param context identifies the resharing; a part cannot be decrypted with a different context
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
        List<ByteString> commitments = polynomials.getFirst().stream()
                .map(one -> Point.baseTimes(one).encode())
                .toList();
        return new Dealing(commitments, PossessionProof.of(own, statement(context, commitments)), parts);
    }

    /**
     * No member id begins with this prefix, so the possession proof that a member publishes can never serve as the
     * proof of a dealing.
     */
    static String statement(ByteString context, List<ByteString> commitments) {
        byte[] hash = Frost.sha512(
                Frost.sha512(context.toByteArray()),
                ByteString.copyFrom(commitments).toByteArray());
        return "dealing " + HexFormat.of().formatHex(hash);
    }
}
