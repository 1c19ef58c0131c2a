package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExpiredCertificatesTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String PAST = NOW.minusSeconds(1).toString();
    private static final String SOON = NOW.plusSeconds(1).toString();

    @Test
    void expiredCertificateOfAMemberTheAuthorityOrARelayIsAFault() {
        assertThat(cause(PAST, SOON, SOON, 0))
                .get()
                .asString()
                .startsWith("RK-1704")
                .endsWith(": member a");
        assertThat(cause(SOON, PAST, SOON, 0)).get().asString().endsWith(": the CA");
        assertThat(cause(SOON, SOON, PAST, 0)).get().asString().endsWith(": relay val-1");
    }

    @Test
    void validOrUnknownDatesAndARelayThatIsGoneAreNoFault() {
        assertThat(cause(SOON, SOON, SOON, 0)).isEmpty();
        assertThat(cause(null, "later", null, 0)).isEmpty();
        assertThat(cause(SOON, SOON, PAST, 60_000)).isEmpty();
    }

    private static Optional<String> cause(String member, String authority, String relay, long heardMs) {
        MemberFacts facts = new MemberFactsBuilder("1")
                .certificate(new MemberFacts.Certificate("1", member, authority, null, null))
                .relays(List.of(new RelayReportBuilder("val-1", "10.0.0.5", "1")
                        .heardMs(heardMs)
                        .certificateUntil(relay)
                        .build()))
                .build();
        return ExpiredCertificates.among(
                        List.of(
                                new ClusterReport.Member("a", "1", "a:1", "leader", true, null, null, facts, false),
                                new ClusterReport.Member("b", "2", "b:1", "unknown", false, null, null, null, false)),
                        NOW)
                .map(Problem::cause);
    }
}
