package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.threshold.Point.Comb;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Proves that a named holder knows the secret of a public share. The public share alone is not proof: given enough
 * public shares, anyone can compute the matching public share for any other index.
 *
 * <p>The proof is a deterministic 64-byte Schnorr signature of the holder's name. Its hashes use separate labels, so it
 * cannot serve as an Ed25519 signature or as part of one.
 */
public final class PossessionProof {
    /** The length of a proof. */
    public static final int BYTES = 2 * Scalars.BYTES;

    private PossessionProof() {}

    /** Creates the proof, which is not secret. */
    public static ByteString of(KeyShare share, String holder) {
        Scalar nonce = Frost.hashToScalar(
                "possession-nonce", share.secret().toByteArray(), holder.getBytes(StandardCharsets.UTF_8));
        ByteString commitment = Point.baseTimes(nonce).encode();
        Scalar response = share.secret().multiplyAndAdd(challenge(commitment, share.publicShare(), holder), nonce);
        return commitment.concat(ByteString.copyFrom(response.toByteArray()));
    }

    /** Verifies a proof. Also returns false if the proof or the public share is malformed. */
    public static boolean verifies(ByteString proof, ByteString publicShare, String holder) {
        if (proof.size() != BYTES) {
            return false;
        }
        ByteString commitment = proof.substring(0, Scalars.BYTES);
        try {
            Scalar response = Scalars.of(proof.substring(Scalars.BYTES).toByteArray());
            Point challenged = Point.sumOf(
                    List.of(new Comb(Point.decode(publicShare))), List.of(challenge(commitment, publicShare, holder)));
            return Point.baseTimes(response)
                    .encode()
                    .equals(Point.decode(commitment).plus(challenged).encode());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static Scalar challenge(ByteString commitment, ByteString publicShare, String holder) {
        return Frost.hashToScalar(
                "possession-challenge",
                commitment.toByteArray(),
                publicShare.toByteArray(),
                holder.getBytes(StandardCharsets.UTF_8));
    }
}
