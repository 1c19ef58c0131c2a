package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.Precommit;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What the record of missed blocks needs from a commit.
 *
 * @param absent the key whose vote is missing; the first one if the chain has several
 * @param timeMs when the other validators precommitted, by their clocks; the block's time if votes have none
 */
@NullMarked
public record ReadBlock(
        long height,
        int round,
        BlockId id,
        BlockMark mark,
        Optional<KeyId> absent,
        long timeMs,
        int validators,
        int othersAbsent,
        String proposer) {
    /** @param marks of each of the cluster's keys. The most important one stands for the chain */
    static ReadBlock of(Commit commit, Map<KeyId, BlockMark> marks) {
        List<String> own = marks.keySet().stream().map(ReadBlock::address).toList();
        List<Instant> times = commit.precommits().entrySet().stream()
                .filter(vote -> !own.contains(vote.getKey()))
                .flatMap(vote -> vote.getValue().flatMap(Precommit::timestamp).stream())
                .sorted()
                .toList();
        Instant time = times.isEmpty() ? commit.time() : times.get(times.size() / 2);
        return new ReadBlock(
                commit.height(),
                commit.round(),
                commit.block(),
                marks.values().stream().max(Comparator.naturalOrder()).orElse(BlockMark.NOT_SEEN),
                marks.keySet().stream()
                        .filter(key -> marks.get(key) == BlockMark.MISSED)
                        .findFirst(),
                GoTime.isEncodable(time) ? time.toEpochMilli() : 0,
                commit.validatorCount(),
                commit.validatorCount()
                        - commit.signers().size()
                        - Collections.frequency(marks.values(), BlockMark.MISSED),
                commit.proposer());
    }

    /** An unfinished commit does not show that a vote is missing. */
    static BlockMark markOf(Commit commit, String address, boolean outsideTheSet) {
        if (commit.isFinal() && !commit.signers().contains(address)) {
            return outsideTheSet ? BlockMark.OUTSIDE : BlockMark.MISSED;
        }
        return commit.precommitOf(address)
                .map(vote -> vote.blockId().isNil() ? BlockMark.NIL : BlockMark.SIGNED)
                .orElse(BlockMark.NOT_SEEN);
    }

    static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).hex();
    }
}
