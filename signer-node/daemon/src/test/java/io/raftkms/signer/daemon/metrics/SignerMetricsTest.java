package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.admin.api.PhaseTotals;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SignerMetricsTest {
    private static final LinkId LINK = new LinkId(Requests.CHAIN, "tcp://10.0.0.1:26658");
    private static final PrivvalRequest VOTE = Requests.request(Requests.prevote(5));

    private final SignerMetrics metrics = new SignerMetrics();

    /** Prometheus sees no increase in the first value of a series. */
    @Test
    void countersOfRareRefusalsExistBeforeTheFirstOne() {
        metrics.chains(() -> List.of("one"));
        metrics.answered(
                new LinkId("one", "n"),
                VOTE,
                RequestOutcome.REFUSED,
                Optional.of(ReasonCode.PAUSED.because("one")),
                Duration.ZERO);

        assertThat(lines())
                .contains(
                        "raftkms_unsigned_total{chain=\"one\",code=\"paused\"} 1",
                        "raftkms_unsigned_total{chain=\"one\",code=\"conflict\"} 0",
                        "raftkms_requests_total{chain=\"one\",kind=\"proposal\",outcome=\"refused\",validator=\"n\"} 0",
                        "raftkms_requests_total{chain=\"one\",kind=\"raw\",outcome=\"refused\",validator=\"n\"} 0");
    }

    @Test
    void countsAnswersByChainNodeKindAndOutcome() {
        metrics.answered(
                LINK, VOTE, RequestOutcome.REFUSED, Optional.of(ReasonCode.CONFLICT.because()), Duration.ofMillis(1));
        metrics.answered(
                LINK, VOTE, RequestOutcome.REFUSED, Optional.of(ReasonCode.CONFLICT.because()), Duration.ofMillis(1));
        metrics.answered(LINK, new PrivvalRequest.Ping(), RequestOutcome.PONG, Optional.empty(), Duration.ZERO);

        assertThat(lines())
                .containsSequence(
                        "# TYPE raftkms_requests_total counter",
                        "raftkms_requests_total{chain=\"test-chain\",kind=\"ping\",outcome=\"pong\","
                                + "validator=\"tcp://10.0.0.1:26658\"} 1",
                        "raftkms_requests_total{chain=\"test-chain\",kind=\"prevote\",outcome=\"refused\","
                                + "validator=\"tcp://10.0.0.1:26658\"} 2");
    }

    @Test
    void countsAndTimesSignaturesOverRawBytes() {
        metrics.answered(LINK, Requests.compactBlock(), RequestOutcome.SIGNED, Optional.empty(), Duration.ofMillis(2));
        metrics.answered(
                LINK,
                Requests.compactBlock(),
                RequestOutcome.REFUSED,
                Optional.of(ReasonCode.SEALED.because("chain-1")),
                Duration.ofMillis(1));

        assertThat(lines())
                .contains(
                        "raftkms_requests_total{chain=\"test-chain\",kind=\"raw\",outcome=\"signed\","
                                + "validator=\"tcp://10.0.0.1:26658\"} 1",
                        "raftkms_requests_total{chain=\"test-chain\",kind=\"raw\",outcome=\"refused\","
                                + "validator=\"tcp://10.0.0.1:26658\"} 1",
                        "raftkms_sign_seconds_count{chain=\"test-chain\",kind=\"raw\"} 1");
    }

    @Test
    void countsRequestsForAnotherChainFromZero() {
        metrics.answered(
                LINK, VOTE, RequestOutcome.REFUSED, Optional.of(ReasonCode.CONFLICT.because()), Duration.ofMillis(1));
        assertThat(lines()).contains("raftkms_wrong_chain_total 0");

        metrics.answered(
                LINK,
                new PrivvalRequest.PubKey("other"),
                RequestOutcome.REFUSED,
                Optional.of(ReasonCode.WRONG_CHAIN.because("chain", "other")),
                Duration.ZERO);
        assertThat(lines()).contains("raftkms_wrong_chain_total 1");
    }

    @Test
    void timesSignaturesInSeconds() {
        metrics.answered(LINK, VOTE, RequestOutcome.SIGNED, Optional.empty(), Duration.ofMillis(2));
        metrics.answered(LINK, VOTE, RequestOutcome.SIGNED, Optional.empty(), Duration.ofMillis(4));

        assertThat(lines())
                .contains(
                        "# TYPE raftkms_sign_seconds summary",
                        "raftkms_sign_seconds{chain=\"test-chain\",kind=\"prevote\",quantile=\"1.0\"} 0.004",
                        "raftkms_sign_seconds_sum{chain=\"test-chain\",kind=\"prevote\"} 0.006",
                        "raftkms_sign_seconds_count{chain=\"test-chain\",kind=\"prevote\"} 2");
    }

    @Test
    void readsGaugesWhenAskedAndShowsZero() {
        int[] value = {0};
        metrics.gauge(MetricFamily.LEADER.series(), () -> value[0]);
        assertThat(lines()).containsSequence("# TYPE raftkms_leader gauge", "raftkms_leader 0");

        value[0] = 1;
        assertThat(lines()).contains("raftkms_leader 1");
    }

    @Test
    void escapesWhatWouldEndALabelOrALine() {
        metrics.gauge(MetricFamily.KEY_HEIGHT.series("a\"b\\c\nd", "e"), () -> 1);

        assertThat(lines()).contains("raftkms_key_height{address=\"e\",chain=\"a\\\"b\\\\c\\nd\"} 1");
    }

    @Test
    void everyFamilyHasOneTypeLineBeforeItsSeries() {
        metrics.answered(LINK, VOTE, RequestOutcome.SIGNED, Optional.empty(), Duration.ofMillis(2));
        metrics.answered(
                LINK,
                Requests.request(Requests.proposal(5)),
                RequestOutcome.SIGNED,
                Optional.empty(),
                Duration.ofMillis(2));
        metrics.gauge(MetricFamily.TERM.series(), () -> 3);

        assertThat(lines().stream().filter(line -> line.startsWith("# TYPE")))
                .doesNotHaveDuplicates()
                .contains(
                        "# TYPE raftkms_requests_total counter",
                        "# TYPE raftkms_sign_seconds summary",
                        "# TYPE raftkms_signature_seconds histogram",
                        "# TYPE raftkms_term gauge");
    }

    /** Alerts in released configurations use these names. */
    @Test
    void aCountThatIsReadWhenAskedIsACounter() {
        metrics.gauge(MetricFamily.CONFLICTS.series(), () -> 2);

        assertThat(lines()).containsSequence("# TYPE raftkms_conflicts_total counter", "raftkms_conflicts_total 2");
    }

    @Test
    void putsLatenciesIntoBuckets() {
        metrics.answered(LINK, VOTE, RequestOutcome.SIGNED, Optional.empty(), Duration.ofMillis(4));
        metrics.took(SigningPhase.REPLICATE, 1_500_000);

        assertThat(lines())
                .contains(
                        "raftkms_signature_seconds_bucket{chain=\"test-chain\",kind=\"prevote\",le=\"0.003\"} 0",
                        "raftkms_signature_seconds_bucket{chain=\"test-chain\",kind=\"prevote\",le=\"0.005\"} 1",
                        "raftkms_phase_seconds_bucket{phase=\"replicate\",le=\"0.001\"} 0",
                        "raftkms_phase_seconds_bucket{phase=\"replicate\",le=\"0.002\"} 1");
        assertThat(metrics.phases().phases()).containsExactly(new PhaseTotals.Total("replicate", 1, 0.0015));
    }

    @Test
    void countsRefusalsByReasonFromZero() {
        metrics.refused(RefusalReason.HEIGHT_REGRESSION);

        assertThat(lines())
                .contains(
                        "raftkms_refusals_total{reason=\"height_regression\"} 1",
                        "raftkms_refusals_total{reason=\"conflict\"} 0");
    }

    @Test
    void seriesOfAFamilyComeAndGo() {
        Map<String, Double> lag = new TreeMap<>(Map.of("b", 3.0));
        metrics.gauges(MetricFamily.MEMBER_LAG, readings -> lag.forEach((name, value) -> readings.add(value, name)));
        assertThat(lines()).contains("raftkms_member_lag_entries{member=\"b\"} 3");

        lag.clear();
        assertThat(metrics.text()).doesNotContain(MetricFamily.MEMBER_LAG.metricName());
    }

    @Test
    void buildInfoKeepsItsName() {
        metrics.gauge(MetricFamily.BUILD_INFO.series("1.2.3", "jvm"), () -> 1);

        assertThat(lines())
                .containsSequence(
                        "# TYPE raftkms_build_info gauge", "raftkms_build_info{runtime=\"jvm\",version=\"1.2.3\"} 1");
    }

    @Test
    void everyFamilyHasAHelpText() {
        metrics.answered(LINK, VOTE, RequestOutcome.SIGNED, Optional.empty(), Duration.ofMillis(2));
        metrics.took(SigningPhase.SIGN, 1);
        metrics.gauge(MetricFamily.TERM.series(), () -> 3);
        metrics.gauges(MetricFamily.MEMBER_HEARD, readings -> readings.add(0.1, "b"));

        assertThat(families("# HELP ")).containsExactlyElementsOf(families("# TYPE "));
        assertThat(lines()).contains("# HELP raftkms_term Raft term");
    }

    /** A sum over all processes must count no request twice. */
    @Test
    void aRelayShowsTheSameAboutItsLinksUnderNamesOfItsOwn() {
        MetricRegistry relay = new MetricRegistry();
        LinkMetrics links = LinkMetrics.ofRelay(relay);
        links.watch(List::of);
        metrics.links(List::of);
        for (LinkEvents events : List.of(links, metrics)) {
            events.answered(LINK, VOTE, RequestOutcome.SIGNED, Optional.empty(), Duration.ofMillis(2));
            events.answered(
                    LINK, VOTE, RequestOutcome.REFUSED, Optional.of(ReasonCode.CONFLICT.because()), Duration.ZERO);
        }

        List<String> series =
                relay.text().lines().filter(line -> !line.startsWith("#")).toList();
        assertThat(series)
                .contains(
                        "raftkms_relay_unsigned_total{chain=\"test-chain\",code=\"conflict\"} 1",
                        "raftkms_relay_links 0")
                .allMatch(line -> line.startsWith("raftkms_relay_"));
        assertThat(lines())
                .containsAll(series.stream()
                        .map(line -> line.replace("_relay_", "_"))
                        .toList())
                .noneMatch(line -> line.contains("raftkms_relay_"));
    }

    private List<String> families(String comment) {
        return lines().stream()
                .filter(line -> line.startsWith(comment))
                .map(line -> line.split(" ")[2])
                .toList();
    }

    private List<String> lines() {
        return metrics.text().lines().toList();
    }
}
