package io.raftkms.signer.marks.confirm;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.time.Instant;

/**
 * A precommit of a key in a commit of its chain.
 *
 * @param notBefore the vote's own time; if votes have no time, that of its block
 * @param dated whether the vote has a time of its own
 * @param onlyClaimed true if the vote is part of an aggregate, so that the RPC node could have invented it; otherwise its
 *     signature was verified
 */
public record SeenVote(
        HeightRoundStep at, ByteString signBytes, Instant notBefore, boolean dated, boolean onlyClaimed) {
    /** A vote of which a search kept only the position. Without a time, it counts as older than any watch. */
    public static SeenVote found(HeightRoundStep at, boolean onlyClaimed) {
        return new SeenVote(at, ByteString.EMPTY, Instant.MIN, false, onlyClaimed);
    }
}
