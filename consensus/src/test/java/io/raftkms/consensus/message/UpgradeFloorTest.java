package io.raftkms.consensus.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class UpgradeFloorTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.3.1", "0.3.1-SNAPSHOT", "0.3.1-rc1", "0.3.10", "0.4.0", "0.10.0", "1.0.0"})
    void admitsTheFloorAndWhatIsNewer(String version) {
        assertThat(UpgradeFloor.check("member b", version)).isEmpty();
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"0.3.0", "0.3.0-SNAPSHOT", "0.3", "0.2.9", "0.1.0", "development", "0.3.1 or so"})
    void refusesWhatIsOlderOrUnknown(String version) {
        assertThat(UpgradeFloor.check("member b", version)).contains(UpgradeFloor.refusal("member b"));
    }
}
