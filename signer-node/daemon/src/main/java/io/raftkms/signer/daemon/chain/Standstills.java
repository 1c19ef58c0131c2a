package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Remedy;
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
    /** A search reads up to sixty commits, one after another, and the node may have just started. */
    private static final Duration SEARCH = Duration.ofSeconds(15);

    /** More than any rollback has discarded. */
    private static final long SEARCHED_BLOCKS = 20_000;

    private Standstills() {}

    /**
     * Empty if the node no longer has the key's last vote, or if commits name no signers. Blocks.
     *
     * @throws IOException if the search has not finished
     */
    static Optional<Standstill> find(
            ChainSignatures signatures, ChainRpc chain, NodeStatus newest, LongSupplier nanoTime)
            throws IOException, InterruptedException {
        if (newest.height() < 2 || !chain.commit(newest.height() - 1).namesItsSigners()) {
            return Optional.empty();
        }
        HeightRoundStep from = HeightRoundStep.endOf(Math.max(0, newest.height() - SEARCHED_BLOCKS));
        ChainSignatures.Search search = signatures.search(chain, from, SEARCH, nanoTime);
        if (search.trouble().isPresent()) {
            throw new IOException("the search for the key's last vote has failed: "
                    + search.trouble().get() + ". If the chain was not rolled back since that vote, `"
                    + Remedy.named("state confirm") + "` with --not-rolled-back skips the search");
        }
        Optional<Long> last = search.highest()
                .map(HeightRoundStep::height)
                // The first block has the time of the genesis file.
                .filter(height -> height > 1);
        if (last.isEmpty()) {
            return Optional.empty();
        }
        long vote = last.get();
        Instant before = chain.commit(vote).time();
        Instant after = chain.commit(Math.min(vote + Standstill.BLOCKS, newest.height()))
                .time();
        return Optional.of(new Standstill(
                vote,
                Duration.between(before, after),
                HaltedChain.usualInterval(chain, newest.earliest(), vote, before)));
    }
}
