package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitForMarkTest {
    @ParameterizedTest
    @CsvSource({
        "101, 700, 1 block (about 1 s at the usual pace)",
        "160, 700, 60 blocks (about 42 s at the usual pace)",
        "160, 6000, 60 blocks (about 6 min at the usual pace)",
        "10100, 6000, 10000 blocks (about 17 h at the usual pace)",
        "1000100, 6000, 1000000 blocks (about 69 d at the usual pace)"
    })
    void countsTheBlocksAndEstimatesTheirTime(long mark, long blockMillis, String expected) {
        WaitForMark wait = new WaitForMark(100, mark, Optional.of(Duration.ofMillis(blockMillis)));

        assertThat(wait.advice()).contains(expected);
        assertThat(wait.sentences()).contains(expected);
    }

    @Test
    void givesNoTimeWithoutAMeasuredInterval() {
        assertThat(new WaitForMark(100, 160, Optional.empty()).time()).isEmpty();
        assertThat(new WaitForMark(100, 160, Optional.of(Duration.ZERO)).time()).isEmpty();
    }

    @Test
    void survivesTheHighestMark() {
        WaitForMark wait = new WaitForMark(1, Long.MAX_VALUE, Optional.of(Duration.ofSeconds(6)));

        assertThat(wait.time()).hasValueSatisfying(time -> assertThat(time).isPositive());
    }
}
