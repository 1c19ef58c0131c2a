package io.raftkms.signer.cli.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

/** RPC shows height 100 before the question of a take-over, and 120 after it. */
class TypedHeightTest {
    @ParameterizedTest
    @ValueSource(longs = {100, 119, 130})
    void acceptsAHeightThatTheChainHasReachedInTheMeantime(long height) {
        assertThat(ChainTakeOverCommand.typedHeight(height + " ", 100, 120)).isEqualTo(height);
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"99", "131", "yes", "99999999999999999999"})
    void refusesAnyOtherAnswer(String typed) {
        assertThatThrownBy(() -> ChainTakeOverCommand.typedHeight(typed, 100, 120))
                .hasMessageContaining("was not the height 100");
    }
}
