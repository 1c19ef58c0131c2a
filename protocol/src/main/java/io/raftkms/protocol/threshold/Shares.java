package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.threshold.Point.Comb;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Shamir's secret sharing: splits a key, checks that shares match, and combines them. A {@link Dealing} creates new
 * shares.
 *
 * <p>All methods throw {@link IllegalArgumentException} for invalid input, without quoting the input.
 */
public final class Shares {
    private static final int HALF_SEED = Ed25519.SECRET_KEY_SIZE / 2;

    private Shares() {}

    /**
     * Splits an Ed25519 key.
     *
     * @param seed the 32 bytes of a key file; the caller wipes them
     * @return the shares with the indices from 1 to {@code count}, of generation 1
     */
    public static List<KeyShare> split(byte[] seed, int threshold, int count, SecureRandom random) {
        if (seed.length != Ed25519.SECRET_KEY_SIZE) {
            throw new IllegalArgumentException("an Ed25519 seed must have 32 bytes, not " + seed.length);
        }
        ConsensusPublicKey publicKey = publicKeyOf(seed);
        byte[] low = Arrays.copyOf(seed, HALF_SEED);
        byte[] high = Arrays.copyOfRange(seed, HALF_SEED, seed.length);
        List<Scalar> secrets = List.of(scalarOf(seed), Scalars.reduce(low), Scalars.reduce(high));
        Stream.of(low, high).forEach(secret -> Arrays.fill(secret, (byte) 0));
        return split(publicKey, secrets, threshold, count, random);
    }

    /**
     * Splits a key whose seed is lost. Like the shards of Horcrux, its shares contain only the scalar.
     *
     * @param scalar 32 bytes, little-endian; the caller wipes them
     */
    public static List<KeyShare> splitScalar(byte[] scalar, int threshold, int count, SecureRandom random) {
        return split(publicKeyOfScalar(scalar), List.of(Scalars.reduce(scalar)), threshold, count, random);
    }

    /** @param scalar as for {@link #splitScalar} */
    public static ConsensusPublicKey publicKeyOfScalar(byte[] scalar) {
        if (scalar.length != Scalars.BYTES) {
            throw new IllegalArgumentException("a scalar must have 32 bytes, not " + scalar.length);
        }
        return new ConsensusPublicKey(
                KeyType.ED25519, Point.baseTimes(Scalars.reduce(scalar)).encode());
    }

    private static List<KeyShare> split(
            ConsensusPublicKey publicKey, List<Scalar> secrets, int threshold, int count, SecureRandom random) {
        if (count < threshold) {
            throw new IllegalArgumentException(count + " shares cannot reach a threshold of " + threshold);
        }
        List<List<Scalar>> polynomials = polynomials(secrets, threshold, random);
        return IntStream.rangeClosed(1, count)
                .mapToObj(index -> new KeyShare(publicKey, threshold, index, 1, valuesAt(polynomials, index)))
                .toList();
    }

