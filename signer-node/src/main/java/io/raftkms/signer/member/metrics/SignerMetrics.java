package io.raftkms.signer.member.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.SlidingTimeWindowArrayReservoir;
import com.codahale.metrics.Snapshot;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.SummaryWithCallback;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.common.PhaseTimes.Phase;
import io.raftkms.signer.common.message.Reason;
import io.raftkms.signer.common.message.ReasonCode;
import io.raftkms.signer.member.metrics.MetricFamily.Series;
import io.raftkms.signer.member.signing.Guesses;
import io.raftkms.signer.member.signing.LinkEvents;
import io.raftkms.signer.member.signing.LinkEvents.Outcome;
import io.raftkms.signer.member.signing.LinkSettings.LinkId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Counts and times the events of links, and writes all metrics of the member in the format of Prometheus. Counters and
 * gauges are Dropwizard's, and histograms those of the Prometheus client, which also writes the text.
 */
public final class SignerMetrics implements LinkEvents {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    /** The client writes 1 as 1.0, which scripts that look for {@code raftkms_leader 1} would not find. */
    private static final Pattern WHOLE_NUMBER = Pattern.compile("(?m)\\.0$");

    private static final double[] QUANTILES = {0.5, 0.99, 1.0};
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    /** Buckets in seconds, from a signature without replication up to the time when a node gives up. */
    private static final double[] WHOLE = {
        0.0002, 0.0005, 0.001, 0.002, 0.003, 0.005, 0.0075, 0.01, 0.02, 0.03, 0.05, 0.1, 0.2, 0.5, 1, 2, 5
    };

    private static final double[] PARTS = {
        0.00002, 0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 5
    };

    /**
     * One refusal of these raises an alert. Prometheus sees no increase in the first value of a new series, so their
     * counters exist as soon as their link or their chain does.
     */
    public static final List<String> RARE_KINDS = List.of("proposal", "raw");

    private static final List<ReasonCode> RARE_CODES = List.of(ReasonCode.CONFLICT, ReasonCode.WRONG_CHAIN);

    /** Chain and validator of each link that has had a request. */
    private final Set<List<String>> seen = ConcurrentHashMap.newKeySet();

    private volatile Supplier<List<String>> chains = List::of;
    private final Map<Series, Metric> metrics = new ConcurrentHashMap<>();
    private final Map<MetricFamily, Consumer<Readings>> changing = new ConcurrentHashMap<>();
    private final PrometheusRegistry exposed = new PrometheusRegistry();
    private final Histogram signatures = histogram(MetricFamily.SIGNATURE_SECONDS, WHOLE);
    private final Histogram parts = histogram(MetricFamily.PHASE_SECONDS, PARTS);
    private final Map<Phase, DistributionDataPoint> phases = new EnumMap<>(Phase.class);

    /** The times of signatures: every value of the last five minutes, since samples hide the tail, and the sum of all. */
    private static final class Times implements Metric {
        private final com.codahale.metrics.Histogram latest =
                new com.codahale.metrics.Histogram(new SlidingTimeWindowArrayReservoir(5, TimeUnit.MINUTES));
        private final LongAdder sumNanos = new LongAdder();
    }

    /**
     * The total duration of each phase of signatures since the start of a member, in the order of the phases. The JSON
     * form is final: fields may be added, but never changed or removed.
     *
     * @param phases the phases that have occurred
     */
    public record PhaseTotals(List<Total> phases) {
        /**
         * @param phase the name of the phase
         * @param count how often it occurred
         * @param seconds total duration
         */
        public record Total(String phase, long count, double seconds) {}
    }

    public SignerMetrics() {
        for (Phase phase : Phase.values()) {
            phases.put(phase, parts.labelValues(phase.text()));
        }
        for (MetricFamily family : MetricFamily.values()) {
            expose(family);
        }
        // These exist from the start, since Prometheus sees no increase in the first value of a new series.
        for (RefusalReason reason : RefusalReason.values()) {
            counter(MetricFamily.REFUSALS.series(word(reason)));
        }
        counter(MetricFamily.WRONG_CHAIN.series());
    }

    private Histogram histogram(MetricFamily family, double[] buckets) {
        return Histogram.builder()
                .withoutExemplars()
                .name(family.metricName())
                .help(family.help())
                .labelNames(family.labels().toArray(String[]::new))
                .classicOnly()
                .classicUpperBounds(buckets)
                .register(exposed);
    }

    /** Has the series of a family read whenever the metrics are requested. A family without series is not shown. */
    private void expose(MetricFamily family) {
        String[] labels = family.labels().toArray(String[]::new);
        switch (family.type()) {
            case COUNTER ->
                CounterWithCallback.builder()
                        .name(family.metricName())
                        .help(family.help())
                        .labelNames(labels)
                        .callback(callback -> read(family, callback::call))
                        .register(exposed);
            case GAUGE ->
                GaugeWithCallback.builder()
                        .name(family.metricName())
                        .help(family.help())
                        .labelNames(labels)
                        .callback(callback -> read(family, callback::call))
                        .register(exposed);
            case SUMMARY ->
                SummaryWithCallback.builder()
                        .name(family.metricName())
                        .help(family.help())
                        .labelNames(labels)
                        .callback(callback -> readTimes(family, callback))
                        .register(exposed);
            case HISTOGRAM -> {} // these are in the registry themselves
        }
    }

    private void read(MetricFamily family, Readings readings) {
        metrics.forEach((series, metric) -> {
            if (series.family() == family) {
                number(metric).ifPresent(value -> readings.add(value, series.labelValues()));
            }
        });
        changing.getOrDefault(family, none -> {}).accept(readings);
    }

