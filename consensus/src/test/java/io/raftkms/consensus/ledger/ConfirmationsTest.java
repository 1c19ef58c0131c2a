package io.raftkms.consensus.ledger;

import static io.raftkms.consensus.rule.Ask.NIL;
import static io.raftkms.consensus.rule.Ask.precommit;
import static io.raftkms.consensus.rule.Ask.prevote;
import static io.raftkms.consensus.rule.Ask.proposal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What version 4 adds: commands that confirm or distrust a mark, and jumps that the chain confirms. */
class ConfirmationsTest {
    private static final String CHAIN = "chain-a";
    private static final KeyId KEY = TestKeys.key(CHAIN, 1);
    private static final KeySelection ALL = new KeySelection.Every();
    private static final String SIGNED = "signed";
    private static final String TOO_FAR = "BEYOND_JUMP_LIMIT";
    private static final long FAR = 300_000;

    private LedgerState state = LedgerState.EMPTY.withVersion(4);
    private long index;

    @Test
    void aConfirmedMarkSignsVotesForNilAboveTheConfirmedHeight() {
        enrol(20);
        assertThat(ask(precommit(71, 0, NIL))).isEqualTo("UNCONFIRMED");

        Transition confirmed = confirm(since(), 70);

        assertThat(confirmed.answer()).isEqualTo(new Answer.Confirmed(HeightRoundStep.endOf(70)));
        assertThat(confirmed.moved()).map(MarkMove::at).contains(HeightRoundStep.endOf(70));
        assertThat(ask(precommit(70, 9, NIL))).isEqualTo("ROUND_REGRESSION");
        assertThat(ask(precommit(71, 0, NIL))).isEqualTo(SIGNED);
    }

    @Test
    void withoutAStateFileOnlyAConfirmCommandLetsTheKeySign() {
        apply(new Command.Enrol(KEY, floor(20), false, true));
        assertNeitherNodeNorOperatorConfirms(21);

        confirm(since(), 30);

        assertThat(key().lacksStateFile()).isFalse();
        assertThat(ask(precommit(31, 0, NIL))).isEqualTo(SIGNED);
    }

    @Test
    void noOtherCommandMakesUpForAMissingStateFile() {
        apply(new Command.Enrol(KEY, floor(20), false, true));

        for (List<Command> commands : List.<List<Command>>of(
                List.of(new Command.Enrol(KEY, floor(20))),
                List.of(new Command.Raise(KEY, floor(25))),
                List.of(new Command.Distrust(KEY)),
                List.of(new Command.Pause(ALL, new Pause(OptionalLong.empty(), true)), new Command.Resume(ALL)),
                List.of(
                        new Command.Pause(ALL, new Pause(OptionalLong.empty())),
                        new Command.Lower(KEY, HeightRoundStep.endOf(22), true, "too high"),
                        new Command.Resume(ALL)),
                List.of(new Command.Seal(KEY), new Command.Unseal(KEY, floor(22), true)))) {
            commands.forEach(command -> assertThat(apply(command).answer()).isNotInstanceOf(Answer.Refused.class));
            state = LedgerState.decode(state.encoded());
            assertNeitherNodeNorOperatorConfirms(key().mark().height() + 1);
        }
    }

    @Test
    void anOldCopyOfTheStateFileDoesNotMakeUpForTheMissingOne() {
        apply(new Command.Enrol(KEY, floor(20), false, true));

        assertThat(apply(new Command.Raise(KEY, floor(9), false, true)).answer())
                .isInstanceOf(Answer.Refused.class);

        assertNeitherNodeNorOperatorConfirms(21);
    }

    @Test
    void aLateStateFileNeverLowersTheMarkAndLetsTheOperatorSayThatTheChainWaits() {
        for (long inFile : List.of(10L, 20L, 21L)) {
            state = LedgerState.EMPTY.withVersion(4);
            apply(new Command.Enrol(KEY, floor(20), false, true));
            long mark = Math.max(20, inFile);

            apply(new Command.Raise(KEY, floor(inFile), false, true));

            assertThat(key().mark()).isEqualTo(HeightRoundStep.endOf(mark));
            assertThat(ask(prevote(mark + 1, 0, 'A'))).isEqualTo("UNCONFIRMED");
            apply(new Command.Raise(KEY, floor(mark), true));
            assertThat(ask(prevote(mark + 1, 0, NIL))).isEqualTo(SIGNED);
        }
    }

