package io.raftkms.signer.marks.rpc;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.Step;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * A validator's precommit in a commit. Nothing about it is verified: any node can claim it.
 *
 * @param blockId the block, or {@link BlockId#NIL}
 * @param timestamp empty on a network whose votes have no time
 * @param blockTime in the header of the block at this height
 * @param aggregated whether the commit has one signature for all validators that voted alike. Then {@code signature} is
 *     that aggregate or empty, and verifies under one key only if no other validator voted alike
 */
public record Precommit(
        long height,
        long round,
        BlockId blockId,
        Optional<Instant> timestamp,
        Instant blockTime,
        ByteString signature,
        boolean aggregated) {
    /** {@code BlockIDFlagCommit}: the vote is for the block; any other vote in a commit is for nil. */
    private static final int FOR_THE_BLOCK = 2;

    private static final int NANO_DIGITS = 9;

    /** The vote that the signature has to cover. */
    public CanonicalVote vote(String chainId) {
        CanonicalVote vote = new CanonicalVote(
                Step.PRECOMMIT.messageType(), height, round, blockId, timestamp.orElse(GoTime.ZERO), chainId);
        return timestamp.isPresent() ? vote : vote.undated();
    }

    /** The vote's own time, or else that of its block, which is not later. */
    public Instant notBefore() {
        return timestamp.orElse(blockTime);
    }

    /**
     * Reads one entry of {@code signatures}; empty if something that was signed is missing or malformed.
     *
     * @param commit the whole commit, which contains the round
     * @param committed its block, if that is readable; all precommits share it
     * @param seconds see {@link #time}
     */
    static Optional<Precommit> parse(
            long height,
            Instant blockTime,
            JsonNode commit,
            Optional<BlockId> committed,
            JsonNode one,
            Map<String, Instant> seconds) {
        try {
            int flag = one.path("block_id_flag").asInt(0);
            int stockFlag = Network.stockCommitFlag(flag);
            Optional<BlockId> block = stockFlag != FOR_THE_BLOCK
                    ? Optional.of(BlockId.NIL)
                    : one.has("block_id") ? readableBlockId(one) : committed;
            Instant timestamp = time(one.path("timestamp").asString(""), seconds);
            byte[] signature = Base64.getDecoder().decode(one.path("signature").asString(""));
            if (block.isEmpty() || !GoTime.isEncodable(timestamp)) {
                return Optional.empty();
            }
            return Optional.of(new Precommit(
                    height,
                    commit.path("round").asLong(0),
                    block.get(),
                    Optional.of(timestamp).filter(time -> !time.equals(GoTime.ZERO)),
                    blockTime,
                    ByteString.copyFrom(signature),
                    stockFlag != flag));
        } catch (IllegalArgumentException | DateTimeException _) {
            return Optional.empty();
        }
    }

    /** As {@link Instant#parse}, which is slow. The votes of a commit share a few whole seconds, so each is parsed once. */
    static Instant time(String text, Map<String, Instant> seconds) {
        int point = text.indexOf('.');
        int digits = text.length() - point - 2;
        if (point < 0 || digits < 1 || digits > NANO_DIGITS || !text.endsWith("Z")) {
            return Instant.parse(text);
        }
        int nanos =
                Integer.parseInt("0" + text.substring(point + 1, text.length() - 1) + "0".repeat(NANO_DIGITS - digits));
        return seconds.computeIfAbsent(text.substring(0, point), whole -> Instant.parse(whole + "Z"))
                .plusNanos(nanos);
    }

    /** The field {@code block_id}; empty if it is malformed. */
    static Optional<BlockId> readableBlockId(JsonNode parent) {
        try {
            return Optional.of(blockId(parent.path("block_id")));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** @throws IllegalArgumentException if a hash is not hexadecimal */
    static BlockId blockId(JsonNode id) {
        JsonNode parts = id.path("parts");
        return new BlockId(hash(id), parts.path("total").asLong(0), hash(parts));
    }

    private static ByteString hash(JsonNode parent) {
        return ByteString.copyFrom(HexFormat.of().parseHex(parent.path("hash").asString("")));
    }
}
