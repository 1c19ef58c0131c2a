package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ReadBudgetTest {
    @Test
    void yieldsForOneRoundAfterVotesHaveWaited() {
        AtomicBoolean waited = new AtomicBoolean();
        ReadBudget budget = new ReadBudget(() -> waited.getAndSet(false));
        budget.beginRound(40);
        assertThat(budget.isYielding()).isFalse();

        waited.set(true);
        budget.beginRound(40);
        assertThat(budget.isYielding()).isTrue();
        assertThat(budget.isOverloaded()).isFalse();

        budget.beginRound(40);
        assertThat(budget.isYielding()).isFalse();
    }
}
