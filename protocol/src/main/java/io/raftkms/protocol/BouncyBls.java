package io.raftkms.protocol;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import org.bouncycastle.crypto.bls.BLS12_381BasicScheme;
import org.bouncycastle.crypto.bls.BLS12_381G1;
import org.bouncycastle.crypto.bls.BLS12_381Serialization;
import org.bouncycastle.math.ec.ECPoint;

/**
 * BLS signatures in plain Java, for hosts that cannot load {@link Blst}. Copies of the secret stay in memory until they
 * are overwritten, since Java's big numbers cannot be wiped.
 */
final class BouncyBls implements BlsLibrary {
    @Override
    public ByteString publicKey(byte[] secret) {
        ECPoint point = BLS12_381BasicScheme.skToPk(new BigInteger(1, secret)).normalize();
        ByteString x = ByteString.copyFrom(point.getAffineXCoord().getEncoded());
        return x.concat(ByteString.copyFrom(point.getAffineYCoord().getEncoded()));
    }

    @Override
    public byte[] sign(byte[] secret, byte[] message) {
        return BLS12_381Serialization.compressG2(BLS12_381BasicScheme.sign(new BigInteger(1, secret), message));
    }

    /**
     * The leading bits of a key are flags for other encodings. If a flag is set, the number is not a valid coordinate.
     */
    @Override
    public boolean verifies(ByteString publicKey, byte[] message, byte[] signature) {
        int half = publicKey.size() / 2;
        BigInteger x = new BigInteger(1, publicKey.substring(0, half).toByteArray());
        BigInteger y = new BigInteger(1, publicKey.substring(half).toByteArray());
        try {
            ECPoint key = BLS12_381G1.createCurve().createPoint(x, y);
            return BLS12_381BasicScheme.keyValidate(key)
                    && BLS12_381BasicScheme.verify(key, message, BLS12_381Serialization.decompressG2(signature));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
