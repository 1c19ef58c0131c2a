package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Collection;

/**
 * Ed25519 scalar arithmetic.
 *
 * <p>Of the library's scalar functions, only {@code multiplyAndAdd} and {@code fromBytesModOrderWide} may be called
 * with a secret. The other functions are ported from code in which a compiler once introduced a secret-dependent branch
 * (RUSTSEC-2024-0344). The library's {@code toString} prints a scalar's value, so no record or message may contain a
 * secret scalar.
 */
final class Scalars {
    /** Length of an encoded point or scalar. */
    static final int BYTES = 32;

    static final BigInteger ORDER =
            BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));

    private Scalars() {}

    /**
     * Decodes an untrusted scalar, which may be secret.
     *
     * @throws IllegalArgumentException unless it has 32 bytes and is below the order of the group
     */
    static Scalar of(byte[] littleEndian) {
        if (littleEndian.length != BYTES) {
            throw new IllegalArgumentException("a scalar must have " + BYTES + " bytes, not " + littleEndian.length);
        }
        Scalar reduced = reduce(littleEndian);
        if (!org.bouncycastle.util.Arrays.constantTimeAreEqual(reduced.toByteArray(), littleEndian)) {
            throw new IllegalArgumentException("a scalar must be below the group order");
        }
        return reduced;
    }

    /** For public numbers only: the running time of {@link BigInteger} operations depends on the value. */
    static Scalar of(BigInteger number) {
        return reduce(org.bouncycastle.util.Arrays.reverse(number.mod(ORDER).toByteArray()));
    }

    static Scalar of(int number) {
        return number < 0
                ? of(BigInteger.valueOf(number))
                : reduce(org.bouncycastle.util.Pack.intToLittleEndian(number));
    }

    /** A little-endian number of up to 64 bytes, modulo the order of the group. */
    static Scalar reduce(byte[] littleEndian) {
        byte[] wide = Arrays.copyOf(littleEndian, 2 * BYTES);
        Scalar reduced = Scalar.fromBytesModOrderWide(wide);
        Arrays.fill(wide, (byte) 0);
        return reduced;
    }

    static Scalar random(SecureRandom random) {
        byte[] wide = new byte[2 * BYTES];
        random.nextBytes(wide);
        Scalar drawn = reduce(wide);
        Arrays.fill(wide, (byte) 0);
        return drawn;
    }

    static Scalar add(Scalar a, Scalar b) {
        return a.multiplyAndAdd(Scalar.ONE, b);
    }

    /** The Lagrange coefficient of one of the indices, for the value of the polynomial at {@code x}; the key is at 0. */
    static Scalar weight(Collection<Integer> indices, int index, int x) {
        BigInteger above = BigInteger.ONE;
        BigInteger below = BigInteger.ONE;
        for (int other : indices) {
            if (other != index) {
                above = above.multiply(BigInteger.valueOf((long) x - other));
                below = below.multiply(BigInteger.valueOf((long) index - other));
            }
        }
        // A small number is inverted much faster than its negative.
        return of(above.multiply(BigInteger.valueOf(below.signum()))
                .multiply(below.abs().modInverse(ORDER)));
    }
}
