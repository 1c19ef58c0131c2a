package io.raftkms.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RepeatedFailuresTest {
    private final RepeatedFailures failures = new RepeatedFailures();

    @Test
    void reasonsThatAlternateAreNewOnce() {
        assertThat(Stream.of("refused", "timeout", "refused", "timeout").filter(why -> failures.isNew("a", why)))
                .containsExactly("refused", "timeout");
    }

    @Test
    void successEndsOnlyTheFailuresOfItsSubject() {
        failures.isNew("a", "refused");
        failures.isNew("b", "refused");

        assertThat(failures.end("a")).isTrue();
        assertThat(failures.end("a")).isFalse();
        assertThat(failures.isFailing("a")).isFalse();
        assertThat(failures.isNew("a", "refused")).isTrue();
        assertThat(failures.isNew("b", "refused")).isFalse();
    }

    @Test
    void reasonThatChangesWithEveryAttemptIsLimited() {
        assertThat(IntStream.range(0, 100).filter(attempt -> failures.isNew("a", "attempt " + attempt)))
                .hasSize(RepeatedFailures.MAX_REASONS);
    }
}
