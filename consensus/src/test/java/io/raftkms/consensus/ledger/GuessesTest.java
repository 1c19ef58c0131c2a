package io.raftkms.consensus.ledger;

import static io.raftkms.consensus.rule.Ask.NIL;
import static io.raftkms.consensus.rule.Ask.precommit;
import static io.raftkms.consensus.rule.Ask.prevote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Asks;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reservations that are made before the validator node asks. */
class GuessesTest {
    private static final String CHAIN = "chain-a";
    private static final KeyId KEY = TestKeys.key(CHAIN, 1);
    private static final long RUN = 7;
    private static final KeySelection ALL = new KeySelection.Every();

    private LedgerState state = LedgerState.EMPTY;
    private long index;
    private long number;

    /** Enrolled before marks could be in doubt. */
    @BeforeEach
    void enrol() {
        state = LedgerState.EMPTY
                .apply(new Entry(1, new Command.Enrol(KEY, new Enrolment.NewChain(1))), ++index)
                .next()
                .withVersion(3);
        ask(prevote(5, 0, 'A'));
    }

    @Test
    void aGuessReservesWithoutMovingTheMark() {
        Guess guess = taken(precommit(5, 0, 'A'));

        assertThat(key().mark()).isEqualTo(prevote(5, 0, 'A').position());
        assertThat(key().guesses()).containsExactly(guess);
        assertThat(state.preview(KEY, precommit(5, 0, 'A').on(CHAIN)))
                .as("other members need the log")
                .isEmpty();
    }

    @Test
    void theGuessedBytesAreReservedOnRequestEvenIfTheTimeDiffers() {
        taken(precommit(5, 0, 'A'));

        Transition asked =
                apply(new Command.Reserve(KEY, precommit(5, 0, 'A').at(9).on(CHAIN)));

        ByteString guessed = precommit(5, 0, 'A').signBytes(CHAIN);
        assertThat(Asks.released(((Answer.Decided) asked.answer()).decision())).contains(guessed);
        assertThat(asked.moved())
                .contains(new MarkMove(KEY, precommit(5, 0, 'A').position(), guessed, MarkMoveKind.RESERVE));
        assertThat(key().guesses()).isEmpty();
        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("REUSE");
    }

    @Test
    void anythingElseIsRefusedUntilTheGuessIsReturned() {
        Guess guess = taken(precommit(5, 0, 'A'));

        assertThat(ask(precommit(5, 0, NIL))).isEqualTo("GUESSED");
        assertThat(apply(new Command.Return(KEY, guess)).answer()).isEqualTo(new Answer.Returned(true));
        assertThat(ask(precommit(5, 0, NIL))).isEqualTo("RESERVE");
        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("CONFLICT");
    }

    @Test
    void onlyExactlyThatGuessIsReturned() {
        Guess guess = taken(precommit(5, 0, 'A'));

        for (Guess other : List.of(
                new Guess(guess.at(), "a", RUN + 1, guess.number()),
                new Guess(guess.at(), "a", RUN, guess.number() + 1),
                new Guess(guess.at(), "b", RUN, guess.number()),
                new Guess(precommit(5, 1, 'A').position(), "a", RUN, guess.number()))) {
            assertThat(apply(new Command.Return(KEY, other)).answer()).isEqualTo(new Answer.Returned(false));
        }

        assertThat(key().guesses()).containsExactly(guess);
    }

    @Test
    void aGuessIsRefusedWhereAReservationWouldBeAndAtAGuessedPosition() {
        taken(precommit(5, 0, 'A'));

        assertThat(guess(precommit(5, 0, 'A'))).isEmpty();
        assertThat(guess(precommit(5, 0, 'B'))).isEmpty();
        assertThat(guess(prevote(5, 0, 'A'))).isEmpty();
        assertThat(guess(precommit(4, 0, 'A'))).isEmpty();
        apply(new Command.Pause(ALL, new Pause(OptionalLong.of(6))));
        assertThat(guess(prevote(6, 0, 'A'))).isEmpty();
    }

    /** Its vote may have been signed, and nothing new is signed below a signature. */
    @Test
    void belowAnOpenGuessNothingNewIsReserved() {
        Guess guess = taken(prevote(6, 0, 'A'));

        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("HEIGHT_REGRESSION");
        apply(new Command.Return(KEY, guess));
        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("RESERVE");
    }

