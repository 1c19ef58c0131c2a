package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DecisionLogTest {
    private static final LinkId LINK = new LinkId("chain", "validator");
    private static final Duration TOOK = Duration.ofMillis(3);

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final AtomicLong now = new AtomicLong();
    private final DecisionLog log = new DecisionLog(logger(), now::get);

    private Logger logger() {
        Logger logger = new LoggerContext().getLogger("decisions");
        logger.setLevel(Level.INFO);
        lines.start();
        logger.addAppender(lines);
        return logger;
    }

    @Test
    void writesOneLineADecision() {
        log.answered(LINK, Requests.request(Requests.prevote(12)), RequestOutcome.SIGNED, Optional.empty(), TOOK);
        log.answered(
                LINK,
                Requests.request(Requests.proposal(12)),
                RequestOutcome.REFUSED,
                Optional.of(ReasonCode.CONFLICT.because()),
                TOOK);
        log.answered(
                LINK,
                Requests.request(Requests.prevote(12)),
                RequestOutcome.SILENT,
                Optional.of(ReasonCode.NOT_COMMITTED.because("no quorum")),
                TOOK);
        assertThat(texts())
                .containsExactly(
                        "[chain@validator] signed prevote:ABABABABAB at h/r/s 12/0/2 (3 ms)",
                        "[chain@validator] refused proposal:ABABABABAB at h/r/s 12/0/1 (3 ms): "
                                + ReasonCode.CONFLICT.because().sentence() + " [conflict]",
                        "[chain@validator] left unanswered prevote:ABABABABAB at h/r/s 12/0/2 (3 ms): no quorum"
                                + " [not_committed]");
    }

    @Test
    void floodOfOneChainCostsOnlyItsOwnLines() {
        PrivvalRequest vote = Requests.request(Requests.prevote(12));
        for (int line = 0; line < DecisionLog.BURST_LINES + 77; line++) {
            log.answered(LINK, vote, RequestOutcome.SIGNED, Optional.empty(), TOOK);
        }
        log.answered(new LinkId("other", "validator"), vote, RequestOutcome.SIGNED, Optional.empty(), TOOK);
        now.addAndGet(Duration.ofSeconds(1).toNanos());
        log.answered(LINK, vote, RequestOutcome.SIGNED, Optional.empty(), TOOK);

        assertThat(texts()).hasSize(DecisionLog.BURST_LINES + 2);
        assertThat(texts().get(DecisionLog.BURST_LINES)).startsWith("[other@");
        assertThat(texts().get(DecisionLog.BURST_LINES + 1)).contains(" 77 ");
    }

    @Test
    void saysNothingOfPingsAndKeys() {
        log.answered(LINK, new PrivvalRequest.Ping(), RequestOutcome.PONG, Optional.empty(), TOOK);
        log.answered(LINK, new PrivvalRequest.PubKey("chain"), RequestOutcome.PUBLIC_KEY, Optional.empty(), TOOK);
        assertThat(texts()).isEmpty();
    }

    private List<String> texts() {
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