    @Test
    void aKeyThatIsUnsealedWithoutAFileStaysAboveItsSealAndDoesNotTakeItsOwnExport() {
        enrol(20);
        ask(prevote(21, 0, 'A'));
        HeightRoundStep seal = key().mark();
        apply(new Command.Seal(KEY));

        assertThat(apply(new Command.Unseal(KEY, floor(5), false, true)).answer())
                .isEqualTo(new Answer.Unsealed(seal));

        assertThat(ask(prevote(21, 0, 'A'))).isEqualTo("STEP_REGRESSION");
        for (HeightRoundStep exported : List.of(seal, new HeightRoundStep(21, 1, Step.PROPOSAL))) {
            apply(new Command.Raise(KEY, new Enrolment.Floor(exported, Optional.empty()), false, true));
            assertNeitherNodeNorOperatorConfirms(22);
        }
        apply(new Command.Seal(KEY));
        apply(new Command.Unseal(KEY, floor(40), false));
        assertThat(key().lacksStateFile()).isFalse();
    }

    @Test
    void commandsAboutAMissingStateFileNeedVersion4AndKeepTheirMeaningInTheLog() throws UnknownEntryException {
        for (Command command : List.of(
                new Command.Enrol(KEY, floor(20), true, true),
                new Command.Unseal(KEY, floor(20), false, true),
                new Command.Raise(KEY, floor(20), false, true))) {
            assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(new Entry(4, command));
            assertThatThrownBy(() -> new Entry(3, command)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    private void assertNeitherNodeNorOperatorConfirms(long next) {
        assertThat(apply(new Command.Raise(KEY, floor(next - 1), true)).answer())
                .isInstanceOf(Answer.Refused.class);
        for (long height = next; height < next + 5; height++) {
            assertThat(ask(prevote(height, 0, 'A'))).isEqualTo("UNCONFIRMED");
            assertThat(ask(precommit(height, 0, 'A'))).isEqualTo("UNCONFIRMED");
        }
    }

    @Test
    void aConfirmationClosesItsWholeHeightAndNeverLowersTheMark() {
        enrol(20);
        ask(prevote(21, 0, 'A'));
        confirm(since(), 21);
        assertThat(key().mark()).isEqualTo(HeightRoundStep.endOf(21));

        apply(new Command.Raise(KEY, floor(1000)));
        assertThat(confirm(since(), 30).moved()).isEmpty();
        assertThat(key().mark()).isEqualTo(HeightRoundStep.endOf(1000));
        assertThat(key().doubt()).isEmpty();
    }

    @Test
    void aConfirmationCountsOnlyIfNobodyElseCanHaveHadTheKeySinceItsMarkWasSeen() {
        Pause pause = new Pause(OptionalLong.empty());
        List<List<Command>> interruptions = List.of(
                List.of(new Command.Raise(KEY, floor(25))),
                List.of(new Command.Raise(KEY, floor(20), true)),
                List.of(new Command.Distrust(KEY)),
                List.of(new Command.Pause(ALL, pause)),
                List.of(new Command.Pause(ALL, pause), new Command.Resume(ALL)),
                List.of(new Command.Seal(KEY)),
                List.of(new Command.Seal(KEY), new Command.Unseal(KEY, floor(20), true)));
        for (List<Command> commands : interruptions) {
            state = LedgerState.EMPTY.withVersion(4);
            enrol(20);
            long since = since();
            commands.forEach(this::apply);

            assertThat(confirm(since, 70).answer()).as("%s", commands).isInstanceOf(Answer.Refused.class);
            assertThat(key().doubt()).as("%s", commands).isPresent();
        }
    }

    @Test
    void aPlannedHaltAndAResumeWithoutAPauseDoNotDelayAConfirmation() {
        enrol(20);
        long since = since();
        apply(new Command.Resume(ALL));
        apply(new Command.Pause(ALL, new Pause(OptionalLong.of(5000))));

        assertThat(confirm(since, 70).answer()).isInstanceOf(Answer.Confirmed.class);
    }

    @Test
    void whatTheNodeShowedBeforeAPauseDoesNotCountAfterIt() {
        enrol(20);
        ask(precommit(70, 0, 'A'));
        ask(precommit(71, 0, 'A'));
        apply(new Command.Pause(ALL, new Pause(OptionalLong.empty())));
        apply(new Command.Resume(ALL));

        assertThat(ask(prevote(72, 0, 'A'))).isEqualTo("UNCONFIRMED");
    }

    @Test
    void aLateConfirmationDoesNotMoveAMarkThatIsConfirmedAlready() {
        enrol(20);
        long since = since();
        confirm(since, 70);

        assertThat(confirm(since, 90).answer()).isInstanceOf(Answer.Refused.class);
        assertThat(key().mark()).isEqualTo(HeightRoundStep.endOf(70));
    }

    @Test
    void aMarkFromVersionThreeCanBeConfirmedAfterTheUpgrade() {
        state = LedgerState.EMPTY.withVersion(3);
        enrol(20);
        apply(new Command.FinalizeUpgrade(4));

        assertThat(confirm(since(), 70).answer()).isInstanceOf(Answer.Confirmed.class);
    }

    @Test
    void distrustLeavesTheHeightOpenAtWhichAChainMayWait() {
        signing();
        ask(prevote(31, 0, 'A'));

        assertThat(apply(new Command.Distrust(KEY)).moved()).isEmpty();
        assertThat(ask(precommit(31, 0, 'A'))).isEqualTo("UNCONFIRMED");
        apply(new Command.Raise(KEY, new Enrolment.Floor(key().mark(), Optional.empty()), true));
        assertThat(ask(precommit(31, 0, 'A'))).isEqualTo(SIGNED);
    }

    @Test
    void aValidatorThatReturnsAfterALongTimeSignsFromItsThirdBlock() {
        signing();

        for (long height = FAR; height < FAR + 2; height++) {
            assertThat(ask(prevote(height, 0, 'A'))).isEqualTo(TOO_FAR);
            assertThat(ask(precommit(height, 0, 'A'))).isEqualTo(TOO_FAR);
        }
        assertThat(ask(prevote(FAR + 2, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(key().jump()).isEmpty();
        assertThat(key().horizon()).isEqualTo(HeightRoundStep.endOf(FAR + 1));
    }

    @Test
    void theChainConfirmsAJumpOfANodeThatAsksOnlyForNil() {
        signing();
        assertThat(ask(precommit(FAR, 0, NIL))).isEqualTo(TOO_FAR);
        long since = since();
        assertThat(ask(precommit(FAR + 1, 0, NIL))).isEqualTo(TOO_FAR);

        confirm(since, FAR + 1);

        assertThat(ask(precommit(FAR + 2, 0, NIL))).isEqualTo(SIGNED);
    }

    @Test
    void aStrayNodeOnAForkDoesNotStopAKeyThatIsInUse() {
        signing();

        for (long block = 1; block < 10; block++) {
            assertThat(ask(prevote(FAR + block, 0, 'F'), 2)).isEqualTo(TOO_FAR);
            long since = since();
            assertThat(ask(prevote(30 + block, 0, NIL))).isEqualTo(SIGNED);
            assertThat(confirm(since, FAR + block).answer()).isInstanceOf(Answer.Refused.class);
            assertThat(ask(precommit(FAR + block, 0, 'F'), 2)).isEqualTo(TOO_FAR);
        }
    }

    @Test
    void aLedgerOfVersionThreeKnowsNoJumps() {
        state = LedgerState.EMPTY.withVersion(3);
        enrol(27);
        for (long height : List.of(28L, 29L, FAR, FAR + 1)) {
            ask(precommit(height, 0, 'A'));
            ask(prevote(height + 1, 0, 'A'));
        }

        assertThat(ask(prevote(FAR + 2, 0, 'A'))).isEqualTo(TOO_FAR);
        assertThat(key().awaitsConfirmation()).isEmpty();
    }

    @Test
    void jumpsAndNamedMarksSurviveASnapshotAndNeedVersionFour() {
        signing();
        ask(precommit(FAR, 0, 'A'));
        ask(precommit(FAR + 1, 0, 'A'));
        apply(new Command.Enrol(TestKeys.key("chain-b", 2), floor(5)));

        assertThat(LedgerState.decode(state.encoded())).isEqualTo(state);
        assertThatThrownBy(() -> state.withVersion(3))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("version 3", "confirmations");
    }

    @Test
    void theNewCommandsAreEncodedInEntriesOfVersionFour() throws UnknownEntryException {
        for (Command command : List.of(new Command.Confirm(KEY, 7, 70), new Command.Distrust(KEY))) {
            assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(new Entry(4, command));
            assertThatThrownBy(() -> new Entry(3, command)).hasMessageContaining("version 4");
        }
    }

    @Test
    void refusesToConfirmOrDistrustAKeyThatIsNotEnrolled() {
        assertThat(confirm(0, 1).answer()).isInstanceOf(Answer.Refused.class);
        assertThat(apply(new Command.Distrust(KEY)).answer()).isInstanceOf(Answer.Refused.class);
    }

    @Test
    void confirmsAMarkAtTheEndOfTheConfirmedHeightWithoutMovingIt() {
        enrol(20);

        assertThat(confirm(since(), 20).moved()).isEmpty();
        assertThat(key().doubt()).isEmpty();
    }

    @Test
    void aLateStateFileIsAnOrdinaryRaiseOnceTheMarkIsConfirmed() {
        signing();

        assertThat(apply(new Command.Raise(KEY, floor(29), false, true)).answer())
                .isInstanceOf(Answer.Refused.class);
        assertThat(key().doubt()).isEmpty();
    }

    @Test
    void acceptsALateStateFileWithAVoteOrASignedProposalAboveTheSeal() {
        Ask last = proposal(31, 0, 'A');
        for (Enrolment.Floor file :
                List.of(floor(31), new Enrolment.Floor(last.position(), Optional.of(last.signBytes(CHAIN))))) {
            state = LedgerState.EMPTY.withVersion(4);
            enrol(20);
            apply(new Command.Seal(KEY));
            assertThat(apply(new Command.Unseal(KEY, floor(30), false, true)).answer())
                    .isEqualTo(new Answer.Unsealed(HeightRoundStep.endOf(30)));

            assertThat(apply(new Command.Raise(KEY, file, false, true)).answer())
                    .isEqualTo(new Answer.Raised(file.at(), false));
            assertThat(key().lacksStateFile()).isFalse();
        }
    }

    /** A confirmed mark at the end of height 30. */
    private void signing() {
        enrol(20);
        confirm(since(), 30);
    }

    private void enrol(long height) {
        apply(new Command.Enrol(KEY, floor(height)));
    }

    private long since() {
        return key().awaitsConfirmation().orElseThrow();
    }

    private Transition confirm(long since, long height) {
        return apply(new Command.Confirm(KEY, since, height));
    }

    private String ask(Ask ask) {
        return ask(ask, 1);
    }

    private String ask(Ask ask, long connection) {
        Answer answer =
                apply(new Command.Reserve(KEY, ask.on(CHAIN), connection)).answer();
        return ((Answer.Decided) answer).decision() instanceof Decision.Refuse refuse
                ? refuse.reason().name()
                : SIGNED;
    }

    private Transition apply(Command command) {
        Transition transition = state.apply(new Entry(state.version(), command), ++index);
        state = transition.next();
        return transition;
    }

    private KeyState key() {
        return state.key(KEY).orElseThrow();
    }

    private static Enrolment.Floor floor(long height) {
        return new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
    }
}
