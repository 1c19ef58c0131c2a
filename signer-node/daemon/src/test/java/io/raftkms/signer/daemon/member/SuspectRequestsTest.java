package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SuspectRequestsTest {
    private static final LinkId LINK = new LinkId(Requests.CHAIN, "tcp://10.0.0.1:26658");

    private final AtomicLong nanos = new AtomicLong();
    private final SuspectRequests requests = new SuspectRequests(nanos::get);

    @Test
    void secondSignatureAtOnePositionIsNamedForTenMinutes() {
        requests.contradicted(Requests.CHAIN);
        requests.contradicted(Requests.CHAIN);
        assertThat(requests.warnings()).singleElement().asString().startsWith("refused to sign twice at one position");

        nanos.addAndGet(SuspectRequests.SHOWN.toNanos());
        assertThat(requests.warnings()).isEmpty();
    }

    @Test
    void requestForAnotherChainIsNamedOncePerLink() {
        refuse(new PrivvalRequest.PubKey("other-1"), ReasonCode.WRONG_CHAIN, "not on \"other-1\"");
        refuse(new PrivvalRequest.PubKey("other-2"), ReasonCode.WRONG_CHAIN, "not on \"other-2\"");

        assertThat(requests.warnings())
                .singleElement()
                .asString()
                .contains("refused tcp://10.0.0.1:26658: not on \"other-2\"");
    }

    @Test
    void nodeThatAsksForOldVotesIsNoMistake() {
        refuse(Requests.request(Requests.prevote(5)), ReasonCode.HEIGHT_REGRESSION, "height regression");

        assertThat(requests.warnings()).isEmpty();
    }

    private void refuse(PrivvalRequest request, ReasonCode code, String detail) {
        requests.answered(
                LINK,
                request,
                RequestOutcome.REFUSED,
                Optional.of(new Reason(code, detail, Optional.empty())),
                Duration.ZERO);
    }
}
