package io.raftkms.consensus.ledger;

import static io.raftkms.consensus.rule.Ask.NIL;
import static io.raftkms.consensus.rule.Ask.precommit;
import static io.raftkms.consensus.rule.Ask.prevote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.wire.EntryRecord;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A rotation replaces a key by one entry, and the new key signs nothing that the old one could not have signed. */
class RotationTest {
    private static final String CHAIN = "chain-a";
    private static final KeyId OLD = TestKeys.key(CHAIN, 1);
    private static final KeyId NEW = TestKeys.key(CHAIN, 2);
    private static final Command.Rotate ROTATE = new Command.Rotate(OLD, NEW.publicKey(), false);
    private static final String SIGNED = "signed";

    private LedgerState state = LedgerState.EMPTY.withVersion(4);
    private long index;

    @Test
    void theNewKeyGoesOnWhereTheOldOneStopped() {
        signing();

        Transition rotated = apply(ROTATE);

        HeightRoundStep mark = key(OLD).mark();
        assertThat(rotated.answer()).isEqualTo(new Answer.Rotated(mark, false));
        assertThat(rotated.moved()).contains(new MarkMove(NEW, mark, ByteString.EMPTY, MarkMoveKind.ENROL));
        assertThat(state.hasRotated(OLD, NEW.publicKey())).isTrue();
        assertThat(LedgerState.decode(state.encoded())).isEqualTo(state);
        assertThat(ask(OLD, prevote(32, 0, 'A'))).isEqualTo("SEALED");
        assertThat(ask(NEW, precommit(31, 0, 'A'))).isEqualTo("STEP_REGRESSION");
        assertThat(ask(NEW, prevote(32, 0, NIL))).isEqualTo(SIGNED);
    }

    @Test
    void aRepeatedRotationChangesNothing() {
        signing();
        apply(ROTATE);
        ask(NEW, prevote(32, 0, 'A'));
        LedgerState before = state;

        Transition again = apply(new Command.Rotate(OLD, NEW.publicKey(), true));

        assertThat(again.answer()).isEqualTo(new Answer.Rotated(key(NEW).mark(), true));
        assertThat(state).isSameAs(before);
    }

    @Test
    void aLedgerThatMayBeAnOldCopyDoesNotSignWithTheNewKeyUntilTheChainConfirmsIt() {
        for (List<Command> doubts : List.<List<Command>>of(
                List.of(new Command.Distrust(OLD), ROTATE),
                List.of(new Command.Raise(OLD, floor(40), true), ROTATE),
                List.of(new Command.Rotate(OLD, NEW.publicKey(), true)))) {
            state = LedgerState.EMPTY.withVersion(4);
            signing();
            doubts.forEach(this::apply);

            assertThat(ask(NEW, prevote(key(NEW).mark().height() + 1, 0, 'A'))).isEqualTo("UNCONFIRMED");

            apply(new Command.Confirm(NEW, key(NEW).awaitsConfirmation().orElseThrow(), 70));
            assertThat(ask(NEW, prevote(70, 0, 'A'))).isEqualTo("ROUND_REGRESSION");
            assertThat(ask(NEW, prevote(71, 0, NIL))).isEqualTo(SIGNED);
        }
    }

    @Test
    void theNewKeyInheritsAMissingStateFile() {
        apply(new Command.Enrol(OLD, floor(20), false, true));

        apply(ROTATE);

        assertThat(key(NEW).lacksStateFile()).isTrue();
    }

    @Test
    void theNewKeyInheritsAPlannedHalt() {
        signing();
        apply(new Command.Pause(new KeySelection.One(OLD), new Pause(OptionalLong.of(33))));

        apply(ROTATE);

        assertThat(ask(NEW, prevote(32, 0, 'A'))).isEqualTo(SIGNED);
        assertThat(ask(NEW, prevote(33, 0, 'A'))).isEqualTo("PAUSED");
    }

    @Test
    void aKeyWithoutAnyHeightCanBeRotated() {
        apply(new Command.Enrol(OLD, new Enrolment.NewChain(1)));

        assertThat(apply(ROTATE).answer()).isEqualTo(new Answer.Rotated(key(OLD).mark(), false));
        assertThat(key(NEW).doubt()).isPresent();
    }

    @Test
    void aNewKeyThatIsEnrolledAlreadyKeepsItsOwnMark() {
        signing();
        apply(new Command.Enrol(NEW, floor(90)));
        KeyState own = key(NEW);
        assertThat(state.hasRotated(OLD, NEW.publicKey())).isFalse();

        assertThat(apply(ROTATE).moved()).isEmpty();

        assertThat(key(NEW)).isEqualTo(own);
        assertThat(key(OLD).sealed()).isTrue();
    }