    @Test
    void aMarkInDoubtAllowsNoGuess() {
        apply(new Command.Raise(KEY, endOf(8)));

        assertThat(key().doubt()).isPresent();
        assertThat(guess(prevote(9, 0, 'A'))).isEmpty();
    }

    @Test
    void afterALoweringNothingIsGuessedBelowWhatIsStillBinding() {
        ask(prevote(6, 0, 'A'));
        lower(prevote(5, 0, 'A').position(), false);

        assertThat(guess(precommit(5, 0, 'A'))).isEmpty();
    }

    @Test
    void aGuessThatTheMarkPassesIsAReservationLikeAllOthers() {
        taken(precommit(5, 0, 'A'));

        assertThat(ask(prevote(6, 0, 'B'))).isEqualTo("RESERVE");

        assertThat(key().guesses()).isEmpty();
        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("REUSE");
        assertThat(ask(precommit(5, 0, NIL))).isEqualTo("CONFLICT");
    }

    /** The run that made it may have signed it, and may not know of the seal yet. */
    @Test
    void aSealedKeyIsHandedOverAboveItsGuesses() {
        taken(precommit(5, 0, 'A'));

        assertThat(apply(new Command.Seal(KEY)).answer())
                .isEqualTo(new Answer.Sealed(precommit(5, 0, 'A').position(), false));
        assertThat(key().guesses()).isEmpty();
    }

    @Test
    void aLoweringForgetsReservationsButNoOpenGuess() {
        taken(precommit(5, 0, 'A'));

        lower(HeightRoundStep.endOf(1), true);

        assertThat(ask(prevote(5, 0, 'B'))).isEqualTo("RESERVE");
        assertThat(ask(precommit(5, 0, 'B'))).isEqualTo("CONFLICT");
        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("REUSE");
    }

    /** The other signer may have signed something else there. */
    @Test
    void aRaiseDropsTheGuessesUpToIt() {
        taken(precommit(5, 0, 'A'));

        apply(new Command.Raise(KEY, endOf(5)));

        assertThat(key().guesses()).isEmpty();
        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("ROUND_REGRESSION");
    }

