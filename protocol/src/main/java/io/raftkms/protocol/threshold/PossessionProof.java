package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.threshold.Point.Comb;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Shows that a named holder has the secret behind a public share. The public share alone does not show that: from enough
 * public shares, anybody can compute one that fits at any other index.
 *
 * <p>The proof is a deterministic Schnorr signature of the holder's name, 64 bytes. Its hashes have labels of their own, so
 * it is no Ed25519 signature, and no part of one.
 */
public final class PossessionProof {
    /** The length of a proof. */
    public static final int BYTES = 2 * Scalars.BYTES;

    private PossessionProof() {}

    /** The proof, which is no secret. */
    public static ByteString of(KeyShare share, String holder) {
        Scalar nonce = Frost.hashToScalar(
                "possession-nonce", share.secret().toByteArray(), holder.getBytes(StandardCharsets.UTF_8));
        ByteString commitment = Point.baseTimes(nonce).encode();
        Scalar response = share.secret().multiplyAndAdd(challenge(commitment, share.publicShare(), holder), nonce);
        return commitment.concat(ByteString.copyFrom(response.toByteArray()));
    }

    /** False also for bytes that are no proof, or no public share. */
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
        } catch (IllegalArgumentException e) {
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
