package io.raftkms.signer.cli.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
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
    @ValueSource(strings = {"99", "90"})
    void keepsTheHeightOfRpcIfTheExplorerIsSlightlyBehind(String typed) {
        assertThat(ChainTakeOverCommand.typedHeight(typed, 100, 120)).isEqualTo(100);
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"89", "10", "1000", "131", "yes", "99999999999999999999"})
    void refusesAnyOtherAnswer(String typed) {
        assertRefused(typed, 100, 120);
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"yes", "-1"})
    void refusesAnAnswerThatIsNoHeightOnAYoungChain(String typed) {
        assertRefused(typed, 5, 5);
    }

    private static void assertRefused(String typed, long before, long after) {
        assertThatThrownBy(() -> ChainTakeOverCommand.typedHeight(typed, before, after))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().get(0).code()).isEqualTo(MessageCode.NOT_CONFIRMED))
                .hasMessageContaining("height " + before);
    }
}
