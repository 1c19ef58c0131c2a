package io.raftkms.protocol;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.digests.KeccakDigest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.ECAlgorithms;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.util.BigIntegers;

/**
 * ECDSA on the curve secp256k1, for the three key types that use it. {@link KeyType#SECP256K1} signs the SHA-256 of the
 * message, and the signature is r and s, 32 bytes each. The other two sign its Keccak-256, as Ethereum does, and append
 * a recovery byte, 0 or 1. The nonce is derived from the key and the digest (RFC 6979), so there is no random number
 * that could repeat and reveal the key.
 *
 * <p>Every method throws {@link IllegalArgumentException} for a key type that uses a different curve.
 */
public final class Secp256k1 {
    /** Length of a private key, a number from 1 to the group order, big-endian. */
    public static final int SECRET_BYTES = 32;

    /** Length of a signature without a recovery byte. */
    public static final int SIGNATURE_BYTES = 64;

    static final int NUMBER_BYTES = SIGNATURE_BYTES / 2;
    static final ECDomainParameters GROUP = new ECDomainParameters(CustomNamedCurves.getByName("secp256k1"));
    private static final BigInteger HALF_ORDER = GROUP.getN().shiftRight(1);
    private static final int KECCAK_BITS = 256;

    private Secp256k1() {}

    /** The public key of a secret; empty if the secret is 0 or not below the group order. */
    public static Optional<ConsensusPublicKey> publicKey(KeyType type, byte[] secret) {
        return Optional.of(new BigInteger(1, secret))
                .filter(Secp256k1::isScalar)
                .map(scalar -> key(type, new FixedPointCombMultiplier().multiply(GROUP.getG(), scalar)));
    }

    /**
     * Decodes a compressed or uncompressed point (SEC 1) as a public key. Returns empty if the bytes are not a point on
     * the curve.
     */
    public static Optional<ConsensusPublicKey> ofPoint(KeyType type, byte[] encoded) {
        return point(encoded).map(point -> key(type, point.getQ()));
    }

    private static ConsensusPublicKey key(KeyType type, ECPoint point) {
        boolean compressed = checked(type) != KeyType.SECP256K1_ETH_UNCOMPRESSED;
        return new ConsensusPublicKey(type, ByteString.copyFrom(point.getEncoded(compressed)));
    }

    /** The 32 bytes that ECDSA signs for a message. */
    public static byte[] digest(KeyType type, byte[] message) {
        if (checked(type) == KeyType.SECP256K1) {
            return Sha256.of(message);
        }
        KeccakDigest keccak = new KeccakDigest(KECCAK_BITS);
        keccak.update(message, 0, message.length);
        byte[] digest = new byte[keccak.getDigestSize()];
        keccak.doFinal(digest, 0);
        return digest;
    }

    /**
     * Signs a message. Copies of the secret stay in memory until they are overwritten, since Java's big numbers cannot
     * be wiped.
     *
     * @param key the public key of the secret
     */
    public static byte[] sign(ConsensusPublicKey key, byte[] secret, byte[] message) {
        ECDSASigner signer = new ECDSASigner(new HMacDSAKCalculator(new SHA256Digest()));
        signer.init(true, new ECPrivateKeyParameters(new BigInteger(1, secret), GROUP));
        byte[] digest = digest(key.type(), message);
        BigInteger[] numbers = signer.generateSignature(digest);
        return key.type() == KeyType.SECP256K1
                ? encode(numbers[0], low(numbers[1]), SIGNATURE_BYTES)
                : signature(key, digest, numbers[0], numbers[1])
                        .orElseThrow(() ->
                                new IllegalArgumentException("the private key does not match the public" + " key"));
    }

    /**
     * Converts the r and s values from any ECDSA signer, such as a device, to the form that a node accepts. The result
     * uses the low s, and includes the recovery byte if the key type has one.
     *
     * @param digest the {@link #digest} that was signed
     * @return empty if the numbers are not a valid signature of this digest under this key
     */
    public static Optional<byte[]> signature(ConsensusPublicKey key, byte[] digest, BigInteger r, BigInteger s) {
        int length = signatureBytes(key.type());
        BigInteger low = low(s);
        return point(key.bytes().toByteArray())
                .flatMap(point -> recoveryByte(point.getQ(), digest, r, low))
                .map(recovery -> {
                    byte[] signature = encode(r, low, length);
                    Arrays.fill(signature, SIGNATURE_BYTES, length, recovery);
                    return signature;
                });
    }

