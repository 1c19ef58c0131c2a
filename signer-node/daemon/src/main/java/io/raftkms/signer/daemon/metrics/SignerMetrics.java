package io.raftkms.signer.daemon.metrics;

import static io.raftkms.signer.daemon.metrics.MetricRegistry.word;

import com.codahale.metrics.Gauge;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.PhaseTotals;
import io.raftkms.signer.daemon.metrics.MetricFamily.Series;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.leader.GuessResult;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The metrics of a member: those of its links, and those that a relay does not have. */
public final class SignerMetrics implements LinkEvents {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    /** Buckets in seconds for the phases of a signature. */
    private static final double[] PARTS = {
        0.00002, 0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 5
    };

    /** One refusal with these codes raises an alert, so their counters exist as soon as their chain does. */
    private static final List<ReasonCode> RARE_CODES = List.of(ReasonCode.CONFLICT, ReasonCode.WRONG_CHAIN);

    private final MetricRegistry registry = new MetricRegistry();
    private final LinkMetrics links = LinkMetrics.ofMember(registry);
    private final Map<SigningPhase, DistributionDataPoint> phases = new EnumMap<>(SigningPhase.class);
    private volatile Supplier<List<String>> chains = List::of;
    private volatile Set<String> removed = Set.of();

    public SignerMetrics() {
        Histogram parts = registry.histogram(MetricFamily.PHASE_SECONDS, PARTS);
        for (SigningPhase phase : SigningPhase.values()) {
            phases.put(phase, parts.labelValues(phase.text()));
        }
        // These exist from the start, since Prometheus sees no increase in the first value of a new series.
        for (RefusalReason reason : RefusalReason.values()) {
            registry.counter(MetricFamily.REFUSALS.series(word(reason)));
        }
        registry.counter(MetricFamily.WRONG_CHAIN.series());
    }

    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        links.answered(link, request, outcome, why, took);
        if (link.isForAnotherChain(request)) {
            registry.counter(MetricFamily.WRONG_CHAIN.series()).inc();
        }
        if (outcome == RequestOutcome.SIGNED) {
            registry.time(MetricFamily.SIGN_SECONDS.series(link.chainId(), LinkMetrics.kind(request)), took);
        }
    }

    @Override
    public void took(SigningPhase phase, long nanos) {
        phases.get(phase).observe(nanos / MetricRegistry.NANOS_PER_SECOND);
    }

    public void refused(RefusalReason reason) {
        registry.counter(MetricFamily.REFUSALS.series(word(reason))).inc();
    }

    /** A node contradicted itself, or an undeclared node caused a conflict. */
    public void contradicted(String chainId) {
        registry.counter(MetricFamily.CONTRADICTIONS.series(chainId)).inc();
    }

    public void missed(String chainId, MissCause cause, long blocks) {
        registry.counter(MetricFamily.MISSED_BLOCKS.series(chainId, cause.word()))
                .inc(blocks);
    }

    /** What became of a guessed vote. */
    public void guessed(String chainId, GuessResult result) {
        registry.counter(MetricFamily.GUESSES.series(chainId, word(result))).inc();
    }

    /** What became of the guesses that this member has made since its start, by chain. */
    public Map<String, Map<GuessResult, Long>> guesses() {
        List<String> guessed = registry.series(MetricFamily.GUESSES).stream()
                .map(series -> series.values().getFirst())
                .toList();
        return guessed.stream()
                .collect(Collectors.toMap(
                        Function.identity(),
                        chain -> Arrays.stream(GuessResult.values())
                                .collect(Collectors.toMap(
                                        Function.identity(),
                                        result -> registry.counter(MetricFamily.GUESSES.series(chain, word(result)))
                                                .getCount())),
                        (one, _) -> one,
                        TreeMap::new));
    }

    /** How long each phase of signatures has taken since the start of the member. */
    public PhaseTotals phases() {
        return new PhaseTotals(Arrays.stream(SigningPhase.values())
                .filter(phase -> phases.get(phase).getCount() > 0)
                .map(phase -> new PhaseTotals.Total(
                        phase.text(),
                        phases.get(phase).getCount(),
                        phases.get(phase).getSum()))
                .toList());
    }

    /** Adds a gauge, whose value is read whenever the metrics are requested. */
    public void gauge(Series series, Gauge<? extends Number> value) {
        registry.gauge(series, value);
    }

    /**
     * Adds a family of gauges whose series come and go, such as one for each member. They are read whenever the metrics
     * are requested.
     */
    public void gauges(MetricFamily family, Consumer<GaugeReadings> source) {
        registry.gauges(family, source);
    }

    /** See {@link MetricRegistry#oncePerScrape}. */
    public <T> Supplier<T> oncePerScrape(Supplier<T> source) {
        return registry.oncePerScrape(source);
    }

    /** Records the pauses of this JVM until the result is closed. */
    public CollectorPauses collectorPauses() {
        return new CollectorPauses(registry);
    }

    /** Adds the gauges about these links. */
    public void links(Supplier<List<LinkStatus>> status) {
        links.watch(status);
    }

    /** Names the chains of the configuration, which a reload changes. */
    public void chains(Supplier<List<String>> configured) {
        chains = configured;
    }

    /** Names all chains that the cluster has removed. Their series disappear. */
    public void removedChains(Set<String> all) {
        removed = all;
        links.removeChains(all);
    }

    public String text() {
        // A relay may still have asked for such a chain.
        links.removeChains(removed);
        for (String chain : chains.get()) {
            RARE_CODES.forEach(code -> registry.counter(MetricFamily.UNSIGNED.series(chain, code.word())));
            registry.counter(MetricFamily.CONTRADICTIONS.series(chain));
            registry.counter(MetricFamily.LOST_PROPOSALS.series(chain));
        }
        return registry.text();
    }
}