    @Test
    void aStateFileWithOtherBytesAtAGuessIsAConflict() {
        taken(precommit(5, 0, 'A'));
        Ask other = precommit(5, 0, 'B');

        assertThat(apply(new Command.Raise(
                                KEY, new Enrolment.Floor(other.position(), Optional.of(other.signBytes(CHAIN)))))
                        .answer())
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refused -> assertThat(refused.reason()).contains("5/0/precommit", "may have"));
    }

    @Test
    void aStateFileWithTheGuessedBytesKeepsThemReserved() {
        state = state.withVersion(4);
        Guess guess = taken(precommit(5, 0, 'A'));

        apply(new Command.Raise(KEY, signed(precommit(5, 0, 'A')), true));
        apply(new Command.Return(KEY, guess));

        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("REUSE");
        assertThat(ask(precommit(5, 0, 'B'))).isEqualTo("CONFLICT");
        assertThat(key().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.WAITING_CHAIN);
    }

    @Test
    void inVersionThreeAStateFileWithTheGuessedBytesDropsThem() {
        taken(precommit(5, 0, 'A'));

        Transition raised = apply(new Command.Raise(KEY, signed(precommit(5, 0, 'A')), true));

        assertThat(raised.answer())
                .isEqualTo(new Answer.Raised(precommit(5, 0, 'A').position(), false));
        assertThat(ask(precommit(5, 0, 'A'))).isEqualTo("STEP_REGRESSION");
        assertThat(key().doubt().orElseThrow().trust()).isEqualTo(MarkTrust.NONE);
    }

    @Test
    void atMostFourGuessesAreOpenAndSnapshotsKeepThem() throws Exception {
        for (int round = 0; round < Guess.MOST_OPEN; round++) {
            taken(precommit(5, round, 'A'));
        }

        assertThat(guess(precommit(6, 0, 'A'))).isEmpty();
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(state, 1, index)).state())
                .isEqualTo(state);
    }

    @Test
    void versionTwoHoldsNoGuesses() {
        taken(precommit(5, 0, 'A'));

        assertThatIllegalArgumentException().isThrownBy(() -> state.withVersion(2));
    }

    @Test
    void anUnconfirmedMarkAllowsNoGuessEvenWhereItAllowsASignature() {
        apply(new Command.Raise(KEY, endOf(8), true));

        assertThat(guess(prevote(9, 0, 'A'))).isEmpty();
        assertThat(ask(prevote(9, 0, 'A'))).isEqualTo("RESERVE");
    }

    /**
     * One run guesses, signs its guesses and returns them, while another member asks through the log and an operator
     * changes the mark. The run may be behind: it looks at an older ledger.
     */
    @Tag("random")
    @Property(tries = 2000)
    void nothingIsSignedTwice(@ForAll @Size(max = 60) List<@IntRange(max = 9999) Integer> steps) {
        enrol();
        Map<HeightRoundStep, ByteString> signed = new HashMap<>();
        Set<Guess> returned = new HashSet<>();
        Set<Guess> used = new HashSet<>();
        KeyState seenByRun = key();
        for (int step : steps) {
            Ask ask = new Ask(
                    step % 2 == 0
                            ? prevote(1, 0, 'A').step()
                            : precommit(1, 0, 'A').step(),
                    5 + step / 2 % 3,
                    step / 6 % 2,
                    "AB-".charAt(step / 12 % 3),
                    -1,
                    step / 36 % 2);
            switch (step / 72 % 8) {
                case 0, 1 -> guess(ask);
                case 2 -> seenByRun = key();
                case 3 -> {
                    KeyState seen = seenByRun;
                    for (Guess guess : seen.guesses()) {
                        if (!returned.contains(guess)) {
                            used.add(guess);
                            release(
                                    signed,
                                    guess.at(),
                                    seen.recent().at(guess.at()).orElseThrow().signBytes());
                        }
                    }
                }
                case 4 ->
                    seenByRun.guesses().stream()
                            .filter(guess -> !used.contains(guess))
                            .forEach(guess -> {
                                returned.add(guess);
                                apply(new Command.Return(KEY, guess));
                            });
                case 5 -> lower(ask.position(), false);
                default ->
                    Asks.released(((Answer.Decided) apply(new Command.Reserve(KEY, ask.on(CHAIN)))
                                            .answer())
                                    .decision())
                            .ifPresent(bytes -> release(signed, ask.position(), bytes));
            }
        }
    }

    private static void release(Map<HeightRoundStep, ByteString> signed, HeightRoundStep at, ByteString bytes) {
        assertThat(signed.merge(at, bytes, (first, second) -> first)).isEqualTo(bytes);
    }

    private void lower(HeightRoundStep to, boolean forget) {
        apply(new Command.Pause(ALL, new Pause(OptionalLong.empty())));
        apply(new Command.Lower(KEY, to, forget, "a test"));
        apply(new Command.Resume(ALL));
    }

    private Guess taken(Ask ask) {
        return guess(ask).orElseThrow();
    }

    /** The guess, if the ledger has taken it. */
    private Optional<Guess> guess(Ask ask) {
        Guess guess = new Guess(ask.position(), "a", RUN, number++);
        Answer answer =
                apply(new Command.Guess(KEY, guess, ask.signBytes(CHAIN))).answer();
        return ((Answer.Guessed) answer).taken() ? Optional.of(guess) : Optional.empty();
    }

    private String ask(Ask ask) {
        return Asks.outcome(
                ((Answer.Decided) apply(new Command.Reserve(KEY, ask.on(CHAIN))).answer()).decision());
    }

    private Transition apply(Command command) {
        try {
            Entry entry = CommandCodec.decode(CommandCodec.encode(new Entry(state.version(), command)));
            Transition transition = state.apply(entry, ++index);
            state = transition.next();
            return transition;
        } catch (UnknownEntryException e) {
            throw new AssertionError(e);
        }
    }

    private KeyState key() {
        return state.key(KEY).orElseThrow();
    }

    private static Enrolment.Floor endOf(long height) {
        return new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
    }

    private static Enrolment.Floor signed(Ask ask) {
        return new Enrolment.Floor(ask.position(), Optional.of(ask.signBytes(CHAIN)));
    }
}
