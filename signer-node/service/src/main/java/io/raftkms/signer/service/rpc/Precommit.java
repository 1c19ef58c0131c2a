package io.raftkms.signer.service.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.Step;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A validator's precommit in a commit. Nothing about it is verified: any node can claim it.
 *
 * @param blockId the block, or {@link BlockId#NIL}
 */
public record Precommit(long height, long round, BlockId blockId, Instant timestamp, ByteString signature) {
    /** {@code BlockIDFlagCommit}: the vote is for the block; any other vote in a commit is for nil. */
    private static final int FOR_THE_BLOCK = 2;

    /** The vote that the signature has to cover. */
    public CanonicalVote vote(String chainId) {
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, round, blockId, timestamp, chainId);
    }

    /**
     * Reads one entry of {@code signatures}; empty if something that was signed is missing or malformed.
     *
     * @param commit the whole commit, which contains round and block
     */
    static Optional<Precommit> parse(long height, JsonNode commit, JsonNode one) {
        try {
            boolean forTheBlock = one.path("block_id_flag").asInt() == FOR_THE_BLOCK;
            BlockId block = forTheBlock ? blockId(commit.path("block_id")) : BlockId.NIL;
            Instant timestamp = Instant.parse(one.path("timestamp").asText());
            byte[] signature = Base64.getDecoder().decode(one.path("signature").asText());
            if (!GoTime.isEncodable(timestamp)) {
                return Optional.empty();
            }
            long round = commit.path("round").asLong();
            return Optional.of(new Precommit(height, round, block, timestamp, ByteString.copyFrom(signature)));
        } catch (IllegalArgumentException | DateTimeException malformed) {
            return Optional.empty();
        }
    }

    /** @throws IllegalArgumentException if a hash is not hexadecimal */
    static BlockId blockId(JsonNode id) {
        JsonNode parts = id.path("parts");
        return new BlockId(hash(id), parts.path("total").asLong(), hash(parts));
    }

    private static ByteString hash(JsonNode parent) {
        return ByteString.copyFrom(HexFormat.of().parseHex(parent.path("hash").asText()));
    }
}
