package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkMetricsTest {
    @ParameterizedTest
    @CsvSource({"CONFLICT, 0", "HEIGHT_REGRESSION, 0", "STEP_REGRESSION, 1", "UNCONFIRMED, 1"})
    void refusedProposalIsLostUnlessItsPositionWasSignedOrIsPast(ReasonCode code, int lost) {
        MetricRegistry registry = new MetricRegistry();

        LinkMetrics.ofRelay(registry)
                .answered(
                        new LinkId("one", "n"),
                        Requests.request(Requests.proposal(5)),
                        RequestOutcome.REFUSED,
                        Optional.of(code.because()),
                        Duration.ZERO);

        assertThat(registry.text().lines())
                .contains(
                        "raftkms_relay_lost_proposals_total{chain=\"one\"} " + lost,
                        "raftkms_relay_contradictions_total{chain=\"one\"} 0",
                        "raftkms_relay_requests_total{chain=\"one\",kind=\"proposal\",outcome=\"refused\",validator=\"n\"} 1");
    }
}
