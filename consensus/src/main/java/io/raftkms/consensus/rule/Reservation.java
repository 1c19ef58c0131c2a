package io.raftkms.consensus.rule;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;

/**
 * The right to sign exactly these bytes at exactly this position, or a request for that right. Only {@link
 * DoubleSignRule} checks that the bytes match the position.
 *
 * @param at height, round and step
 * @param signBytes canonical sign bytes of a vote or proposal, length prefix included; at most
 *     {@value #MAX_SIGN_BYTES} bytes
 */
public record Reservation(HeightRoundStep at, ByteString signBytes) {
    /** Far more than the longest canonical proposal, which is about 290 bytes with a chain id of 50 characters. */
    public static final int MAX_SIGN_BYTES = 512;

    public Reservation {
        Objects.requireNonNull(at, "at");
        if (signBytes.isEmpty() || signBytes.size() > MAX_SIGN_BYTES) {
            throw new IllegalArgumentException(
                    "sign bytes must be 1-" + MAX_SIGN_BYTES + " bytes long, not " + signBytes.size());
        }
    }

    /** Whether the bytes are those of a vote for nil. */
    boolean isForNil() {
        return CanonicalMessage.parse(signBytes).orElse(null) instanceof CanonicalVote vote
                && vote.blockId().isNil();
    }
}
