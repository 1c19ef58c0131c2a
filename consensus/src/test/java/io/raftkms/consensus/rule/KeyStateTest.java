package io.raftkms.consensus.rule;

import static io.raftkms.consensus.rule.Ask.prevote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Invariants and transitions of a key's state that are hard to reach or observe through ledger commands. */
class KeyStateTest {
    private static final String CHAIN = "chain-a";
    private static final KeyId KEY =
            new KeyId(CHAIN, new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[32])));

    private final KeyState fresh = KeyState.enrolled(KEY, new Enrolment.NewChain(1));
    private final KeyState signed = fresh.reserved(vote(5));

    @Test
    void plannedPauseStopsRawBytesAfterTheLastPrecommitBeforeIt() {
        String chain = KEY.chainId();
        KeyState key =
                KeyState.enrolled(KEY, new Enrolment.NewChain(9)).with(Optional.of(new Pause(OptionalLong.of(10))));
        assertThat(key.pausedForRawBytes()).isFalse();

        key = key.reserved(Ask.precommit(9, 0, Ask.NIL).on(chain));
        assertThat(key.pausedForRawBytes()).isTrue();
        assertThat(key.reserved(Ask.proposal(9, 1, 'A').on(chain)).pausedForRawBytes())
                .isFalse();
    }

    @Test
    void isPausedOnlyOnceTheMarkReachesThePause() {
        assertThat(signed.paused()).isFalse();
        assertThat(KeyStates.paused(signed, new Pause(OptionalLong.of(9))).paused())
                .isFalse();
        assertThat(KeyStates.paused(signed, new Pause(OptionalLong.of(5))).paused())
                .isTrue();
    }

    @Test
    void isUnusedUntilTheMarkMovesOrSomethingIsReserved() {
        assertThat(fresh.unused()).isTrue();
        assertThat(KeyState.enrolled(KEY, floor(vote(5))).unused()).isTrue();
        assertThat(signed.unused()).isFalse();
        assertThat(guessed(fresh, 5).unused()).isFalse();
    }

    @Test
    void anUnconfirmedMarkCannotHaveAJump() {
        KeyState unconfirmed = signed.doubted(MarkTrust.NONE, 1);

        assertThatIllegalArgumentException().isThrownBy(() -> unconfirmed.jumped(vote(900_000), 1, 2));
    }

    @Test
    void guessesMustAscendAboveTheMarkAndHaveReservations() {
        KeyState open = guessed(signed, 7);

        assertThatIllegalArgumentException().isThrownBy(() -> signed.guessed(guess(5), vote(6)));
        assertThatIllegalArgumentException().isThrownBy(() -> guessed(open, 6));
        assertThatIllegalArgumentException().isThrownBy(() -> open.guessed(guess(8), vote(9)));
        assertThatIllegalArgumentException().isThrownBy(() -> guessed(signed, 6, 7, 8, 9, 10));
    }

    @Test
    void aReservedPositionIsGrantedAgainOnlyForAnOpenGuessWithTheSameBytes() {
        KeyState open = guessed(signed, 6);
        KeyState lowered = KeyStates.withMark(signed, HeightRoundStep.endOf(2));

        assertThat(open.reserved(vote(6))).isEqualTo(signed.reserved(vote(6)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> open.reserved(prevote(6, 0, 'B').on(CHAIN)));
        assertThatIllegalArgumentException().isThrownBy(() -> lowered.reserved(vote(5)));
    }

    @Test
    void returningAGuessKeepsTheOtherGuessesAndReservations() {
        assertThat(guessed(signed, 6, 7).returned(guess(6))).isEqualTo(guessed(signed, 7));
    }

    @Test
    void aRaiseDropsTheGuessAtItsFloorAndKeepsHigherGuesses() {
        KeyState raised = guessed(signed, 6, 7).raised(new Enrolment.Floor(vote(6).at(), Optional.empty()));

        assertThat(raised.guesses()).containsExactly(guess(7));
        assertThat(raised.reservations()).containsExactly(vote(5), vote(7));
    }

    @Test
    void aRaiseNeverReplacesReservedBytes() {
        KeyState lowered = KeyStates.withMark(signed, HeightRoundStep.endOf(2));

        assertThat(lowered.raised(floor(prevote(5, 0, 'B').on(CHAIN))).reservations())
                .containsExactly(vote(5));
    }

    @Test
    void confirmingTheHeightOfTheMarkMovesNeitherMarkNorHorizon() {
        assertThat(signed.doubted(MarkTrust.NONE, 1).confirmed(5)).isEqualTo(signed);
    }

    @Test
    void theMarkCannotBeLoweredWithoutAReservationBelowIt() {
        assertThat(fresh.lowestMark()).isEqualTo(fresh.mark());
        assertThat(guessed(fresh, 5).lowestMark()).isEqualTo(fresh.mark());
        assertThat(signed.lowestMark()).isEqualTo(signed.mark());
    }

    @Test
    void aLoweringThatKeepsTheReservationsKeepsTheHorizon() {
        Lowering lowering = new Lowering(1, vote(6).at(), vote(5).at(), false, "a test");

        assertThat(signed.reserved(vote(6)).lowered(lowering).horizon()).isEqualTo(fresh.mark());
    }

    private static KeyState guessed(KeyState from, long... heights) {
        KeyState state = from;
        for (long height : heights) {
            state = state.guessed(guess(height), vote(height));
        }
        return state;
    }

    private static Guess guess(long height) {
        return new Guess(vote(height).at(), "a", 1, height);
    }

    private static Reservation vote(long height) {
        return prevote(height, 0, 'A').on(CHAIN);
    }

    private static Enrolment.Floor floor(Reservation last) {
        return new Enrolment.Floor(last.at(), Optional.of(last.signBytes()));
    }
}
