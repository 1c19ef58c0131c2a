package io.raftkms.signer.cli.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.api.LedgerReport;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The enrolment of {@code chain take-over}, whose first attempt fails. */
class LostLeaderTest {
    private static final LedgerReport.Mark MARK = LedgerReport.Mark.of(HeightRoundStep.endOf(35));
    private static final Duration AMPLE = Duration.ofMinutes(1);

    private int attempts;

    @Test
    void enrolmentThatWasLostIsRepeated() {
        assertThat(enrol(MessageCode.OUTCOME_UNKNOWN, Optional.empty(), AMPLE)).isEqualTo(MARK);
        assertThat(attempts).isEqualTo(2);
    }

    @Test
    void enrolmentThatHadItsEffectIsNotRepeated() {
        assertThat(enrol(MessageCode.OUTCOME_UNKNOWN, Optional.of(MARK), AMPLE)).isEqualTo(MARK);
        assertThat(attempts).isEqualTo(1);
    }

    @Test
    void enrolmentThatThisMemberShowsLateIsNoFailure() {
        LedgerReport.Mark mark = ChainTakeOverCommand.despiteLostLeader(
                () -> {
                    throw new CommandException(
                            ++attempts == 1 ? MessageCode.OUTCOME_UNKNOWN : MessageCode.ENROLMENT_REFUSED,
                            "an attempt");
                },
                () -> Optional.of(MARK).filter(shown -> attempts == 2),
                AMPLE);

        assertThat(mark).isEqualTo(MARK);
    }

    @Test
    void refusalIsFinal() {
        assertThatThrownBy(() -> enrol(MessageCode.ENROLMENT_REFUSED, Optional.of(MARK), AMPLE))
                .isInstanceOf(CommandException.class);
    }

    @Test
    void outcomeStaysUnknownAfterTheLimit() {
        assertThatThrownBy(() -> enrol(MessageCode.OUTCOME_UNKNOWN, Optional.empty(), Duration.ZERO))
                .isInstanceOf(CommandException.class);
    }

    private LedgerReport.Mark enrol(MessageCode first, Optional<LedgerReport.Mark> enrolled, Duration limit) {
        return ChainTakeOverCommand.despiteLostLeader(
                () -> {
                    if (++attempts == 1) {
                        throw new CommandException(first, "the first attempt");
                    }
                    return MARK;
                },
                () -> enrolled,
                limit);
    }
}
