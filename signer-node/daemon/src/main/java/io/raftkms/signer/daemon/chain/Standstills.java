package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.marks.confirm.Standstill;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.marks.rpc.HaltedChain;
import io.raftkms.signer.marks.rpc.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Reads the {@link Standstill} after a key's last vote. */
@NullMarked
final class Standstills {
    /** Each block without a confirmation is a missed one. */
    private static final Duration SEARCH = Duration.ofSeconds(2);

    /** More than any rollback has discarded. */
    private static final long SEARCHED_BLOCKS = 20_000;

    private Standstills() {}

    /** Empty if the key has missed no block, or if the node does not show its last vote. Blocks. */
    static Optional<Standstill> find(
            KeyState key, ChainSignatures signatures, ChainRpc chain, NodeStatus newest, LongSupplier nanoTime)
            throws IOException, InterruptedException {
        HeightRoundStep from = HeightRoundStep.endOf(Math.max(0, newest.height() - SEARCHED_BLOCKS));
        Optional<Long> last = signatures
                .search(chain, from, SEARCH, nanoTime)
                .highest()
                .map(HeightRoundStep::height)
                // The first block has the time of the genesis file.
                .filter(height -> height > 1 && Standstill.missedBlocks(key, height));
        if (last.isEmpty()) {
            return Optional.empty();
        }
        long vote = last.get();
        Instant before = chain.commit(vote).time();
        Instant after = chain.commit(Math.min(vote + Standstill.BLOCKS, newest.height()))
                .time();
        return Optional.of(new Standstill(
                vote, Duration.between(before, after), HaltedChain.interval(chain, newest.earliest(), vote, before)));
    }
}
