package io.raftkms.signer.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.signing.link.RequestOutcome;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AnswerHistoryTest {
    private static final Duration FAST = Duration.ofMillis(3);

    private final AtomicLong now = new AtomicLong(-5);
    private final AnswerHistory history = new AnswerHistory(now::get);

    @Test
    void countsEveryRequestOnce() {
        history.add("chain-1", RequestOutcome.SIGNED, FAST);
        history.add("chain-1", RequestOutcome.SIGNED, AnswerHistory.LATE);
        history.add("chain-1", RequestOutcome.SIGNED, AnswerHistory.LATE.plusMillis(1));
        history.add("chain-1", RequestOutcome.SILENT, FAST);
        history.add("chain-1", RequestOutcome.DROPPED, FAST);
        history.add("chain-2", RequestOutcome.REFUSED, FAST);

        assertThat(history.chains())
                .isEqualTo(Map.of(
                        "chain-1", new AnswerHistory.Counts(2, 1, 2, 0),
                        "chain-2", new AnswerHistory.Counts(0, 0, 0, 1)));
    }

    @Test
    void keepsTheSlowestAnswerOfEachPeriod() {
        history.add("chain-1", RequestOutcome.SIGNED, FAST.multipliedBy(2));
        history.add("chain-1", RequestOutcome.SIGNED, FAST);
        history.add("chain-1", RequestOutcome.REFUSED, FAST.multipliedBy(9));
        now.addAndGet(AnswerHistory.PERIOD.toNanos());
        history.add("chain-1", RequestOutcome.SILENT, FAST);

        assertThat(history.latest()).hasSize(AnswerHistory.PERIODS);
        assertThat(history.latest().get(0)).isEqualTo(new AnswerHistory.Period(1, 1, FAST));
        assertThat(history.latest().get(1)).isEqualTo(new AnswerHistory.Period(0, 2, FAST.multipliedBy(2)));
        assertThat(history.latest().get(2).requests()).isZero();
    }

    @Test
    void forgetsPeriodsButNoCounts() {
        history.add("chain-1", RequestOutcome.SIGNED, FAST);
        now.addAndGet(AnswerHistory.PERIOD.multipliedBy(AnswerHistory.PERIODS).toNanos());

        assertThat(history.latest()).allMatch(period -> period.requests() == 0);
        assertThat(history.chains().get("chain-1").signed()).isEqualTo(1);
    }
}
