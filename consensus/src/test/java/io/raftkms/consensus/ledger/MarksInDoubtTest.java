package io.raftkms.consensus.ledger;

import static io.raftkms.consensus.rule.Ask.NIL;
import static io.raftkms.consensus.rule.Ask.precommit;
import static io.raftkms.consensus.rule.Ask.prevote;
import static io.raftkms.consensus.rule.Ask.proposal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Asks;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.NodeEvidence;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The rows of {@link Doubt}: marks from outside, until the chain confirms them. */
class MarksInDoubtTest {
    private static final String CHAIN = "chain-a";
    private static final KeyId KEY = TestKeys.key(CHAIN, 1);
    private static final Pause COPIED = new Pause(OptionalLong.empty(), true);
    private static final String REFUSED = "UNCONFIRMED";
    private static final String SIGNED = "RESERVE";

    private LedgerState state = LedgerState.EMPTY.withVersion(3);
    private long index;

    @Test
    void signsOnlyFromTheThirdHeightOnIfTheStateFileWasOld() {
        enrol(20);

        assertThat(ask(prevote(70, 0, 'A'))).isEqualTo(REFUSED);
        assertThat(ask(precommit(70, 0, 'A'))).isEqualTo(REFUSED);
        assertThat(ask(prevote(71, 0, 'A'))).isEqualTo(REFUSED);
        assertThat(ask(precommit(71, 0, 'A'))).isEqualTo(REFUSED);
        assertThat(ask(proposal(72, 0, 'A'))).isEqualTo(REFUSED);
        assertThat(ask(precommit(72, 0, NIL)))
                .as("as of a node that catches up")
                .isEqualTo(REFUSED);
        assertThat(key().doubt()).isPresent();
        assertThat(ask(prevote(72, 1, 'A'))).isEqualTo(SIGNED);
        assertThat(key().doubt()).isEmpty();
        assertThat(key().mark()).isEqualTo(prevote(72, 1, 'A').position());
        assertThat(key().horizon()).isEqualTo(HeightRoundStep.endOf(71));
        assertThat(ask(precommit(72, 1, NIL))).isEqualTo(SIGNED);
    }

