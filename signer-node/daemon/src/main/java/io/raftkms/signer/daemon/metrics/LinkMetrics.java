package io.raftkms.signer.daemon.metrics;

import com.codahale.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The metrics about links and their requests. Members and relays have the same ones, under different names. */
public final class LinkMetrics implements LinkEvents {
    /** Buckets in seconds, from a signature without replication up to the time when a node gives up. */
    private static final double[] WHOLE = {
        0.0002, 0.0005, 0.001, 0.002, 0.003, 0.005, 0.0075, 0.01, 0.02, 0.03, 0.05, 0.1, 0.2, 0.5, 1, 2, 5
    };

    /**
     * One refusal of these raises an alert. Prometheus sees no increase in the first value of a new series, so their
     * counters exist as soon as their link has had a request.
     */
    private static final List<String> RARE_KINDS = List.of("proposal", "raw");

    private static final List<String> KINDS = List.of("prevote", "precommit", "proposal", "public_key", "ping", "raw");

    /** A proposal was already signed at that position, or the node lags and proposes for a past height. */
    private static final Set<ReasonCode> NOTHING_LOST = Set.of(ReasonCode.CONFLICT, ReasonCode.HEIGHT_REGRESSION);

    private record Families(
            MetricFamily requests,
            MetricFamily unsigned,
            MetricFamily lostProposals,
            MetricFamily contradictions,
            MetricFamily seconds,
            MetricFamily links,
            MetricFamily admitted,
            MetricFamily byState,
            MetricFamily errors) {}

    private final MetricRegistry registry;
    private final Families families;
    private final Histogram signatures;
    /** Chain and validator of each link that has had a request. */
    private final Set<List<String>> seen = ConcurrentHashMap.newKeySet();

    private LinkMetrics(MetricRegistry registry, Families families) {
        this.registry = registry;
        this.families = families;
        this.signatures = registry.histogram(families.seconds(), WHOLE);
    }

    static LinkMetrics ofMember(MetricRegistry registry) {
        return new LinkMetrics(
                registry,
                new Families(
                        MetricFamily.REQUESTS,
                        MetricFamily.UNSIGNED,
                        MetricFamily.LOST_PROPOSALS,
                        MetricFamily.CONTRADICTIONS,
                        MetricFamily.SIGNATURE_SECONDS,
                        MetricFamily.LINKS,
                        MetricFamily.LINKS_ADMITTED,
                        MetricFamily.LINKS_BY_STATE,
                        MetricFamily.LINK_ERRORS));
    }

    public static LinkMetrics ofRelay(MetricRegistry registry) {
        return new LinkMetrics(
                registry,
                new Families(
                        MetricFamily.RELAY_REQUESTS,
                        MetricFamily.RELAY_UNSIGNED,
                        MetricFamily.RELAY_LOST_PROPOSALS,
                        MetricFamily.RELAY_CONTRADICTIONS,
                        MetricFamily.RELAY_SIGNATURE_SECONDS,
                        MetricFamily.RELAY_LINKS,
                        MetricFamily.RELAY_LINKS_ADMITTED,
                        MetricFamily.RELAY_LINKS_BY_STATE,
                        MetricFamily.RELAY_LINK_ERRORS));
    }

    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        String chain = link.chainId();
        String kind = kind(request);
        requests(link, kind, outcome).inc();
        if (seen.add(List.of(chain, link.validator()))) {
            RARE_KINDS.forEach(rare -> requests(link, rare, RequestOutcome.REFUSED));
            registry.counter(families.lostProposals().series(chain));
            registry.counter(families.contradictions().series(chain));
        }
        if (request instanceof PrivvalRequest.SignProposal
                && outcome == RequestOutcome.REFUSED
                && why.map(Reason::code).filter(NOTHING_LOST::contains).isEmpty()) {
            registry.counter(families.lostProposals().series(chain)).inc();
        }
        why.ifPresent(reason -> registry.counter(
                        families.unsigned().series(chain, reason.code().word()))
                .inc());
        if (outcome == RequestOutcome.SIGNED) {
            signatures.labelValues(chain, kind).observe(took.toNanos() / MetricRegistry.NANOS_PER_SECOND);
        }
    }

    /** A node contradicted itself. */
    public void contradicted(String chainId) {
        registry.counter(families.contradictions().series(chainId)).inc();
    }

    /** Drops every series of these chains from the registry. */
    public void removeChains(Set<String> chains) {
        registry.removeChains(chains);
        seen.removeIf(link -> chains.contains(link.getFirst()));
        chains.forEach(chain -> KINDS.forEach(kind -> signatures.remove(chain, kind)));
    }

    private Counter requests(LinkId link, String kind, RequestOutcome outcome) {
        return registry.counter(
                families.requests().series(link.chainId(), link.validator(), kind, MetricRegistry.word(outcome)));
    }

    /** The value of the label {@code kind}. */
    static String kind(PrivvalRequest request) {
        return switch (request) {
            case PrivvalRequest.SignVote vote -> vote.vote().messageType() == 1 ? "prevote" : "precommit";
            case PrivvalRequest.SignProposal _ -> "proposal";
            case PrivvalRequest.PubKey _ -> "public_key";
            case PrivvalRequest.Ping _ -> "ping";
            case PrivvalRequest.RawBytes _, PrivvalRequest.SignRawBytes _ -> "raw";
        };
    }

    /** Adds the gauges about these links. */
    public void watch(Supplier<List<LinkStatus>> links) {
        registry.gauge(families.links().series(), () -> links.get().size());
        registry.gauge(
                families.admitted().series(),
                () -> links.get().stream()
                        .filter(link -> link.state() == LinkState.ADMITTED)
                        .count());
        registry.gauges(families.byState(), readings -> states(links.get(), readings));
        registry.gauges(families.errors(), readings -> errors(links.get(), readings));
    }

    /** The number of links for each chain and state, also if it is 0. */
    private static void states(List<LinkStatus> links, GaugeReadings readings) {
        links.stream()
                .collect(Collectors.groupingBy(
                        link -> link.id().chainId(), Collectors.mapping(LinkStatus::state, Collectors.toList())))
                .forEach((chain, now) -> {
                    for (LinkState state : LinkState.values()) {
                        readings.add(Collections.frequency(now, state), chain, state.text());
                    }
                });
    }

    /** The number of links for each chain and code of an error that some link has. */
    private static void errors(List<LinkStatus> links, GaugeReadings readings) {
        links.stream()
                .flatMap(link -> link
                        .error()
                        .map(error -> List.of(link.id().chainId(), error.code().word()))
                        .stream())
                .collect(Collectors.groupingBy(labels -> labels, Collectors.counting()))
                .forEach((labels, count) -> readings.add(count, labels.getFirst(), labels.get(1)));
    }
}