    private static ConsensusPublicKey publicKeyOf(byte[] seed) {
        byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(seed, 0, key, 0);
        return new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(key));
    }

    /** The scalar with which Ed25519 signs (RFC 8032, section 5.1.5). */
    static Scalar scalarOf(byte[] seed) {
        byte[] hash = Frost.sha512(seed);
        Arrays.fill(hash, Scalars.BYTES, hash.length, (byte) 0);
        hash[0] &= (byte) 0xf8;
        hash[31] &= 0x7f;
        hash[31] |= 0x40;
        Scalar scalar = Scalars.reduce(hash);
        Arrays.fill(hash, (byte) 0);
        return scalar;
    }

    /** Returns, for each secret, the coefficients of a random polynomial whose value at 0 is the secret. */
    static List<List<Scalar>> polynomials(List<Scalar> secrets, int threshold, SecureRandom random) {
        return secrets.stream()
                .map(secret -> IntStream.range(0, threshold)
                        .mapToObj(i -> i == 0 ? secret : Scalars.random(random))
                        .toList())
                .toList();
    }

    static List<Scalar> valuesAt(List<List<Scalar>> polynomials, int index) {
        return polynomials.stream().map(one -> valueAt(one, index)).toList();
    }

    static Scalar valueAt(List<Scalar> coefficients, int index) {
        Scalar x = Scalars.of(index);
        Scalar value = Scalar.ZERO;
        for (int i = coefficients.size() - 1; i >= 0; i--) {
            value = value.multiplyAndAdd(x, coefficients.get(i));
        }
        return value;
    }

    /**
     * Returns whether every set of {@code threshold} of these shares can sign for the key. Shares from different splits
     * or generations cannot. Also returns false if there are too few shares, or if a share is not a valid point.
     *
     * @param publicShares the public shares by index
     */
    public static boolean fit(ConsensusPublicKey key, int threshold, Map<Integer, ByteString> publicShares) {
        Map<Integer, Comb> points = new TreeMap<>();
        try {
            requireIndices(publicShares.keySet());
            publicShares.forEach((index, encoded) -> points.put(index, new Comb(Point.decode(encoded))));
        } catch (IllegalArgumentException _) {
            return false;
        }
        // Adjacent windows have threshold - 1 points and the key in common, so all points lie on the same polynomial.
        List<Integer> indices = List.copyOf(points.keySet());
        for (int first = 0; first + threshold <= indices.size(); first++) {
            List<Integer> run = indices.subList(first, first + threshold);
            Point sum = Point.sumOf(
                    run.stream().map(points::get).toList(),
                    run.stream().map(index -> Scalars.weight(run, index, 0)).toList());
            if (!sum.encode().equals(key.bytes())) {
                return false;
            }
        }
        return indices.size() >= threshold;
    }

    /**
     * A reconstructed key.
     *
     * @param seed the seed as stored in a key file; empty if the shares contained only the scalar, as Horcrux shards
     *     do. The caller wipes it.
     * @param scalar 32 bytes, little-endian and below the order of the group; the caller wipes it
     */
    @SuppressWarnings("ArrayRecordComponent") // so that it can be wiped
    public record Combined(Optional<byte[]> seed, byte[] scalar) {}

    /**
     * Reconstructs a key from shares with distinct indices.
     *
     * @return empty if the shares do not form the key, because there are too few or they come from different splits or
     *     generations
     */
    public static Optional<Combined> combine(List<KeyShare> shares) {
        requireIndices(shares.stream().map(KeyShare::index).toList());
        List<Scalar> sum = atZero(shares.stream().collect(Collectors.toMap(KeyShare::index, KeyShare::values)));
        ConsensusPublicKey key = shares.getFirst().publicKey();
        if (!Point.baseTimes(sum.getFirst()).encode().equals(key.bytes())) {
            return Optional.empty();
        }
        Optional<byte[]> seed =
                sum.size() == KeyShare.WITH_SEED ? seedOf(key, sum.get(1), sum.get(2)) : Optional.empty();
        return Optional.of(new Combined(seed, sum.getFirst().toByteArray().clone()));
    }

    private static Optional<byte[]> seedOf(ConsensusPublicKey key, Scalar low, Scalar high) {
        byte[] bytes = Arrays.copyOf(low.toByteArray(), Ed25519.SECRET_KEY_SIZE);
        System.arraycopy(high.toByteArray(), 0, bytes, HALF_SEED, HALF_SEED);
        return Optional.of(bytes).filter(seed -> publicKeyOf(seed).equals(key));
    }

    /**
     * Interpolates each polynomial at 0 from its values by index. The seed's polynomials are omitted unless every index
     * has values for them.
     */
    static List<Scalar> atZero(Map<Integer, List<Scalar>> values) {
        int size = values.values().stream().mapToInt(List::size).min().orElseThrow();
        List<Scalar> sums = new ArrayList<>(Collections.nCopies(size, Scalar.ZERO));
        values.forEach((index, ofIndex) -> {
            Scalar weight = Scalars.weight(values.keySet(), index, 0);
            for (int i = 0; i < size; i++) {
                sums.set(i, ofIndex.get(i).multiplyAndAdd(weight, sums.get(i)));
            }
        });
        return sums;
    }

    static Collection<Integer> requireIndices(Collection<Integer> indices) {
        long valid = indices.stream()
                .filter(index -> index >= 1 && index <= KeyShare.HIGHEST_INDEX)
                .distinct()
                .count();
        if (valid != indices.size()) {
            throw new IllegalArgumentException(
                    "the indices " + indices + " must be distinct numbers from 1 to " + KeyShare.HIGHEST_INDEX);
        }
        return indices;
    }
}
