package io.raftkms.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.judge.Judgement.Spread;
import io.raftkms.chaos.run.Liveness.Event;
import io.raftkms.chaos.run.Liveness.Measured;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LivenessTest {
    private static Measured measured(LoopKind loop, long lost, long... millis) {
        List<Duration> gaps = LongStream.of(millis).mapToObj(Duration::ofMillis).toList();
        return new Measured(Event.LEADER_KILLED, loop, new Spread(gaps), lost, List.of());
    }

    @Test
    void showsBothLoopsInARowAndSaysWhatTookLongerThanAimedAt() {
        List<Measured> measured =
                List.of(measured(LoopKind.NEW, 0, 580, 400, 1490), measured(LoopKind.OLD, 0, 580, 400, 1501));

        assertThat(Liveness.table(measured, "here"))
                .startsWith("here")
                .endsWith("| leader crash (kill -9), another member holds the link | 0.60 / 1.50 s"
                        + " | 0.58 / 1.49 s | 3 | 0 | 0.58 / 1.50 s (above goal) | 3 | 0 |\n");
    }

    @Test
    void aLostVoteIsNeverAsAimed() {
        assertThat(measured(LoopKind.NEW, 1, 100).asAimed()).isFalse();
    }

    @Test
    void leavesOpenWhatWasNotMeasured() {
        assertThat(Liveness.table(List.of(measured(LoopKind.NEW, 0, 100)), "here"))
                .endsWith(" | 0.10 / 0.10 s | 1 | 0 | | | |\n");
    }
}
