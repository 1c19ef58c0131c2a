package io.raftkms.signer.relay;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.common.message.Reason;
import io.raftkms.signer.member.metrics.MetricFamily.Type;
import io.raftkms.signer.member.metrics.SignerMetrics;
import io.raftkms.signer.member.metrics.SignerMetrics.Readings;
import io.raftkms.signer.member.signing.LinkEvents;
import io.raftkms.signer.member.signing.LinkEvents.Outcome;
import io.raftkms.signer.member.signing.LinkSettings.LinkId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/**
 * The metrics of a relay. Members count the same requests, so these have names of their own: a sum over all processes
 * counts nothing twice.
 */
public final class RelayMetrics implements LinkEvents {
    /** Every family of metrics that a relay shows; docs/metrics.md lists them. Names, types and labels are final. */
    public enum Family {
        REQUESTS(
                Type.COUNTER,
                "raftkms_relay_requests_total",
                "Requests of validator nodes, by how they ended",
                "chain",
                "validator",
                "kind",
                "outcome"),
        UNSIGNED(
                Type.COUNTER,
                "raftkms_relay_unsigned_total",
                "Requests that were refused or got no answer, by the code of the reason",
                "chain",
                "code"),
        SIGNATURE_SECONDS(
                Type.HISTOGRAM,
                "raftkms_relay_signature_seconds",
                "Time from a whole request to its signature, as the node feels it",
                "chain",
                "kind"),
        SECOND_ASKS(
                Type.COUNTER, "raftkms_relay_second_asks_total", "Requests for which more than one member was asked"),
        READY(Type.GAUGE, "raftkms_relay_ready", "1 if `/readyz` answers 200"),
        CLUSTER_READY(Type.GAUGE, "raftkms_relay_cluster_ready", "1 if a member that has a leader answers the relay"),
        CHAIN_NOT_READY(
                Type.GAUGE,
                "raftkms_relay_chain_not_ready",
                "1 for each chain whose votes would not be signed, with the code of the reason",
                "chain",
                "code"),
        MEMBERS(Type.GAUGE, "raftkms_relay_members_answering", "Members that answer the relay"),
        LINKS(Type.GAUGE, "raftkms_relay_links", "Links to validator nodes"),
        LINKS_ADMITTED(Type.GAUGE, "raftkms_relay_links_admitted", "Links on which a validator node asks the relay"),
        LINKS_BY_STATE(
                Type.GAUGE, "raftkms_relay_links_by_state", "Links to validator nodes in each state", "chain", "state"),
        LINK_ERRORS(
                Type.GAUGE,
                "raftkms_relay_link_errors",
                "Links without a connection, by the code of their last error",
                "chain",
                "code"),
        CERTIFICATE_LEFT(
                Type.GAUGE,
                "raftkms_relay_certificate_seconds_left",
                "Time until the relay's certificate expires; negative afterwards");

        private final Type type;
        private final String metricName;
        private final String help;
        private final List<String> labels;

        Family(Type type, String metricName, String help, String... labels) {
            this.type = type;
            this.metricName = metricName;
            this.help = help;
            this.labels = List.of(labels);
        }

        public Type type() {
            return type;
        }

        public String metricName() {
            return metricName;
        }

        public String help() {
            return help;
        }

        public List<String> labels() {
            return labels;
        }
    }

    private final PrometheusRegistry exposed = new PrometheusRegistry();
    private final Counter requests = counter(Family.REQUESTS);
    private final Counter unsigned = counter(Family.UNSIGNED);
    private final Counter secondAsks = counter(Family.SECOND_ASKS);
    private final Histogram signatures = Histogram.builder()
            .name(Family.SIGNATURE_SECONDS.metricName)
            .help(Family.SIGNATURE_SECONDS.help)
            .labelNames(Family.SIGNATURE_SECONDS.labels.toArray(String[]::new))
            .classicOnly()
            .classicUpperBounds(SignerMetrics.signatureBuckets())
            .register(exposed);

    RelayMetrics() {}

    private Counter counter(Family family) {
        return Counter.builder()
                .name(family.metricName)
                .help(family.help)
                .labelNames(family.labels.toArray(String[]::new))
                .register(exposed);
    }

    /** Adds a gauge, whose value is read whenever the metrics are requested. */
    void gauge(Family family, DoubleSupplier value) {
        gauges(family, readings -> readings.add(value.getAsDouble()));
    }

    /** As {@link #gauge}, for a family whose series come and go. */
    void gauges(Family family, Consumer<Readings> source) {
        GaugeWithCallback.builder()
                .name(family.metricName)
                .help(family.help)
                .labelNames(family.labels.toArray(String[]::new))
                .callback(callback -> source.accept(callback::call))
                .register(exposed);
    }

    @Override
    public void answered(LinkId link, PrivvalRequest request, Outcome outcome, Optional<Reason> why, Duration took) {
        String kind = SignerMetrics.kind(request);
        requests.labelValues(link.chainId(), link.validator(), kind, SignerMetrics.word(outcome))
                .inc();
        for (String rare : SignerMetrics.RARE_KINDS) {
            requests.initLabelValues(link.chainId(), link.validator(), rare, SignerMetrics.word(Outcome.REFUSED));
        }
        why.ifPresent(reason ->
                unsigned.labelValues(link.chainId(), reason.code().word()).inc());
        if (outcome == Outcome.SIGNED) {
            signatures.labelValues(link.chainId(), kind).observe(took.toNanos() / 1e9);
        }
    }

    void askedAnother() {
        secondAsks.inc();
    }

    String text() {
        return SignerMetrics.text(exposed);
    }
}
