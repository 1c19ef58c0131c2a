package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.Precommit;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What the record of missed blocks needs from a commit.
 *
 * @param absent the key whose vote is missing; the first one if the chain has several
 * @param timeMs when the other validators precommitted, by their clocks; the block's time if votes have none
 */
@NullMarked
public record ReadBlock(long height, int round, BlockId id, BlockMark mark, Optional<KeyId> absent, long timeMs) {
    /** @param own the addresses of the cluster's keys */
    static ReadBlock of(Commit commit, BlockMark mark, Optional<KeyId> absent, Collection<String> own) {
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
                mark,
                absent,
                GoTime.isEncodable(time) ? time.toEpochMilli() : 0);
    }
}
