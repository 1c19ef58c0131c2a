package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.math.ec.rfc7748.X25519Field;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * A point of Ed25519's curve in extended coordinates, over Bouncy Castle's field. The formulas are those of RFC 8032,
 * section 5.1.4: they hold for every pair of points, so nothing branches on a secret.
 * {@code PointTest} compares every operation with curve25519-elisabeth.
 */
final class Point {
    private static final BigInteger P = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));
    private static final int[] D = field(
            BigInteger.valueOf(-121665).multiply(BigInteger.valueOf(121666).modInverse(P)));
    private static final int[] D2 = sum(D, D);

    /** For each byte i of a scalar, the multiples 0 to 15 of 256^i B, each stored as y+x, y-x, 2dxy. */
    private static final int[][][][] BASE = new int[32][16][][];

    static {
        byte[] base = new byte[32];
        Arrays.fill(base, (byte) 0x66);
        base[0] = 0x58;
        Point power = decode(ByteString.copyFrom(base));
        for (int[][][] multiples : BASE) {
            Point multiple = new Point();
            for (int i = 0; i < 16; i++) {
                multiples[i] = multiple.affine();
                multiple.add(power.summand());
            }
            for (int i = 0; i < 8; i++) {
                power.twice();
            }
        }
    }

    private final int[] x = X25519Field.create();
    private final int[] y = X25519Field.create();
    private final int[] z = X25519Field.create();
    private final int[] t = X25519Field.create();
    /** Scratch space for operations that modify this point. A point is only modified before other code can see it. */
    private final int[][] work = new int[8][X25519Field.SIZE];

    private Point() {
        X25519Field.one(y);
        X25519Field.one(z);
    }

    /**
     * Decodes an untrusted point after Bouncy Castle has fully validated it.
     *
     * @throws IllegalArgumentException unless the bytes are the canonical encoding of a point of prime order
     */
    static Point decode(ByteString bytes) {
        byte[] encoded = bytes.toByteArray();
        if (encoded.length != 32 || !Ed25519.validatePublicKeyFull(encoded, 0)) {
            throw new IllegalArgumentException("not a point of prime order");
        }
        Point point = new Point();
        X25519Field.decode255(encoded, point.y);
        int[] above = X25519Field.create();
        X25519Field.sqr(point.y, above);
        int[] below = product(above, D);
        X25519Field.subOne(above);
        X25519Field.addOne(below);
        X25519Field.sqrtRatioVar(above, below, point.x);
        X25519Field.normalize(point.x);
        if ((point.x[0] & 1) != ((encoded[31] >>> 7) & 1)) {
            X25519Field.negate(point.x, point.x);
            X25519Field.carry(point.x);
        }
        X25519Field.mul(point.x, point.y, point.t);
        return point;
    }

    ByteString encode() {
        int[] inverse = X25519Field.create();
        X25519Field.inv(z, inverse);
        int[] affineX = product(x, inverse);
        int[] affineY = product(y, inverse);
        X25519Field.normalize(affineX);
        X25519Field.normalize(affineY);
        byte[] encoded = new byte[32];
        X25519Field.encode(affineY, encoded, 0);
        encoded[31] |= (byte) ((affineX[0] & 1) << 7);
        return ByteString.copyFrom(encoded);
    }

    /**
     * Multiplies the base point by a secret. Reads every entry of every table, so memory access does not depend on the
     * secret.
     */
    static Point baseTimes(Scalar secret) {
        byte[] digits = secret.toByteArray().clone();
        Point sum = new Point();
        int[][] chosen = new int[3][X25519Field.SIZE];
        for (int shift = 4; shift >= 0; shift -= 4) {
            for (int i = 0; i < 32; i++) {
                int digit = (digits[i] >>> shift) & 15;
                for (int j = 0; j < 16; j++) {
                    int same = ((digit ^ j) - 1) >> 31;
                    for (int k = 0; k < 3; k++) {
                        X25519Field.cmov(same, BASE[i][j][k], 0, chosen[k], 0);
                    }
                }
                sum.addAffine(chosen);
            }
            for (int i = 0; i < shift; i++) {
                sum.twice();
            }
        }
        Arrays.fill(digits, (byte) 0);
        return sum;
    }

    /**
     * A point with a precomputed multiplication table. Three quarters of the doublings are done before the factor is
     * known. Entry i is the sum of 2^(64 k) times the point, over all bits k that are set in i.
     */
    static final class Comb {
        private static final int TEETH = 4;
        private static final int SPACING = 64;

        private final int[][][] entries = new int[1 << TEETH][][];

        Comb(Point point) {
            Point[] sums = new Point[entries.length];
            sums[0] = new Point();
            Point power = point.plus(sums[0]);
            for (int tooth = 1; tooth < sums.length; tooth *= 2) {
                for (int i = 0; tooth > 1 && i < SPACING; i++) {
                    power.twice();
                }
                for (int lower = 0; lower < tooth; lower++) {
                    sums[tooth + lower] = sums[lower].plus(power);
                    entries[tooth + lower] = sums[tooth + lower].summand();
                }
            }
        }

        private static int digit(byte[] factor, int column) {
            int digit = 0;
            for (int k = 0; k < TEETH; k++) {
                int bit = k * SPACING + column;
                digit |= ((factor[bit / 8] >>> (bit % 8)) & 1) << k;
            }
            return digit;
        }
    }

    /** The sum of each point times its factor. For public values only: the time depends on the factors. */
    static Point sumOf(List<Comb> points, List<Scalar> factors) {
        byte[][] bits = factors.stream().map(Scalar::toByteArray).toArray(byte[][]::new);
        Point sum = new Point();
        for (int column = Comb.SPACING - 1; column >= 0; column--) {
            sum.twice();
            for (int p = 0; p < bits.length; p++) {
                int digit = Comb.digit(bits[p], column);
                if (digit != 0) {
                    sum.add(points.get(p).entries[digit]);
                }
            }
        }
        return sum;
    }

    Point plus(Point other) {
        Point sum = new Point();
        X25519Field.copy(x, 0, sum.x, 0);
        X25519Field.copy(y, 0, sum.y, 0);
        X25519Field.copy(z, 0, sum.z, 0);
        X25519Field.copy(t, 0, sum.t, 0);
        sum.add(other.summand());
        return sum;
    }

    /** This point as {@link #add} takes it: y+x, y-x, 2dt, 2z. */
    private int[][] summand() {
        int[][] summand = new int[4][X25519Field.SIZE];
        X25519Field.apm(y, x, summand[0], summand[1]);
        X25519Field.mul(t, D2, summand[2]);
        X25519Field.add(z, z, summand[3]);
        return summand;
    }

    private void add(int[][] o) {
        X25519Field.apm(y, x, work[1], work[0]);
        X25519Field.mul(work[0], o[1], work[0]);
        X25519Field.mul(work[1], o[0], work[1]);
        X25519Field.mul(t, o[2], work[2]);
        X25519Field.mul(z, o[3], work[3]);
        finishAdding();
    }

    private void addAffine(int[][] o) {
        X25519Field.apm(y, x, work[1], work[0]);
        X25519Field.mul(work[0], o[1], work[0]);
        X25519Field.mul(work[1], o[0], work[1]);
        X25519Field.mul(t, o[2], work[2]);
        X25519Field.add(z, z, work[3]);
        X25519Field.carry(work[3]); // otherwise G is a sum of three terms, and G times H can overflow 64 bits
        finishAdding();
    }

    /** Computes E, H, F and G of the RFC from A, B, C and D, which are stored in that order. */
    private void finishAdding() {
        X25519Field.apm(work[1], work[0], work[7], work[4]);
        X25519Field.apm(work[3], work[2], work[6], work[5]);
        finish();
    }

    private void twice() {
        X25519Field.sqr(x, work[0]);
        X25519Field.sqr(y, work[1]);
        X25519Field.sqr(z, work[2]);
        X25519Field.apm(work[0], work[1], work[7], work[6]);
        X25519Field.add(x, y, work[4]);
        X25519Field.sqr(work[4], work[4]);
        X25519Field.sub(work[7], work[4], work[4]);
        X25519Field.add(work[2], work[2], work[5]);
        X25519Field.add(work[5], work[6], work[5]);
        X25519Field.carry(work[5]); // the only sum of four terms: too large to multiply
        finish();
    }

    private void finish() {
        X25519Field.mul(work[4], work[5], x);
        X25519Field.mul(work[6], work[7], y);
        X25519Field.mul(work[5], work[6], z);
        X25519Field.mul(work[4], work[7], t);
    }

    private int[][] affine() {
        int[] inverse = X25519Field.create();
        X25519Field.inv(z, inverse);
        int[] affineX = product(x, inverse);
        int[] affineY = product(y, inverse);
        int[] difference = X25519Field.create();
        X25519Field.sub(affineY, affineX, difference);
        X25519Field.carry(difference);
        return new int[][] {sum(affineY, affineX), difference, product(product(affineX, affineY), D2)};
    }

    private static int[] sum(int[] a, int[] b) {
        int[] result = X25519Field.create();
        X25519Field.add(a, b, result);
        X25519Field.carry(result);
        return result;
    }

    private static int[] product(int[] a, int[] b) {
        int[] result = X25519Field.create();
        X25519Field.mul(a, b, result);
        return result;
    }

    private static int[] field(BigInteger number) {
        byte[] bytes = org.bouncycastle.util.Arrays.reverse(
                org.bouncycastle.util.BigIntegers.asUnsignedByteArray(32, number.mod(P)));
        int[] result = X25519Field.create();
        X25519Field.decode255(bytes, result);
        return result;
    }
}
