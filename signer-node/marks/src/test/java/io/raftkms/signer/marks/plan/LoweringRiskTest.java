package io.raftkms.signer.marks.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.report.AskedHeight;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which heights a lowering opens for a second signature. */
class LoweringRiskTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final ByteString BYTES = ByteString.fromHex("01");
    private static final KeyState NEW = KeyState.enrolled(KEY, new Enrolment.NewChain(1));

    @Test
    void rollbackRepeatsTheHeightsUpToTheLastSignature() {
        assertThat(repeated(signedUpTo(500), 440)).isEqualTo(500);
    }

    @Test
    void oneOfSeveralNodesThatIsStillAtTheMarkPreventsTheLowering() {
        assertThatThrownBy(() -> requireNoNodeAtMark(signedUpTo(500), 0, 4, 501))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().get(0).code()).isEqualTo(MessageCode.LOWER_REFUSED))
                .hasMessageContaining("val-501")
                .hasMessageNotContaining("val-4");
    }

    @Test
    void nodesThatAreResetOrBelowAMistypedRaisePreventNothing() {
        assertThatNoException().isThrownBy(() -> {
            requireNoNodeAtMark(signedUpTo(500), 0, 4, 5);
            requireNoNodeAtMark(raised(signedUpTo(500), 5000), 500, 620, 620);
        });
    }

    private static void requireNoNodeAtMark(KeyState key, long to, long... heights) {
        List<AskedHeight> asked = LongStream.of(heights)
                .mapToObj(height -> new AskedHeight("behind relay val-" + height, height))
                .toList();
        LoweringRisk.requireNoNodeAt(key.mark(), HeightRoundStep.endOf(to), asked);
    }

    @Test
    void undoingAMistypedRaiseRepeatsNothing() {
        assertThat(repeated(raised(signedUpTo(500), 5000), 500)).isZero();
        assertThat(repeated(raised(NEW, 5000), 10)).isZero();
    }

    @Test
    void loweringPastAMistypedRaiseRepeatsOnlyTheSignedHeights() {
        assertThat(repeated(raised(signedUpTo(500), 5000), 499)).isEqualTo(500);
    }

    @Test
    void reservationsThatStayBindingRepeatNothing() {
        Command.Lower keeping = new Command.Lower(KEY, HeightRoundStep.endOf(499), false, "test");

        assertThat(LoweringRisk.lastRepeatedHeight(signedUpTo(500), keeping)).hasValue(0);
        assertThat(LoweringRisk.lastRepeatedHeight(lowered(signedUpTo(500), 440).reserved(vote(510)), keeping))
                .hasValue(500);
    }

    @Test
    void heightsOfAnotherSignerCount() {
        KeyState takenOver = KeyState.enrolled(KEY, Claims.floor(HeightRoundStep.endOf(500)));

        assertThat(repeated(takenOver, 440)).isEqualTo(500);
        assertThat(repeated(takenOver.confirmed(503), 501)).isEqualTo(503);
        assertThat(repeated(signedUpTo(500).raised(Claims.floor(precommit(600))), 550))
                .isEqualTo(600);
        assertThat(repeated(signedUpTo(500).closed().readmitted(Claims.floor(HeightRoundStep.endOf(600))), 550))
                .isEqualTo(600);
    }

    @Test
    void heightsThatTheChainHasShownCount() {
        KeyState imported = KeyState.enrolled(KEY, new Enrolment.Floor(precommit(500), Optional.of(BYTES)));
        KeyState alarmed = raised(signedUpTo(500), 600).with(Optional.of(new Pause(OptionalLong.empty(), true, false)));

        assertThat(repeated(imported.confirmed(600), 550)).isEqualTo(600);
        assertThat(repeated(alarmed, 550)).isEqualTo(600);
    }

    @Test
    void heightsThatAnEarlierLoweringForgotCount() {
        assertThat(repeated(lowered(signedUpTo(500), 440), 430)).isEqualTo(500);

        KeyState undone = lowered(raised(signedUpTo(500), 5000), 500);
        assertThat(repeated(undone, 430)).isEqualTo(500);
        assertThat(repeated(raised(undone.reserved(vote(501)), 6000), 501)).isZero();
        assertThat(LoweringRisk.lastRepeatedHeight(raised(undone, 6000), forgetting(500)))
                .isEmpty();
    }

    private static long repeated(KeyState key, long height) {
        return LoweringRisk.lastRepeatedHeight(key, forgetting(height)).orElseThrow();
    }

    private static Command.Lower forgetting(long height) {
        return new Command.Lower(KEY, HeightRoundStep.endOf(height), true, "test");
    }

    private static Reservation vote(long height) {
        return new Reservation(precommit(height), BYTES);
    }

    private static KeyState signedUpTo(long height) {
        return NEW.reserved(vote(height));
    }

    private static KeyState raised(KeyState key, long height) {
        return key.raised(Claims.floor(HeightRoundStep.endOf(height)));
    }

    private static KeyState lowered(KeyState key, long height) {
        return key.lowered(new Lowering(1, key.mark(), HeightRoundStep.endOf(height), true, "test"));
    }

    private static HeightRoundStep precommit(long height) {
        return new HeightRoundStep(height, 0, Step.PRECOMMIT);
    }
}
