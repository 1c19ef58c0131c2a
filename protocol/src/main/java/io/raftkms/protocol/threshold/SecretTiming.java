package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import io.raftkms.protocol.threshold.Point.Comb;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Measures whether the running time of an operation depends on its secret. This is measured in the compiled program,
 * because a compiler can add a branch that the source does not have. The method follows dudect (ePrint 2016/1123). One
 * fixed secret and random secrets are timed in random order, and Welch's t-test compares the two groups.
 */
public final class SecretTiming {
    /** The t value above which dudect considers a timing difference certain. */
    public static final double LIMIT = 10;

    /** The fraction of samples that is kept. Slower samples are attributed to interruptions. */
    private static final double KEPT = 0.8;

    /**
     * One comparison.
     *
     * @param secret the name of the fixed secret
     * @param control whether the operation is known to depend on its input; such an operation shows that the
     *     measurement can detect a difference
     * @param nanos mean time with random secrets
     * @param differenceNanos how much longer the fixed secret takes
     */
    public record Result(
            String operation, String secret, boolean control, double nanos, double differenceNanos, double t) {
        public boolean differs() {
            return Math.abs(t) > LIMIT;
        }
    }

    private record Operation(String name, boolean control, Function<Scalar, Object> run) {}

    private final SecureRandom random;
    private final LongSupplier nanoTime;

    @SuppressWarnings("unused") // keeps the compiler from dropping the operation
    private volatile Object last;

    public SecretTiming(SecureRandom random, LongSupplier nanoTime) {
        this.random = random;
        this.nanoTime = nanoTime;
    }

    /**
     * Times every operation that handles a key share or a nonce, with the given number of samples for each fixed
     * secret.
     */
    public List<Result> measure(int samples) {
        Scalar factor = Scalars.random(random);
        Scalar summand = Scalars.random(random);
        List<Comb> point = List.of(new Comb(Point.baseTimes(factor)));
        List<Operation> operations = List.of(
                new Operation("reduce", false, secret -> Scalars.reduce(secret.toByteArray())),
                new Operation("multiply and add", false, secret -> secret.multiplyAndAdd(factor, summand)),
                new Operation("add to", false, secret -> factor.multiplyAndAdd(summand, secret)),
                new Operation("commit", false, secret -> Point.baseTimes(secret).encode()),
                new Operation("public product", true, secret -> Point.sumOf(point, List.of(secret))));
        Map<String, Scalar> fixed = new TreeMap<>(Map.of(
                "1", Scalars.of(1),
                "L-1", Scalars.of(BigInteger.ONE.negate()),
                "any", Scalars.random(random)));
        List<Result> results = new ArrayList<>();
        for (Operation operation : operations) {
            fixed.forEach((name, secret) -> {
                if (!operation.control || name.equals("1")) {
                    results.add(compare(operation, name, secret, samples));
                }
            });
        }
        return results;
    }

    private Result compare(Operation operation, String name, Scalar fixed, int samples) {
        boolean[] isFixed = new boolean[samples];
        Scalar[] secrets = new Scalar[samples];
        for (int i = 0; i < samples; i++) {
            isFixed[i] = random.nextBoolean();
            // Both groups are created in the same way, so that they have the same memory layout.
            Scalar drawn = Scalars.random(random);
            secrets[i] = Scalars.reduce((isFixed[i] ? fixed : drawn).toByteArray());
        }
        long[] times = new long[samples];
        for (int i = 0; i < samples; i++) {
            long begun = nanoTime.getAsLong();
            last = operation.run.apply(secrets[i]);
            times[i] = nanoTime.getAsLong() - begun;
        }
        long longest = Arrays.stream(times).sorted().toArray()[(int) (samples * KEPT)];
        Sample ofFixed = new Sample();
        Sample ofRandom = new Sample();
        for (int i = 0; i < samples; i++) {
            if (times[i] <= longest) {
                (isFixed[i] ? ofFixed : ofRandom).add(times[i]);
            }
        }
        double difference = ofFixed.mean() - ofRandom.mean();
        double error = Math.sqrt(ofFixed.varianceOfMean() + ofRandom.varianceOfMean());
        return new Result(
                operation.name,
                name,
                operation.control,
                ofRandom.mean(),
                difference,
                difference == 0 ? 0 : difference / error);
    }

    private static final class Sample {
        private final DoubleSummaryStatistics values = new DoubleSummaryStatistics();
        private final DoubleSummaryStatistics squares = new DoubleSummaryStatistics();

        void add(double value) {
            values.accept(value);
            squares.accept(value * value);
        }

        double mean() {
            return values.getAverage();
        }

        double varianceOfMean() {
            return (squares.getAverage() - mean() * mean()) / Math.max(1, values.getCount() - 1);
        }
    }
}
