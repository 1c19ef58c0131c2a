package io.raftkms.consensus.storage;

import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import org.jspecify.annotations.NullMarked;

/** A step of a guess that {@link SignedGuesses} records. */
@NullMarked
public sealed interface GuessChange {
    KeyId key();

    Guess guess();

    /** A run makes the guess. */
    record Making(KeyId key, Guess guess) implements GuessChange {}

    /** A signature for the guess may be released. */
    record Signing(KeyId key, Guess guess) implements GuessChange {}
}
