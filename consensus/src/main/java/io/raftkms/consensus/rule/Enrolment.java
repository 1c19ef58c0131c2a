package io.raftkms.consensus.rule;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;
import java.util.Optional;

/**
 * The position above which a key begins to sign on a chain. Stored permanently, so that a repeated enrollment with the
 * same values can be recognized.
 */
public sealed interface Enrolment {
    /** The first mark. */
    HeightRoundStep mark();

    /**
     * A chain on which the key has never signed.
     *
     * @param initialHeight first height of the chain, starting at 1
     */
    record NewChain(long initialHeight) implements Enrolment {
        public NewChain {
            if (initialHeight < 1) {
                throw new IllegalArgumentException(
                        "the initial height of a chain must be at least 1, not " + initialHeight);
            }
        }

        @Override
        public HeightRoundStep mark() {
            return HeightRoundStep.endOf(initialHeight - 1);
        }

        @Override
        public String toString() {
            return "new chain from height " + initialHeight;
        }
    }

    /**
     * A position at or below which no new message is signed. If the bytes signed at this position are known, they may
     * be signed again.
     *
     * @param at the position, with a height of at least 1; for a key that has signed nothing, use {@link NewChain}
     * @param signBytes the bytes signed at exactly this position, if a signature proves them; the ledger refuses bytes
     *     for any other position
     */
    record Floor(HeightRoundStep at, Optional<ByteString> signBytes) implements Enrolment {
        public Floor {
            Objects.requireNonNull(signBytes, "signBytes");
            if (at.height() < 1) {
                throw new IllegalArgumentException("the height of a floor must be at least 1, not " + at);
            }
            // The constructor of Reservation checks the length.
            signBytes.ifPresent(bytes -> new Reservation(at, bytes));
        }

        @Override
        public HeightRoundStep mark() {
            return at;
        }

        @Override
        public String toString() {
            return "floor " + at.asMark() + (signBytes.isPresent() ? " with its sign bytes" : "");
        }
    }
}