    private static byte[] encode(BigInteger r, BigInteger s, int length) {
        byte[] signature = new byte[length];
        BigIntegers.asUnsignedByteArray(r, signature, 0, NUMBER_BYTES);
        BigIntegers.asUnsignedByteArray(s, signature, NUMBER_BYTES, NUMBER_BYTES);
        return signature;
    }

    /**
     * Recomputes the nonce point in the same way as verification. The x coordinate of that point must equal r, and the
     * recovery byte indicates whether y is odd. Returns empty if x is not r. This includes an x above the group order,
     * which cannot be expressed with a recovery byte of 0 or 1, and which occurs once in 2^128 signatures.
     */
    private static Optional<Byte> recoveryByte(ECPoint key, byte[] digest, BigInteger r, BigInteger s) {
        if (!isScalar(r) || !isScalar(s)) {
            return Optional.empty();
        }
        BigInteger order = GROUP.getN();
        BigInteger inverse = BigIntegers.modOddInverseVar(order, s);
        BigInteger ofDigest = new BigInteger(1, digest).multiply(inverse).mod(order);
        BigInteger ofKey = r.multiply(inverse).mod(order);
        ECPoint nonce = ECAlgorithms.sumOfTwoMultiplies(GROUP.getG(), ofDigest, key, ofKey)
                .normalize();
        if (nonce.isInfinity() || !nonce.getAffineXCoord().toBigInteger().equals(r)) {
            return Optional.empty();
        }
        return Optional.of((byte) (nonce.getAffineYCoord().testBitZero() ? 1 : 0));
    }

    /**
     * Both s and its negative are valid in ECDSA, so anyone could turn a signature into a second one. CometBFT accepts
     * only the smaller number.
     */
    static boolean isLow(BigInteger s) {
        return s.compareTo(HALF_ORDER) <= 0;
    }

    private static BigInteger low(BigInteger s) {
        return isLow(s) ? s : GROUP.getN().subtract(s);
    }

    /**
     * Returns a verifier for one public key, which is decoded once. If the key is not a valid curve point, the verifier
     * rejects every signature. Like CometBFT, it rejects the larger of the two possible values of s. Nodes with
     * compressed secp256k1eth keys check the recovery byte. Nodes with uncompressed keys only require it to be present.
     */
    static SignatureVerifier verifier(ConsensusPublicKey key) {
        int length = signatureBytes(key.type());
        Optional<ECPublicKeyParameters> point = point(key.bytes().toByteArray());
        return (bytes, signature) -> {
            if (point.isEmpty() || signature.size() != length) {
                return false;
            }
            BigInteger r = number(signature, 0);
            BigInteger s = number(signature, NUMBER_BYTES);
            if (!isLow(s)) {
                return false;
            }
            byte[] digest = digest(key.type(), bytes.toByteArray());
            if (key.type() == KeyType.SECP256K1_ETH) {
                return recoveryByte(point.get().getQ(), digest, r, s)
                        .equals(Optional.of(signature.byteAt(SIGNATURE_BYTES)));
            }
            ECDSASigner verifier = new ECDSASigner();
            verifier.init(false, point.get());
            return verifier.verifySignature(digest, r, s);
        };
    }

    private static BigInteger number(ByteString signature, int from) {
        return new BigInteger(1, signature.substring(from, from + NUMBER_BYTES).toByteArray());
    }

    private static boolean isScalar(BigInteger number) {
        return number.signum() > 0 && number.compareTo(GROUP.getN()) < 0;
    }

    private static int signatureBytes(KeyType type) {
        return checked(type) == KeyType.SECP256K1 ? SIGNATURE_BYTES : SIGNATURE_BYTES + 1;
    }

    private static KeyType checked(KeyType type) {
        if (!type.onSecp256k1()) {
            throw new IllegalArgumentException("a " + type + " key is not on the curve secp256k1");
        }
        return type;
    }

    private static Optional<ECPublicKeyParameters> point(byte[] key) {
        if (key.length == 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ECPublicKeyParameters(GROUP.getCurve().decodePoint(key), GROUP));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