    @Test
    void isRefusedIfAnotherSignerMayHaveOneOfTheKeys() {
        for (List<Command> before : List.<List<Command>>of(
                List.of(),
                List.of(new Command.Enrol(OLD, floor(20)), new Command.Seal(OLD)),
                List.of(new Command.Enrol(OLD, floor(20)), new Command.Enrol(NEW, floor(20)), new Command.Seal(NEW)))) {
            state = LedgerState.EMPTY.withVersion(4);
            before.forEach(this::apply);
            LedgerState unchanged = state;

            assertThat(apply(ROTATE).answer()).as("%s", before).isInstanceOf(Answer.Refused.class);
            assertThat(state).isSameAs(unchanged);
        }
    }

    @Test
    void needsVersionFour() throws UnknownEntryException {
        for (Command command : List.of(ROTATE, new Command.Rotate(OLD, NEW.publicKey(), true))) {
            assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(new Entry(4, command));
            assertThatThrownBy(() -> new Entry(3, command)).hasMessageContaining("version 4");
        }
        state = LedgerState.EMPTY.withVersion(3);
        apply(new Command.Enrol(OLD, floor(20)));
        assertThat(state.apply(new Entry(4, ROTATE), 9).answer()).isInstanceOf(Answer.Refused.class);
    }

    @Test
    void anEntryWithASuccessorOnAnotherChainIsNotDecoded() throws Exception {
        EntryRecord.Builder wire = EntryRecord.parseFrom(CommandCodec.encode(ROTATE)).toBuilder();
        wire.getRotateBuilder().setSuccessor(WireValues.toRecord(TestKeys.key("chain-b", 2)));

        assertThatThrownBy(() -> CommandCodec.decode(wire.build().toByteArray()))
                .isInstanceOf(UnknownEntryException.class);
    }

    @Test
    void aSealAloneIsNotARotation() {
        signing();
        apply(new Command.Seal(OLD));

        assertThat(state.hasRotated(OLD, NEW.publicKey())).isFalse();
    }

    @Test
    void theNewKeyOfAnUnconfirmedMarkDoesNotLackAStateFile() {
        apply(new Command.Enrol(OLD, floor(20)));
        apply(ROTATE);

        assertThat(key(NEW).doubt()).map(Doubt::trust).contains(MarkTrust.NONE);
    }

    @Test
    void aRefusalNamesTheKeyThatCausedIt() {
        assertThat(((Answer.Refused) apply(ROTATE).answer()).reason()).contains("old key");

        signing();
        apply(new Command.Enrol(NEW, floor(20)));
        apply(new Command.Seal(NEW));

        assertThat(((Answer.Refused) apply(ROTATE).answer()).reason()).contains("new key");
    }

    @Test
    void aFullLedgerRotatesOnlyToAnEnrolledKey() {
        signing();
        apply(new Command.Enrol(NEW, floor(20)));
        for (int i = 2; i < LedgerState.MAX_KEYS; i++) {
            apply(new Command.Enrol(TestKeys.key("chain-" + i, 1), floor(1)));
        }
        Command toUnknown = new Command.Rotate(OLD, TestKeys.key(CHAIN, 3).publicKey(), false);

        assertThat(apply(toUnknown).answer()).isInstanceOf(Answer.Refused.class);
        assertThat(apply(ROTATE).answer()).isInstanceOf(Answer.Rotated.class);
    }

    /** The old key has a confirmed mark, and has precommitted block 31. */
    private void signing() {
        apply(new Command.Enrol(OLD, floor(20)));
        apply(new Command.Confirm(OLD, key(OLD).awaitsConfirmation().orElseThrow(), 30));
        assertThat(ask(OLD, precommit(31, 0, 'A'))).isEqualTo(SIGNED);
    }

    private String ask(KeyId key, Ask ask) {
        Answer answer = apply(new Command.Reserve(key, ask.on(CHAIN))).answer();
        return ((Answer.Decided) answer).decision() instanceof Decision.Refuse refuse
                ? refuse.reason().name()
                : SIGNED;
    }

    private Transition apply(Command command) {
        Transition transition = state.apply(new Entry(state.version(), command), ++index);
        state = transition.next();
        return transition;
    }

    private KeyState key(KeyId key) {
        return state.key(key).orElseThrow();
    }

    private static Enrolment.Floor floor(long height) {
        return new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
    }
}
