package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.Point.Comb;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The values that every signer derives from the public key, the commitments and the message. */
public final class FrostSession {
    private final Map<Integer, FrostCommitment> commitments = new TreeMap<>();
    private final Map<Integer, Scalar> bindingFactors = new TreeMap<>();
    private final ByteString groupCommitment;
    private final Scalar challenge;

    /** @param signers one commitment from each signer */
    public FrostSession(ConsensusPublicKey key, Collection<FrostCommitment> signers, ByteString message) {
        Shares.requireIndices(signers.stream().map(FrostCommitment::index).toList());
        signers.forEach(one -> commitments.put(one.index, one));
        ByteString list = ByteString.EMPTY;
        for (FrostCommitment one : commitments.values()) {
            list = list.concat(ByteString.copyFrom(identifier(one.index))).concat(one.bytes);
        }
        byte[] publicKey = key.bytes().toByteArray();
        byte[] text = message.toByteArray();
        byte[] messageHash = Frost.sha512(Frost.label("msg"), text);
        byte[] listHash = Frost.sha512(Frost.label("com"), list.toByteArray());
        commitments
                .keySet()
                .forEach(index -> bindingFactors.put(
                        index, Frost.hashToScalar("rho", publicKey, messageHash, listHash, identifier(index))));
        Point sum = Point.sumOf(
                commitments.values().stream().map(one -> one.binding).toList(), List.copyOf(bindingFactors.values()));
        for (FrostCommitment one : commitments.values()) {
            sum = sum.plus(one.hiding);
        }
        groupCommitment = sum.encode();
        if (groupCommitment.equals(Frost.IDENTITY)) {
            throw new IllegalArgumentException("the commitments cancel each other out");
        }
        // This hash has no label, because it is the standard Ed25519 challenge.
        challenge = Scalars.reduce(Frost.sha512(groupCommitment.toByteArray(), publicKey, text));
    }

    /**
     * Computes the signature share of the signer that generated these nonces. The nonces are consumed even if the call
     * fails.
     *
     * @throws IllegalStateException if the nonces have already been used
     */
    public ByteString sign(FrostNonces nonces, KeyShare share) {
        Scalar[] pair = nonces.spend();
        int index = share.index();
        FrostCommitment listed = commitments.get(index);
        if (listed == null || !listed.bytes.equals(nonces.commitment.bytes) || commitments.size() < share.threshold()) {
            throw new IllegalArgumentException(
                    "the session has too few signers or does not include this signer's" + " commitment");
        }
        Scalar nonce = pair[1].multiplyAndAdd(bindingFactors.get(index), pair[0]);
        return ByteString.copyFrom(
                share.secret().multiplyAndAdd(weightedChallenge(index), nonce).toByteArray());
    }

    /**
     * Combines the signature shares. The result is a valid Ed25519 signature if every share was valid. The caller must
     * verify it before use.
     */
    public ByteString aggregate(Collection<ByteString> signatureShares) {
        Scalar sum = Scalar.ZERO;
        for (ByteString share : signatureShares) {
            sum = Scalars.add(sum, Scalars.of(share.toByteArray()));
        }
        return groupCommitment.concat(ByteString.copyFrom(sum.toByteArray()));
    }

    /** Verifies one signer's signature share. Used to find the faulty signer when the combined signature is invalid. */
    public boolean verifies(int index, ByteString signatureShare, ByteString publicShare) {
        FrostCommitment own = commitments.get(index);
        try {
            Point expected = own.hiding.plus(Point.sumOf(
                    List.of(own.binding, new Comb(Point.decode(publicShare))),
                    List.of(bindingFactors.get(index), weightedChallenge(index))));
            return Point.baseTimes(Scalars.of(signatureShare.toByteArray()))
                    .encode()
                    .equals(expected.encode());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private Scalar weightedChallenge(int index) {
        return Scalars.weight(commitments.keySet(), index, 0).multiply(challenge);
    }

    private static byte[] identifier(int index) {
        return Scalars.of(index).toByteArray();
    }
}
