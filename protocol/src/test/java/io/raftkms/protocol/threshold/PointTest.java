package io.raftkms.protocol.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import cafe.cryptography.curve25519.Constants;
import cafe.cryptography.curve25519.EdwardsPoint;
import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.threshold.Point.Comb;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.bouncycastle.math.ec.rfc7748.X25519Field;

/** Compares every operation with the points of curve25519-elisabeth, which share no code with ours. */
class PointTest {
    @Provide
    Arbitrary<Scalar> scalars() {
        return Arbitraries.oneOf(
                Arbitraries.bytes().array(byte[].class).ofSize(64).map(Scalars::reduce),
                Arbitraries.integers().between(-17, 17).map(Scalars::of),
                Arbitraries.integers().between(0, 252).map(bit -> Scalars.of(BigInteger.TWO.pow(bit))),
                Arbitraries.integers()
                        .between(1, 252)
                        .map(bit -> Scalars.of(BigInteger.TWO.pow(bit).subtract(BigInteger.ONE))));
    }

    private static EdwardsPoint theirs(Scalar scalar) {
        return Constants.ED25519_BASEPOINT.multiply(scalar);
    }

    private static ByteString encoded(EdwardsPoint point) {
        return ByteString.copyFrom(point.compress().toByteArray());
    }

    /** As a point that has arrived, unless it is the identity, which cannot. */
    private static Point ours(Scalar scalar) {
        return scalar.equals(Scalar.ZERO) ? Point.baseTimes(scalar) : Point.decode(encoded(theirs(scalar)));
    }

    @Property(tries = 300)
    void multipliesTheBasePoint(@ForAll("scalars") Scalar secret) {
        assertThat(Point.baseTimes(secret).encode()).isEqualTo(encoded(theirs(secret)));
    }

    @Property(tries = 300)
    void addsAnyTwoPoints(@ForAll("scalars") Scalar a, @ForAll("scalars") Scalar b) {
        assertThat(ours(a).plus(Point.baseTimes(b)).encode())
                .isEqualTo(encoded(theirs(a).add(theirs(b))));
        assertThat(ours(a).plus(ours(a)).encode()).isEqualTo(encoded(theirs(a).dbl()));
        assertThat(ours(a).plus(ours(a.multiply(Scalars.of(BigInteger.ONE.negate()))))
                        .encode())
                .isEqualTo(encoded(EdwardsPoint.IDENTITY));
    }

    @Property(tries = 300)
    void sumsProducts(
            @ForAll("scalars") Scalar a,
            @ForAll("scalars") Scalar b,
            @ForAll("scalars") Scalar x,
            @ForAll("scalars") Scalar y) {
        assertThat(Point.sumOf(List.of(new Comb(ours(a)), new Comb(Point.baseTimes(b))), List.of(x, y))
                        .encode())
                .isEqualTo(encoded(theirs(a).multiply(x).add(theirs(b).multiply(y))));
    }

    /**
     * No known scalar leads to such limbs, so they are set directly. With X = 0, Y = Z = T = m and the summand (1, 1, 1), the
     * sums G = 3m and H = 2m are as large as they can be, and the result is y = H / F = 2.
     */
    @Example
    void addsWithTheLargestLimbs() throws ReflectiveOperationException {
        int[] largest = IntStream.of(26, 26, 25, 26, 25, 26, 26, 25, 26, 25)
                .map(bits -> (1 << bits) - 1)
                .toArray();
        Point point = Point.baseTimes(Scalar.ZERO);
        X25519Field.zero(coordinate(point, "x"));
        for (String name : List.of("y", "z", "t")) {
            X25519Field.copy(largest, 0, coordinate(point, name), 0);
        }
        int[] one = X25519Field.create();
        X25519Field.one(one);
        Method addAffine = Point.class.getDeclaredMethod("addAffine", int[][].class);
        addAffine.setAccessible(true);

        addAffine.invoke(point, (Object) new int[][] {one, one, one});

        assertThat(point.encode().toByteArray()).isEqualTo(Arrays.copyOf(new byte[] {2}, 32));
    }

    private static int[] coordinate(Point point, String name) throws ReflectiveOperationException {
        Field field = Point.class.getDeclaredField(name);
        field.setAccessible(true);
        return (int[]) field.get(point);
    }
}
