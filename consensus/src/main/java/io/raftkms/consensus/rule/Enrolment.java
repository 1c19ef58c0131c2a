package io.raftkms.consensus.rule;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;
import java.util.Optional;

/**
 * The position above which a key begins to sign on a chain. Stored permanently, so that a repeated enrolment with the
 * same values can be recognised.
 */
public sealed interface Enrolment {
    /** The first mark. */
    HeightRoundStep mark();

    /**
     * A chain on which the key has never signed.
     *
     * @param initialHeight first height of the chain, from 1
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
     * Nothing at or below this position is ever signed, except the given bytes themselves, if they are known.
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
            // This also limits the length.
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
