package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;

/**
 * Records that a key was handed to another signer, which may have continued signing from this position. This cluster
 * never signs a new message at or below the position. Importing the other signer's state lifts the seal, but this
 * record is kept. Only a {@link Lowering} that forgets the reservations moves a lifted seal down.
 *
 * @param at the mark at which the key was sealed
 * @param lifted whether the key has been unsealed
 */
public record Seal(HeightRoundStep at, boolean lifted) {
    public Seal {
        Objects.requireNonNull(at, "at");
    }
}
