package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;

/** States of a key that would otherwise need a long history. */
public final class KeyStates {
    private KeyStates() {}

    /** The same reservations with another mark, as after a raise or a lowering. */
    public static KeyState withMark(KeyState from, HeightRoundStep mark) {
        return new KeyState(
                from.key(),
                from.enrolment(),
                mark,
                from.recent(),
                HeightRoundStep.ZERO,
                from.seal(),
                from.pause(),
                from.lowering(),
                from.doubt(),
                from.jump(),
                from.guesses().stream()
                        .filter(guess -> guess.at().compareTo(mark) > 0)
                        .toList());
    }

    public static KeyState withRecent(KeyState from, RecentReservations recent) {
        return new KeyState(
                from.key(),
                from.enrolment(),
                from.mark(),
                recent,
                from.horizon(),
                from.seal(),
                from.pause(),
                from.lowering(),
                from.doubt(),
                from.jump(),
                from.guesses().stream()
                        .filter(guess -> recent.at(guess.at()).isPresent())
                        .toList());
    }

    public static KeyState sealed(KeyState from) {
        return from.closed();
    }

    public static KeyState paused(KeyState from, Pause pause) {
        return from.with(Optional.of(pause));
    }
}
