package io.raftkms.signer.marks.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.plan.RecoveryRule.Claims;
import io.raftkms.signer.marks.plan.RecoveryRule.Facts;
import io.raftkms.signer.marks.plan.RecoveryRule.OldKey;
import io.raftkms.signer.signing.reason.HeightLookup;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The plans are applied to a real ledger. */
class RecoveryRuleTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyId NEXT = new KeyId("chain-1", new RecordedKey(2).publicKey());
    private static final HeightRoundStep BOUND = new HeightRoundStep(100, 0, Step.PREVOTE);
    private static final ByteString RESERVED =
            new CanonicalVote(1, 100, 0, BlockId.NIL, Instant.EPOCH, KEY.chainId()).signBytes();
    private static final OptionalLong NONE = OptionalLong.empty();
    private static final OptionalLong NEWEST = OptionalLong.of(500);
    private static final Claims CONFIRMED = new Claims(false, NONE, NEWEST);
    private static final Claims WAITS = new Claims(true, NONE, NEWEST);

    private final ScriptedChain chain =
            new ScriptedChain(ConsensusAddress.of(KEY.publicKey()).hex());
    private OldKey old = oldKey(false, Optional.empty(), false);
    private List<KeyId> held = List.of(KEY);
    private LedgerState ledger = LedgerState.EMPTY;
    private long index;

    @BeforeEach
    void upgrade() {
        chain.newest = 500;
        apply(new Command.FinalizeUpgrade(KnownVersions.newest()));
    }

    @Test
    void theConfirmedHeightBecomesAFloorThatOnlyRpcConfirms() {
        assertThat(run(Claims.NONE)).isEqualTo(new Plan.Ask(Statement.CHAIN_HEIGHT, 500));
        assertKey(BOUND, MarkTrust.WITHOUT_FILE, true);

        chain.newest = 9_000_000;
        assertThat(run(CONFIRMED)).isEqualTo(new Plan.Done());
        assertKey(HeightRoundStep.endOf(500), MarkTrust.WITHOUT_FILE, false);
    }

    @Test
    void aLowHeightNeverLowersTheBound() {
        run(new Claims(false, NONE, OptionalLong.of(7)));
        assertKey(BOUND, MarkTrust.WITHOUT_FILE, false);
    }

    @Test
    void aRepetitionLiftsNoLaterPause() {
        run(CONFIRMED);
        apply(new Command.Pause(new KeySelection.One(KEY), new Pause(NONE)));
        chain.halted = true;

        assertThat(List.of(run(CONFIRMED), run(WAITS))).containsOnly(new Plan.Done());
        assertKey(HeightRoundStep.endOf(500), MarkTrust.WITHOUT_FILE, true);
    }

    @Test
    void anOldPauseStaysWithItsCause() {
        old = oldKey(false, Optional.of(new Pause(NONE, true)), false);
        run(CONFIRMED);

        assertKey(HeightRoundStep.endOf(500), MarkTrust.WITHOUT_FILE, true);
        assertThat(state().pausedForSecondSigner()).isTrue();
        assertThat(state().pausedForRecovery()).isFalse();
    }

    @Test
    void aSealedKeyStaysSealedAndNeedsNoKeyFile() {
        old = oldKey(true, Optional.empty(), false);
        held = List.of();

        LedgerState empty = ledger;
        List<Command> commands = ((Gate.Cleared) plan(CONFIRMED)).commands();
        for (int done = 1; done <= commands.size(); done++) {
            ledger = empty;
            commands.subList(0, done).forEach(this::apply);
            assertThat(state().sealed() || state().pausedForRecovery())
                    .as("guarded after %d commands", done)
                    .isTrue();
            assertThat(run(CONFIRMED)).isEqualTo(new Plan.Done());
            assertThat(state().sealed()).isTrue();
            assertThat(state().pause()).contains(new Pause(NONE));
        }
    }

    @Test
    void aMissingKeyReturnsOnceItIsThere() {
        held = List.of();
        assertRefused(CONFIRMED, MessageCode.CONFIGURATION_NO_KEY);
        assertThat(ledger.keys()).isEmpty();

        held = List.of(KEY);
        assertThat(run(CONFIRMED)).isEqualTo(new Plan.Done());
    }

    @Test
    void theOldKeyOfARotationIsNeededOnlyWhileTheChainUsesIt() {
        held = List.of(NEXT);
        assertRefused(new Claims(false, NEWEST, NEWEST), MessageCode.CONFIGURATION_NO_KEY);
        chain.unreadable = true;
        assertThat(run(Claims.NONE)).isInstanceOf(Plan.Wait.class);

        chain.unreadable = false;
        chain.powers = Map.of(ConsensusAddress.of(NEXT.publicKey()).hex(), 1L);
        run(Claims.NONE);
        assertThat(state().sealed()).isTrue();
        old = old.succeededBy(NEXT, Optional.empty());
        run(CONFIRMED);
        assertKey(HeightRoundStep.endOf(500), MarkTrust.WITHOUT_FILE, false);
    }

    @Test
    void withoutRpcTheOperatorGivesTheFloorAndTheNodeConfirmsIt() {
        chain.unreadable = true;
        assertThat(run(Claims.NONE)).isInstanceOf(Plan.Wait.class);
        assertRefused(new Claims(false, OptionalLong.of(50), NONE), MessageCode.RECOVERY_REFUSED);
        assertThat(run(new Claims(false, NEWEST, NONE))).isEqualTo(new Plan.Ask(Statement.CHAIN_HEIGHT, 500));

        run(new Claims(false, NEWEST, NEWEST));
        assertKey(HeightRoundStep.endOf(500), MarkTrust.NONE, false);
    }

    @Test
    void aGivenHeightDoesNotReplaceAWorkingRpc() {
        run(new Claims(false, NEWEST, NEWEST));
        assertKey(HeightRoundStep.endOf(500), MarkTrust.WITHOUT_FILE, false);
    }

    @Test
    void aChainThatTurnsOutToWaitSignsAboveItsLastKnownVote() {
        run(CONFIRMED);
        assertRefused(WAITS, MessageCode.CHAIN_NOT_WAITING);
        chain.unreadable = true;
        assertThat(run(WAITS)).isInstanceOf(Plan.Wait.class);

        chain.unreadable = false;
        chain.halted = true;
        chain.vote = new HeightRoundStep(501, 2, Step.PREVOTE);
        assertThat(run(new Claims(true, NONE, OptionalLong.of(499))))
                .extracting("statement", "height")
                .containsExactly(Statement.CHAIN_WAITS, 500L);
        assertThat(run(WAITS)).isEqualTo(new Plan.Done());
        assertKey(chain.vote, MarkTrust.WAITING_CHAIN, false);
    }

    @Test
    void aStuckNodeOrAnUnknownEarlierSignerOpensNoHaltedHeight() {
        chain.halted = true;
        chain.newest = 50;
        assertRefused(WAITS, MessageCode.CHAIN_NOT_WAITING);

        chain.newest = 500;
        old = oldKey(false, Optional.empty(), true);
        assertRefused(WAITS, MessageCode.RECOVERY_REFUSED);
        assertRefused(new Claims(false, NEWEST, NEWEST), MessageCode.RECOVERY_REFUSED);
        assertKey(BOUND, MarkTrust.WITHOUT_FILE, true);
    }

    @Test
    void aRepetitionCompletesAnInterruptedPlan() {
        chain.halted = true;
        run(Claims.NONE);
        LedgerState enrolled = ledger;
        List<Command> commands = ((Gate.Cleared) plan(WAITS)).commands();
        for (int done = 1; done <= commands.size(); done++) {
            ledger = enrolled;
            commands.subList(0, done).forEach(this::apply);
            run(WAITS);
            assertKey(HeightRoundStep.endOf(500), MarkTrust.WAITING_CHAIN, false);
        }
    }

    @Test
    void aGivenHeightExposesAStuckNode() {
        Claims further = new Claims(false, OptionalLong.of(600), NEWEST);
        assertRefused(further, MessageCode.RECOVERY_REFUSED);

        chain.halted = true;
        assertRefused(new Claims(true, further.givenHeight(), NEWEST), MessageCode.CHAIN_NOT_WAITING);
        assertKey(BOUND, MarkTrust.WITHOUT_FILE, true);
    }

    @Test
    void theLastReservedVoteIsSignedOnlyIfTheChainWaitsForIt() {
        chain.newest = 99;
        chain.halted = true;
        OptionalLong newest = OptionalLong.of(99);
        run(new Claims(false, NONE, newest));
        assertThat(state().reservations()).isEmpty();
        LedgerState resumed = ledger;

        run(new Claims(true, NONE, newest));
        Command vote = new Command.Reserve(KEY, new Reservation(BOUND, RESERVED));
        assertThat(((Answer.Decided) ledger.apply(new Entry(ledger.version(), vote), ++index)
                                .answer())
                        .decision())
                .isEqualTo(new Decision.Reuse(BOUND, RESERVED));

        ledger = resumed;
        chain.vote = BOUND;
        run(new Claims(true, NONE, newest));
        assertKey(BOUND, MarkTrust.WAITING_CHAIN, false);
        assertThat(state().reservations()).isEmpty();

        ledger = resumed;
        chain.unreadable = true;
        run(new Claims(true, newest, newest));
        assertKey(BOUND, MarkTrust.WAITING_CHAIN, false);
        assertThat(state().reservations()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theVoteThatOnlyASecondNodeHasBecomesTheMark(boolean trusted) {
        HeightRoundStep vote = new HeightRoundStep(501, 0, Step.PREVOTE);
        chain.halted = true;
        chain.secondNodeHas(vote, trusted);

        Plan.Ask question = (Plan.Ask) run(new Claims(true, NONE, NONE));
        assertThat(question.warnings())
                .filteredOn(warning -> warning.contains("second"))
                .hasSize(trusted ? 0 : 1);
        run(WAITS);

        assertKey(vote, MarkTrust.WAITING_CHAIN, false);
    }

    @Test
    void anUntrustedNodeCannotRaiseTheMarkAboveTheHaltedHeight() {
        chain.halted = true;
        chain.secondNodeHas(new HeightRoundStep(9000, 0, Step.PREVOTE), false);

        assertThat(((Plan.Wait) run(WAITS)).reason().advice().remedies().get(0).words())
                .contains("--rpc")
                .doesNotContain("--height");
        run(new Claims(true, NEWEST, NEWEST));

        assertKey(HeightRoundStep.endOf(500), MarkTrust.WAITING_CHAIN, false);
    }

    @Test
    void aSilentNodeHoldsTheHaltedHeightBackUntilTheOperatorGivesIt() {
        chain.halted = true;
        chain.thirdNodeIsSilent(false);

        Failure reason = ((Plan.Wait) run(WAITS)).reason();
        assertThat(reason.code()).isEqualTo(MessageCode.WATCH_NOT_DONE);
        assertThat(reason.detail()).contains("node third");
        assertThat(reason.advice().remedies().get(0).words()).containsSequence("--height", "chain-1=HEIGHT");
        assertThat(reason.advice().sentence()).contains(HeightLookup.ofBlockBefore(501));
        assertKey(BOUND, MarkTrust.WITHOUT_FILE, true);

        assertThat(((Plan.Ask) run(new Claims(true, NEWEST, NONE))).warnings()).hasSize(1);
        run(new Claims(true, NEWEST, NEWEST));
        assertKey(HeightRoundStep.endOf(500), MarkTrust.WAITING_CHAIN, false);
    }

    @Test
    void aNodeWithoutPeersHoldsTheHaltedHeightBackUntilItHearsTheOthers() {
        chain.halted = true;
        chain.heard = List.of();

        assertThat(((Plan.Wait) run(WAITS)).reason().code()).isEqualTo(MessageCode.WATCH_NOT_DONE);
        assertThat(((Gate.Cleared) plan(new Claims(true, NEWEST, NEWEST))).operatorsWord())
                .isPresent();

        chain.heard = List.of(ScriptedChain.OTHER);
        assertThat(((Gate.Cleared) plan(WAITS)).operatorsWord()).isEmpty();
    }

    @Test
    void aLaterSignatureOnAnyNodeRefutesTheHeight() {
        chain.halted = true;
        chain.signed = new HeightRoundStep(507, 0, Step.PRECOMMIT);

        assertRefused(WAITS, MessageCode.CHAIN_NOT_WAITING);
        assertRefused(new Claims(false, NEWEST, NEWEST), MessageCode.RECOVERY_REFUSED);
        assertKey(BOUND, MarkTrust.WITHOUT_FILE, true);
    }

    private static OldKey oldKey(boolean sealed, Optional<Pause> pause, boolean lackedStateFile) {
        return new OldKey(KEY, BOUND, sealed, pause, lackedStateFile, Optional.of(RESERVED), Optional.empty());
    }

    private Plan plan(Claims claims) {
        return RecoveryRule.plan(
                new Facts(
                        old,
                        ledger,
                        held.contains(old.key()),
                        Optional.of(NEXT).filter(held::contains),
                        claims,
                        () -> chain.linked),
                chain);
    }

    private Plan run(Claims claims) {
        for (int plans = 0; plans < 3 && plan(claims) instanceof Gate.Cleared submit; plans++) {
            submit.commands().forEach(this::apply);
        }
        return plan(claims);
    }

    private void apply(Command command) {
        ledger = ledger.apply(new Entry(ledger.version(), command), ++index).next();
    }

    private KeyState state() {
        return ledger.key(old.key()).orElseThrow();
    }

    private void assertKey(HeightRoundStep mark, MarkTrust trust, boolean paused) {
        assertThat(state().mark()).isEqualTo(mark);
        assertThat(state().doubt().orElseThrow().trust()).isEqualTo(trust);
        assertThat(state().paused()).isEqualTo(paused);
    }

    private void assertRefused(Claims claims, MessageCode code) {
        assertThat(run(claims))
                .isInstanceOfSatisfying(
                        Plan.Refuse.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
    }
}
