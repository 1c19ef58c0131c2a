package io.raftkms.signer.cli.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.service.api.LedgerReport;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A repeated {@code chain take-over --chain-waits}, whose check of the chain is refused. */
class RepeatedTakeOverTest {
    private static final HeightRoundStep FILE = new HeightRoundStep(13, 0, Step.PRECOMMIT);
    private static final HeightRoundStep SIGNED = new HeightRoundStep(14, 0, Step.PRECOMMIT);

    @Test
    void chainThatWentOnWithTheKeysVotesIsNoFailure() {
        assertThat(repeat(MessageCode.CHAIN_NOT_WAITING, SIGNED).position()).isEqualTo(SIGNED);
    }

    @Test
    void refusalStaysIfTheKeyHasNotSigned() {
        assertThatThrownBy(() -> repeat(MessageCode.CHAIN_NOT_WAITING, FILE)).isInstanceOf(CommandException.class);
        assertThatThrownBy(() -> repeat(MessageCode.CHAIN_NOT_WAITING, HeightRoundStep.endOf(14)))
                .isInstanceOf(CommandException.class);
    }

    @Test
    void otherRefusalsStay() {
        assertThatThrownBy(() -> repeat(MessageCode.HALT_NOT_CONFIRMED, SIGNED)).isInstanceOf(CommandException.class);
    }

    private static LedgerReport.Mark repeat(MessageCode refusal, HeightRoundStep mark) {
        return ChainTakeOverCommand.unlessSignedAbove(
                FILE,
                () -> {
                    throw new CommandException(refusal, "refused");
                },
                () -> Optional.of(LedgerReport.Mark.of(mark)));
    }
}
