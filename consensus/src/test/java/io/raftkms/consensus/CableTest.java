package io.raftkms.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CableTest {
    private final Silence silence = new Silence();
    private final List<String> steps = new ArrayList<>();
    private final Cable cable = new Cable(silence, () -> steps.add("closed"));

    @Test
    void aConnectionThatLostBytesCarriesNoneAgainAndIsClosedOnceAfterTheSilence() {
        assertThat(cable.loses()).isFalse();

        silence.begin(Silence.LONGEST);
        assertThat(cable.loses()).isTrue();
        assertThat(cable.loses()).isTrue();
        assertThat(steps).isEmpty();

        silence.endForGood();
        assertThat(cable.loses()).isTrue();
        assertThat(steps).containsExactly("closed");
    }

    @Test
    void aConnectionThatWasIdleDuringTheSilenceStaysIntact() {
        silence.begin(Silence.LONGEST);
        silence.endForGood();

        assertThat(cable.loses()).isFalse();
        assertThat(steps).isEmpty();
    }

    @Test
    void connectingWaitsOnlyDuringASilence() {
        cable.whenPlugged(() -> steps.add("before"));
        silence.begin(Silence.LONGEST);
        cable.whenPlugged(() -> steps.add("during"));
        assertThat(steps).containsExactly("before");

        silence.endForGood();
        assertThat(steps).containsExactly("before", "during");
    }
}