    private void readTimes(MetricFamily family, SummaryWithCallback.Callback callback) {
        metrics.forEach((series, metric) -> {
            if (series.family() == family) {
                Times times = (Times) metric;
                Snapshot latest = times.latest.getSnapshot();
                Quantiles.Builder quantiles = Quantiles.builder();
                for (double quantile : QUANTILES) {
                    quantiles.quantile(quantile, latest.getValue(quantile) / NANOS_PER_SECOND);
                }
                double sum = times.sumNanos.sum() / NANOS_PER_SECOND;
                callback.call(times.latest.getCount(), sum, quantiles.build(), series.labelValues());
            }
        });
    }

    private Counter counter(Series series) {
        return (Counter) metrics.computeIfAbsent(series, absent -> new Counter());
    }

    @Override
    public void answered(LinkId link, PrivvalRequest request, Outcome outcome, Optional<Reason> why, Duration took) {
        String chain = link.chainId();
        String kind = kind(request);
        counter(MetricFamily.REQUESTS.series(chain, link.validator(), kind, word(outcome)))
                .inc();
        if (seen.add(List.of(chain, link.validator()))) {
            RARE_KINDS.forEach(rare ->
                    counter(MetricFamily.REQUESTS.series(chain, link.validator(), rare, word(Outcome.REFUSED))));
        }
        why.ifPresent(reason -> counter(
                        MetricFamily.UNSIGNED.series(chain, reason.code().word()))
                .inc());
        if (link.isForAnotherChain(request)) {
            counter(MetricFamily.WRONG_CHAIN.series()).inc();
        }
        if (outcome == Outcome.SIGNED) {
            Series series = MetricFamily.SIGN_SECONDS.series(chain, kind);
            Times times = (Times) metrics.computeIfAbsent(series, absent -> new Times());
            times.latest.update(took.toNanos());
            times.sumNanos.add(took.toNanos());
            signatures.labelValues(chain, kind).observe(took.toNanos() / NANOS_PER_SECOND);
        }
    }

    /** The upper bounds, in seconds, of a histogram of whole signatures. */
    public static double[] signatureBuckets() {
        return WHOLE.clone();
    }

    /** The value of the label {@code kind}. */
    public static String kind(PrivvalRequest request) {
        if (request instanceof PrivvalRequest.SignVote vote) {
            return vote.vote().messageType() == 1 ? "prevote" : "precommit";
        }
        if (request instanceof PrivvalRequest.SignProposal) {
            return "proposal";
        }
        return request instanceof PrivvalRequest.PubKey
                ? "public_key"
                : request instanceof PrivvalRequest.Ping ? "ping" : "raw";
    }

    /** A constant as the value of a label. */
    public static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void took(Phase phase, long nanos) {
        phases.get(phase).observe(nanos / NANOS_PER_SECOND);
    }

    public void refused(RefusalReason reason) {
        counter(MetricFamily.REFUSALS.series(word(reason))).inc();
    }

    /** What became of a guessed vote. */
    public void guessed(String chainId, Guesses.Result result) {
        counter(MetricFamily.GUESSES.series(chainId, word(result))).inc();
    }

    /** What became of the guesses that this member has made since its start, by chain. */
    public Map<String, Map<Guesses.Result, Long>> guesses() {
        List<String> guessed = metrics.keySet().stream()
                .filter(series -> series.family() == MetricFamily.GUESSES)
                .map(series -> series.values().get(0))
                .toList();
        return guessed.stream()
                .collect(Collectors.toMap(
                        Function.identity(),
                        chain -> Arrays.stream(Guesses.Result.values())
                                .collect(Collectors.toMap(
                                        Function.identity(),
                                        result -> counter(MetricFamily.GUESSES.series(chain, word(result)))
                                                .getCount())),
                        (one, same) -> one,
                        TreeMap::new));
    }

    /** How long each phase of signatures has taken since the start of the member. */
    public PhaseTotals phases() {
        return new PhaseTotals(Arrays.stream(Phase.values())
                .filter(phase -> phases.get(phase).getCount() > 0)
                .map(phase -> new PhaseTotals.Total(
                        phase.text(),
                        phases.get(phase).getCount(),
                        phases.get(phase).getSum()))
                .toList());
    }

    /** Adds a gauge, whose value is read whenever the metrics are requested. */
    public void gauge(Series series, Gauge<? extends Number> value) {
        metrics.putIfAbsent(series, value);
    }

    /**
     * Adds a family of gauges whose series come and go, such as one for each member. They are read whenever the metrics
     * are requested.
     */
    public void gauges(MetricFamily family, Consumer<Readings> source) {
        changing.put(family, source);
    }

    /** Takes the present values of one family. */
    @FunctionalInterface
    public interface Readings {
        /** @param labels values of the family's labels, in their order; no two readings may have the same */
        void add(double value, String... labels);
    }

    /** Names the chains of the configuration, which a reload changes. */
    public void chains(Supplier<List<String>> configured) {
        chains = configured;
    }

    public String text() {
        for (String chain : chains.get()) {
            RARE_CODES.forEach(code -> counter(MetricFamily.UNSIGNED.series(chain, code.word())));
        }
        return text(exposed);
    }

    /** The present values in the text format of Prometheus. */
    public static String text(PrometheusRegistry registry) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, registry.scrape(), EscapingScheme.DEFAULT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return WHOLE_NUMBER.matcher(text.toString(StandardCharsets.UTF_8)).replaceAll("");
    }

    /** Empty for a gauge that has no value now, which is left out. */
    private static Optional<Double> number(Metric metric) {
        return metric instanceof Counter counter
                ? Optional.of((double) counter.getCount())
                : Optional.ofNullable((Number) ((Gauge<?>) metric).getValue()).map(Number::doubleValue);
    }
}
