package io.raftkms.signer.daemon.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.SlidingTimeWindowArrayReservoir;
import com.codahale.metrics.Snapshot;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.SummaryWithCallback;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.raftkms.signer.daemon.metrics.MetricFamily.Series;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The present values of the metrics of one process, a member or a relay, and their text in the format of Prometheus.
 * Counters and gauges are Dropwizard's, and histograms those of the Prometheus client, which also writes the text.
 * Thread-safe.
 */
public final class MetricRegistry {
    private static final double[] QUANTILES = {0.5, 0.99, 1.0};
    static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Map<MetricFamily, Map<Series, Metric>> families = new EnumMap<>(MetricFamily.class);
    private final Map<MetricFamily, Consumer<GaugeReadings>> changing = new ConcurrentHashMap<>();
    private final PrometheusRegistry exposed = new PrometheusRegistry();
    private final List<AtomicReference<?>> ofOneScrape = new CopyOnWriteArrayList<>();
    private volatile Set<String> removedChains = Set.of();

    /** The times of a summary: every value of the last five minutes, since samples hide the tail, and the sum of all. */
    private static final class Times implements Metric {
        private final com.codahale.metrics.Histogram latest =
                new com.codahale.metrics.Histogram(new SlidingTimeWindowArrayReservoir(5, TimeUnit.MINUTES));
        private final LongAdder sumNanos = new LongAdder();
    }

    public MetricRegistry() {
        for (MetricFamily family : MetricFamily.values()) {
            families.put(family, new ConcurrentHashMap<>());
            expose(family);
        }
    }

    /** @param buckets upper bounds in seconds */
    Histogram histogram(MetricFamily family, double[] buckets) {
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

    private void read(MetricFamily family, GaugeReadings readings) {
        families.get(family).forEach((series, metric) -> {
            if (!isOfRemovedChain(family, series.values())) {
                number(metric).ifPresent(value -> readings.add(value, series.labelValues()));
            }
        });
        changing.getOrDefault(family, _ -> {}).accept((value, labels) -> {
            if (!isOfRemovedChain(family, Arrays.asList(labels))) {
                readings.add(value, labels);
            }
        });
    }

    /** Drops the counters and summaries of these chains. Gauges are only hidden, since their owners add them once. */
    void removeChains(Set<String> chains) {
        removedChains = chains;
        families.forEach((family, metrics) -> metrics.entrySet()
                .removeIf(one -> !(one.getValue() instanceof Gauge)
                        && isOfRemovedChain(family, one.getKey().values())));
    }

    private boolean isOfRemovedChain(MetricFamily family, List<String> values) {
        int chain = family.labels().indexOf("chain");
        return chain >= 0 && removedChains.contains(values.get(chain));
    }

    private void readTimes(MetricFamily family, SummaryWithCallback.Callback callback) {
        families.get(family).forEach((series, metric) -> {
            Times times = (Times) metric;
            Snapshot latest = times.latest.getSnapshot();
            Quantiles.Builder quantiles = Quantiles.builder();
            for (double quantile : QUANTILES) {
                quantiles.quantile(quantile, latest.getValue(quantile) / NANOS_PER_SECOND);
            }
            double sum = times.sumNanos.sum() / NANOS_PER_SECOND;
            callback.call(times.latest.getCount(), sum, quantiles.build(), series.labelValues());
        });
    }

    /** The counter of a series. It is shown from the first call on, at first as 0. */
    public Counter counter(Series series) {
        return (Counter) families.get(series.family()).computeIfAbsent(series, _ -> new Counter());
    }

    /** The series of a family that have been added one by one. */
    List<Series> series(MetricFamily family) {
        return List.copyOf(families.get(family).keySet());
    }

    /** Adds a time to a summary. */
    void time(Series series, Duration took) {
        Times times = (Times) families.get(series.family()).computeIfAbsent(series, _ -> new Times());
        times.latest.update(took.toNanos());
        times.sumNanos.add(took.toNanos());
    }

    /** Adds a gauge, whose value is read whenever the metrics are requested. */
    public void gauge(Series series, Gauge<? extends Number> value) {
        families.get(series.family()).putIfAbsent(series, value);
    }

    /**
     * Adds a family of gauges whose series come and go, such as one for each member. They are read whenever the metrics
     * are requested.
     */
    public void gauges(MetricFamily family, Consumer<GaugeReadings> source) {
        changing.put(family, source);
    }

    /** Returns a supplier that asks its source once in each scrape, however many gauges use it. Only gauges may call it. */
    <T> Supplier<T> oncePerScrape(Supplier<T> source) {
        AtomicReference<T> value = new AtomicReference<>();
        ofOneScrape.add(value);
        return () -> value.updateAndGet(known -> known == null ? source.get() : known);
    }

    /** A constant as the value of a label. */
    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** The present values in the text format of Prometheus. */
    public synchronized String text() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, exposed.scrape(), EscapingScheme.DEFAULT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            ofOneScrape.forEach(value -> value.set(null));
        }
        // The client writes 1 as 1.0, which scripts that look for "raftkms_leader 1" would not find.
        return text.toString(StandardCharsets.UTF_8).replace(".0\n", "\n");
    }

    /** Empty for a gauge that has no value now, which is left out. */
    private static Optional<Double> number(Metric metric) {
        return metric instanceof Counter counter
                ? Optional.of((double) counter.getCount())
                : Optional.ofNullable((Number) ((Gauge<?>) metric).getValue()).map(Number::doubleValue);
    }
}