    @Test
    void signsAtOnceWhereTheChainWaitedForTheValidator() {
        enrol(20);

        for (int height = 21; height < 23; height++) {
            assertThat(ask(proposal(height, 0, 'A'))).isEqualTo(SIGNED);
            assertThat(ask(prevote(height, 0, 'A'))).isEqualTo(SIGNED);
            assertThat(ask(precommit(height, 0, 'A'))).isEqualTo(SIGNED);
            assertThat(key().doubt()).isPresent();
        }
        assertThat(ask(prevote(23, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(key().doubt()).isEmpty();
    }

    /** A node that catches up asks for a precommit for nil at each old height. */
    @Test
    void refusesVotesForNilAtOldHeights() {
        enrol(20);

        for (int height = 21; height < 40; height++) {
            assertThat(ask(prevote(height, 0, NIL))).isEqualTo(REFUSED);
            assertThat(ask(precommit(height, 0, NIL))).isEqualTo(REFUSED);
        }
        assertThat(key().mark()).isEqualTo(HeightRoundStep.endOf(20));
    }

    @Test
    void signsVotesForNilAtTheBeginningOfANewChain() {
        apply(new Command.Enrol(KEY, new Enrolment.NewChain(5)));

        assertThat(ask(prevote(5, 0, NIL))).isEqualTo(SIGNED);
        assertThat(ask(precommit(5, 0, NIL))).isEqualTo(SIGNED);
        assertThat(ask(prevote(6, 0, NIL))).as("no old heights").isEqualTo(REFUSED);
        assertThat(ask(prevote(5, 1, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(precommit(5, 1, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(prevote(6, 0, NIL)))
                .as("the proposer of the next block may be absent")
                .isEqualTo(SIGNED);
        assertThat(ask(precommit(6, 0, NIL))).isEqualTo(SIGNED);
        assertThat(ask(prevote(6, 1, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(precommit(6, 1, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(prevote(7, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(key().doubt()).isEmpty();
    }

    @Test
    void aNewValidatorJoinsAnOldChain() {
        apply(new Command.Enrol(KEY, new Enrolment.NewChain(1)));

        assertThat(ask(precommit(5_000_000, 0, 'A'))).isEqualTo(REFUSED);
        assertThat(ask(precommit(5_000_001, 0, 'A'))).isEqualTo(REFUSED);
        assertThat(ask(prevote(5_000_002, 0, 'A'))).isEqualTo(SIGNED);
    }

    @Test
    void limitsJumpsOnceTheMarkIsConfirmed() {
        apply(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        confirm(500);

        assertThat(ask(prevote(200_000, 0, 'A'))).isEqualTo("BEYOND_JUMP_LIMIT");
        assertThat(ask(prevote(100_500, 0, 'A'))).isEqualTo(SIGNED);
    }

    @Test
    void countsOnlyPrecommitsForBlocksInARowOverOneConnection() {
        enrol(20);

        ask(precommit(70, 0, 'A'), 1);
        ask(precommit(71, 0, 'A'), 2);
        assertThat(ask(prevote(72, 0, 'A'), 2)).as("another connection").isEqualTo(REFUSED);
        ask(precommit(73, 0, 'A'), 2);
        assertThat(ask(prevote(74, 0, 'A'), 2)).as("a height was left out").isEqualTo(REFUSED);
        ask(precommit(74, 0, NIL), 2);
        assertThat(ask(prevote(75, 0, 'A'), 2)).as("a precommit for nil").isEqualTo(REFUSED);
        ask(precommit(75, 0, 'A'), 0);
        ask(precommit(76, 0, 'A'), 0);
        assertThat(ask(prevote(77, 0, 'A'), 0))
                .as("connections that are not known")
                .isEqualTo(REFUSED);
        ask(precommit(80, 3, 'A'), 2);
        ask(precommit(81, 0, 'A'), 2);
        assertThat(ask(prevote(82, 0, 'A'), 1)).as("another connection").isEqualTo(REFUSED);
        assertThat(ask(prevote(82, 0, 'A'), 2)).isEqualTo(SIGNED);
    }

    @Test
    void neverCountsWhatIsAtOrBelowTheMark() {
        enrol(20);

        assertThat(ask(prevote(19, 0, 'A'))).isEqualTo("HEIGHT_REGRESSION");
        assertThat(ask(prevote(20, 0, 'A'))).isEqualTo("ROUND_REGRESSION");
        assertThat(ask(prevote(21, 0, NIL))).isEqualTo(REFUSED);
        assertThat(key().doubt()).contains(new Doubt(MarkTrust.NEXT_BLOCK, 0, 20, 0, NodeEvidence.NONE));
    }

    @Test
    void refusesTheProposalsOfANodeThatCatchesUp() {
        state = state.withVersion(5);
        enrol(20);

        for (int height = 19; height < 24; height++) {
            assertThat(ask(proposal(height, 0, 'A'))).isNotEqualTo(SIGNED);
            assertThat(ask(precommit(height, 0, NIL))).isNotEqualTo(SIGNED);
        }
        assertThat(key().mark()).isEqualTo(HeightRoundStep.endOf(20));
        assertThatIllegalArgumentException().isThrownBy(() -> state.withVersion(4));
        confirm(26);
        assertThat(ask(proposal(27, 0, 'A'))).isEqualTo(SIGNED);
    }

    @Test
    void aSnapshotRemembersThatANodeCatchesUp() throws SnapshotFormatException {
        state = state.withVersion(5);
        enrol(20);
        ask(precommit(19, 0, NIL));

        state = SnapshotCodec.decode(SnapshotCodec.encode(state, 1, index)).state();

        assertThat(ask(proposal(21, 0, 'A'))).isEqualTo(REFUSED);
    }

    @Test
    void aNodeThatHasCaughtUpWithAWaitingChainProposesAfterItsFirstVote() {
        state = state.withVersion(5);
        enrol(20);
        ask(precommit(19, 0, NIL));

        assertThat(ask(prevote(21, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(precommit(21, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(proposal(22, 0, 'A'))).isEqualTo(SIGNED);
    }

    @Test
    void aNodeThatHasCaughtUpProposesIfTheOperatorSaysThatTheChainWaits() {
        state = state.withVersion(5);
        enrol(20);
        ask(precommit(19, 0, NIL));
        assertThat(ask(proposal(21, 0, 'A'))).isEqualTo(REFUSED);

        apply(new Command.Raise(KEY, floor(20), true));
        ask(precommit(19, 0, NIL));

        assertThat(ask(proposal(21, 0, 'A'))).isEqualTo(SIGNED);
    }

    /** Every request is below a first mark that is too high. */
    @Test
    void aLoweredMarkAllowsProposalsAgain() {
        state = state.withVersion(5);
        enrol(200);
        ask(proposal(21, 0, 'A'));

        apply(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        apply(new Command.Lower(KEY, HeightRoundStep.endOf(20), true, "a typo"));
        apply(new Command.Resume(new KeySelection.Every()));

        assertThat(ask(proposal(21, 0, 'A'))).isEqualTo(SIGNED);
    }

    /** A node that restarts repeats the requests of its last height. */
    @Test
    void aRequestAtTheHeightOfTheMarkDoesNotHoldBackProposals() {
        state = state.withVersion(5);
        enrol(20);

        assertThat(ask(prevote(20, 0, NIL))).isEqualTo("ROUND_REGRESSION");
        assertThat(ask(proposal(21, 0, 'A'))).isEqualTo(SIGNED);
    }

    @Test
    void versionFourDoesNotRecognizeANodeThatCatchesUp() {
        state = state.withVersion(4);
        enrol(20);
        ask(precommit(19, 0, NIL));

        assertThat(ask(proposal(21, 0, 'A'))).isEqualTo(SIGNED);
    }

    /** The one that asks second must not hide the first. */
    @Test
    void confirmsWithTwoNodesOfOneKey() {
        enrol(20);

        for (int height = 70; height < 72; height++) {
            ask(precommit(height, 0, 'A'), 1);
            ask(precommit(height, 0, 'A'), 2);
        }

        assertThat(ask(prevote(72, 0, 'A'), 1)).isEqualTo(SIGNED);
    }

    @Test
    void trustsNothingAfterARaiseARecoveryOrAReturn() {
        for (Command.OnKey last : List.of(
                new Command.Raise(KEY, floor(90)),
                new Command.Unseal(KEY, floor(90), false),
                new Command.Enrol(KEY, floor(90), true))) {
            state = LedgerState.EMPTY.withVersion(3);
            if (!(last instanceof Command.Enrol)) {
                enrol(20);
                confirm();
            }
            if (last instanceof Command.Unseal) {
                apply(new Command.Seal(KEY));
            }
            apply(last);
            apply(new Command.Resume(new KeySelection.Every()));

            assertThat(ask(precommit(91, 0, 'A'))).as("%s", last).isEqualTo(REFUSED);
            assertThat(ask(precommit(92, 0, 'A'))).as("%s", last).isEqualTo(REFUSED);
            assertThat(ask(prevote(93, 0, 'A'))).as("%s", last).isEqualTo(SIGNED);
        }
    }

    @Test
    void doubtsTheMarkOfAKeyThatAnotherSignerUsed() {
        enrol(20);
        confirm();

        apply(new Command.Pause(new KeySelection.One(KEY), COPIED));
        apply(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.of(90))));
        assertThat(key().pause()).contains(COPIED);
        apply(new Command.Resume(new KeySelection.Every()));

        assertThat(ask(prevote(24, 0, 'A'))).isEqualTo(REFUSED);
    }

    @Test
    void anOrdinaryPauseLeavesAMarkConfirmed() {
        enrol(20);
        confirm();

        apply(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        apply(new Command.Resume(new KeySelection.Every()));

        assertThat(ask(prevote(24, 0, 'A'))).isEqualTo(SIGNED);
    }

    @Test
    void anOperatorSaysThatTheChainWaits() {
        enrol(20);
        assertThat(ask(prevote(40, 0, NIL))).isEqualTo(REFUSED);

        apply(new Command.Raise(KEY, floor(39), true));
        assertThat(ask(prevote(40, 0, NIL))).isEqualTo(SIGNED);
        assertThat(ask(precommit(40, 0, NIL))).isEqualTo(SIGNED);
        assertThat(ask(precommit(41, 0, NIL))).isEqualTo(REFUSED);
    }

    @Test
    void theWordOfAnOperatorCountsForAMarkThatIsThereAlready() {
        enrol(20);

        assertThat(apply(new Command.Raise(KEY, floor(20), true)).answer())
                .isEqualTo(new Answer.Raised(HeightRoundStep.endOf(20), true));
        assertThat(ask(prevote(21, 0, NIL))).isEqualTo(SIGNED);
        confirm();
        LedgerState confirmed = state;
        apply(new Command.Raise(KEY, new Enrolment.Floor(key().mark(), Optional.empty()), true));
        assertThat(state).as("nothing to trust").isSameAs(confirmed);
    }

    @Test
    void aLoweredMarkBeginsItsDoubtAnew() {
        apply(new Command.Enrol(KEY, new Enrolment.NewChain(30)));
        apply(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        apply(new Command.Lower(KEY, HeightRoundStep.endOf(9), true, "restarted lower"));
        apply(new Command.Resume(new KeySelection.Every()));

        assertThat(ask(precommit(10, 0, NIL))).isEqualTo(SIGNED);
        assertThat(ask(precommit(11, 0, NIL))).isEqualTo(REFUSED);
    }

    /** What the chain accepted since the enrolment shows that the mark was right. */
    @Test
    void anUpgradeDoubtsOnlyTheMarksOfKeysThatHaveSignedNothingHere() {
        KeyId unused = TestKeys.key("chain-b", 1);
        state = LedgerState.EMPTY;
        enrol(20);
        ask(prevote(21, 0, 'A'), 0);
        apply(new Command.Enrol(unused, floor(20)));
        assertThat(state.keys()).allMatch(key -> key.doubt().isEmpty());

        apply(new Command.FinalizeUpgrade(3));

        assertThat(key().doubt()).isEmpty();
        assertThat(state.key(unused).flatMap(KeyState::doubt).map(Doubt::trust)).contains(MarkTrust.NEXT_BLOCK);
    }

    @Test
    void keepsItsDoubtInSnapshots() throws SnapshotFormatException {
        enrol(20);
        ask(prevote(21, 0, 'A'), -5);
        apply(new Command.Enrol(TestKeys.key("chain-b", 1), new Enrolment.NewChain(1)));
        apply(new Command.Pause(new KeySelection.Every(), COPIED));

        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(state, 1, index)).state())
                .isEqualTo(state);
        assertThatThrownBy(() -> state.withVersion(2))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("version 2", "unconfirmed");
    }

    @Test
    void signsAVoteForNilOnlyAfterAVoteForABlockAtThatHeight() {
        enrol(20);

        assertThat(ask(proposal(21, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(prevote(21, 0, NIL))).isEqualTo(REFUSED);
        assertThat(ask(prevote(21, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(precommit(21, 0, NIL))).isEqualTo(SIGNED);
    }

    @Test
    void aRefusedPrevoteChangesNothing() {
        enrol(20);
        LedgerState before = state;

        assertThat(apply(new Command.Reserve(KEY, prevote(22, 0, 'A').on(CHAIN), 1))
                        .moved())
                .isEmpty();
        assertThat(state).isSameAs(before);
    }

    @Test
    void aPrevoteForNilDoesNotCompleteTheEvidence() {
        enrol(20);
        ask(precommit(70, 0, 'A'));
        ask(precommit(71, 0, 'A'));

        assertThat(ask(prevote(72, 0, NIL))).isEqualTo(REFUSED);
    }

    /** Version 4 discards the evidence, but older entries must be replayed as they were first decided. */
    @Test
    void versionThreeKeepsTheEvidenceAcrossAPause() {
        enrol(20);
        ask(precommit(70, 0, 'A'));
        KeyState before = key();

        apply(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        apply(new Command.Resume(new KeySelection.Every()));

        assertThat(key()).isEqualTo(before);
    }

    @Test
    void upgradesThatDoNotIntroduceUnconfirmedMarksChangeNoKey() {
        for (int version : List.of(1, 3)) {
            state = LedgerState.EMPTY.withVersion(version);
            apply(new Command.Enrol(KEY, floor(20), true));
            KeyState before = key();

            apply(new Command.FinalizeUpgrade(version + 1));

            assertThat(key()).isEqualTo(before);
        }
    }

    @Test
    void repeatingARaiseDoesNotDeclareThatTheChainIsWaiting() {
        enrol(20);
        apply(new Command.Raise(KEY, floor(20)));

        assertThat(ask(prevote(21, 0, NIL))).isEqualTo(REFUSED);
    }

    @Test
    void versionTwoHoldsNeitherAnUnconfirmedMarkNorAPauseForACopiedKey() {
        enrol(20);
        assertThatIllegalArgumentException().isThrownBy(() -> state.withVersion(2));

        confirm();
        assertThat(state.withVersion(2)).isNotEqualTo(state);

        apply(new Command.Pause(new KeySelection.Every(), COPIED));
        assertThatIllegalArgumentException().isThrownBy(() -> state.withVersion(2));
    }

    private void enrol(long height) {
        apply(new Command.Enrol(KEY, floor(height)));
    }

    private void confirm() {
        confirm(23);
    }

    private void confirm(long height) {
        ask(precommit(height - 2, 0, 'A'));
        ask(precommit(height - 1, 0, 'A'));
        assertThat(ask(prevote(height, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(key().doubt()).isEmpty();
    }

    private String ask(Ask request) {
        return ask(request, 1);
    }

    private String ask(Ask request, long connection) {
        Answer answer =
                apply(new Command.Reserve(KEY, request.on(CHAIN), connection)).answer();
        return Asks.outcome(((Answer.Decided) answer).decision());
    }

    private Transition apply(Command command) {
        index++;
        Transition transition = state.apply(new Entry(state.version(), command), index);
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
