package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ChainRotationTest {
    @Test
    void rotationIsNotCanceledDuringAnUpgrade() {
        assertThatCode(() -> ChainRotation.requireOneRelease(List.of("0.5.0", "0.5.0")))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> ChainRotation.requireOneRelease(List.of("0.5.0", "0.4.0")))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().getFirst().code())
                                .isEqualTo(MessageCode.ROTATION_REFUSED));
    }
}
