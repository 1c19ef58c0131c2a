package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AnswerMemoryTest {
    private final AnswerMemory memory = new AnswerMemory();

    @Test
    void otherSourcesCanTakeTheReserveButNotASourcesOwnRoom() {
        List<AnswerLease> sick =
                IntStream.range(0, 8).mapToObj(i -> memory.lease("sick-" + i)).toList();
        sick.forEach(lease -> assertThat(lease.resize(AnswerMemory.OWN + AnswerMemory.RESERVE / 8))
                .isTrue());
        AnswerLease healthy = memory.lease("healthy");

        assertThat(healthy.resize(AnswerMemory.OWN)).isTrue();
        assertThat(healthy.resize(AnswerMemory.OWN + 1)).isFalse();
        sick.get(0).close();
        assertThat(healthy.resize(AnswerFilter.MAX_KEPT)).isTrue();
    }

    @Test
    void answersOfOneSourceShareALimit() {
        AnswerLease first = memory.lease("a");
        assertThat(first.resize(AnswerMemory.MOST_OF_ONE)).isTrue();
        assertThat(memory.lease("a").resize(1)).isFalse();

        first.close();

        assertThat(first.resize(1)).as("after its call has ended").isFalse();
        assertThat(memory.lease("a").resize(AnswerMemory.MOST_OF_ONE)).isTrue();
    }
}
