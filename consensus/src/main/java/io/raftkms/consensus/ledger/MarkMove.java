package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;

/**
 * Reports that an entry set the mark of a key, so that the watermark file can record it.
 *
 * @param at the new mark
 * @param signBytes the bytes reserved at the new mark; empty if none are known
 */
public record MarkMove(KeyId key, HeightRoundStep at, ByteString signBytes, MarkMoveKind kind) {

    public MarkMove {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(at, "at");
        Objects.requireNonNull(signBytes, "signBytes");
        Objects.requireNonNull(kind, "kind");
    }
}
