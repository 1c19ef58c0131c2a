package io.raftkms.consensus.ledger;

import static io.raftkms.consensus.rule.Ask.precommit;
import static io.raftkms.consensus.rule.Ask.prevote;
import static io.raftkms.protocol.signbytes.HeightRoundStep.endOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Asks;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.KeyType;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What version 5 adds: a lowering past a lifted seal, and the pause of a recovery. */
class Version5Test {
    private static final String CHAIN = "chain-a";
    private static final KeyId KEY = TestKeys.withTwin(CHAIN, KeyType.SECP256K1_ETH);
    private static final KeySelection ALL = new KeySelection.Every();
    private static final Command PAUSE = new Command.Pause(ALL, new Pause(OptionalLong.empty()));
    private static final Command RESUME = new Command.Resume(ALL);
    private static final Command RESET = new Command.Lower(KEY, endOf(0), true, "the testnet was reset");
    private static final Command RECOVER = new Command.Enrol(KEY, floor(5000), true, true);

    private LedgerState state = LedgerState.EMPTY.withVersion(5);
    private long index;

    @Test
    void keyOfAResetTestnetStartsAsOnANewChain() {
        movedOutAndBack();
        apply(PAUSE, RESET, RESUME);

        assertThat(ask(prevote(40, 0, 'A'))).isEqualTo("UNCONFIRMED");
        assertThat(ask(prevote(1, 0, Ask.NIL))).isEqualTo("RESERVE");
        assertThat(apply(new Command.Seal(KEY)))
                .isEqualTo(new Answer.Sealed(prevote(1, 0, Ask.NIL).position(), false));
    }

    @Test
    void evidenceFromTheAbandonedChainConfirmsNothing() {
        movedOutAndBack();
        long since = key().awaitsConfirmation().orElseThrow();

        assertThat(apply(PAUSE, RESET, RESUME, new Command.Confirm(KEY, since, 5002)))
                .isInstanceOf(Answer.Refused.class);
    }

    @Test
    void sealIsPassedOnlyIfItIsLiftedTheKeyIsPausedAndTheOperatorForgets() {
        movedOutAndBack();

        assertThat(apply(RESET)).isInstanceOf(Answer.Refused.class);
        assertThat(apply(PAUSE, new Command.Lower(KEY, endOf(0), false, "reset")))
                .isInstanceOf(Answer.Refused.class);
        assertThat(apply(new Command.Seal(KEY), RESET)).isInstanceOf(Answer.Refused.class);
        assertThat(key().mark()).isEqualTo(endOf(5000));
    }

    @Test
    void version4RefusesUntilTheUpgradeAndNamesIt() {
        state = LedgerState.EMPTY.withVersion(4);
        movedOutAndBack();

        assertThat(((Answer.Refused) apply(PAUSE, RESET)).reason()).contains("cluster finalize-upgrade");
        apply(new Command.FinalizeUpgrade(5));
        assertThat(state.apply(new Entry(4, RESET), 99).answer()).isInstanceOf(Answer.Refused.class);
        assertThat(apply(RESET)).isEqualTo(new Answer.Lowered(endOf(5000), endOf(0), 0, false));
        assertThat(apply(RESET)).isEqualTo(new Answer.Lowered(endOf(5000), endOf(0), 0, true));
    }

    @Test
    void otherFormOfTheKeyStillNeedsASealAtOrBelowItsMark() {
        KeyId twin = TestKeys.twinOf(KEY).orElseThrow();
        movedOutAndBack();
        apply(PAUSE, RESET, RESUME);
        ask(precommit(1, 0, 'A'));

        assertThat(apply(new Command.Enrol(twin, floor(1)))).isInstanceOf(Answer.EnrolmentRefused.class);
        assertThat(apply(new Command.Seal(KEY), new Command.Enrol(twin, new Enrolment.NewChain(1))))
                .isInstanceOf(Answer.EnrolmentRefused.class);
        assertThat(apply(new Command.Enrol(twin, floor(1)))).isInstanceOf(Answer.Enrolled.class);
    }

    @Test
    void pauseOfARecoveryOutlastsARaiseAndARotation() {
        KeyId next = TestKeys.key(CHAIN, 2);
        apply(RECOVER, new Command.Raise(KEY, floor(6000)), new Command.Rotate(KEY, next.publicKey(), false));
        assertThat(state.keys())
                .filteredOn(KeyState::pausedForRecovery)
                .extracting(KeyState::key)
                .containsExactly(next);

        apply(RESUME);
        assertThat(state.keys()).noneMatch(KeyState::pausedForRecovery);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keyThatLeftDuringItsRecoveryReturnsWithAnOrdinaryPause(boolean withoutFile) {
        apply(RECOVER, new Command.Seal(KEY), new Command.Unseal(KEY, floor(6000), false, withoutFile));

        assertThat(state.key(KEY).orElseThrow())
                .returns(false, KeyState::sealed)
                .returns(true, KeyState::paused)
                .returns(false, KeyState::pausedForRecovery);
    }

    @Test
    void operatorsPauseReplacesTheCauseButReleasesNoHeight() {
        apply(RECOVER, new Command.Pause(ALL, new Pause(OptionalLong.of(9000))), RECOVER);

        assertThat(key().pause()).contains(new Pause(OptionalLong.empty()));
    }

    @ParameterizedTest
    @CsvSource({"5, 5000, true", "4, 5000, false", "5, 4999, false"})
    void lateStateFileAtTheMarkLetsItsVoteBeSignedAgain(int version, long height, boolean signedAgain) {
        Ask last = prevote(height, 0, 'A');
        Enrolment.Floor mark = new Enrolment.Floor(prevote(5000, 0, 'A').position(), Optional.empty());
        state = LedgerState.EMPTY.withVersion(version);

        apply(
                new Command.Enrol(KEY, mark, true, true),
                new Command.Raise(
                        KEY, new Enrolment.Floor(last.position(), Optional.of(last.signBytes(CHAIN))), false, true));

        assertThat(key().lacksStateFile()).isFalse();
        assertThat(key().mark()).isEqualTo(mark.at());
        assertThat(key().reservations()).isEqualTo(signedAgain ? List.of(last.on(CHAIN)) : List.of());
    }

    @Test
    void noEntryAndNoOlderLedgerHoldsThePauseOfARecovery() {
        apply(RECOVER);
        assertThatIllegalArgumentException().isThrownBy(() -> state.withVersion(4));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Pause(ALL, Pause.RECOVERY));

        state = LedgerState.EMPTY.withVersion(4);
        apply(RECOVER);
        assertThat(key().pause()).contains(new Pause(OptionalLong.empty()));
    }

    private void movedOutAndBack() {
        apply(
                new Command.Enrol(KEY, floor(5000)),
                new Command.Seal(KEY),
                new Command.Unseal(KEY, floor(4), false, true));
    }

    private static Enrolment.Floor floor(long height) {
        return new Enrolment.Floor(endOf(height), Optional.empty());
    }

    private String ask(Ask ask) {
        return Asks.outcome(((Answer.Decided) apply(new Command.Reserve(KEY, ask.on(CHAIN)))).decision());
    }

    /** Returns the last answer. Each state passes through its encoding. */
    private Answer apply(Command... commands) {
        Answer last = new Answer.Done();
        for (Command command : commands) {
            Transition done = state.apply(new Entry(state.version(), command), ++index);
            state = LedgerState.decode(done.next().encoded());
            last = done.answer();
        }
        return last;
    }

    private KeyState key() {
        return state.key(KEY).orElseThrow();
    }
}
