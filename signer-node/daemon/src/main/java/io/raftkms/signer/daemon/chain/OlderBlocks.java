package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.marks.evidence.RetryPause;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches the blocks below a row of compared commits for signatures of one key. A search that fails is repeated with
 * back-off, while new commits are compared.
 */
@NullMarked
final class OlderBlocks {
    /** Doubled twice after failures; comparing new blocks waits for it. */
    private static final Duration SEARCH = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(OlderBlocks.class);

    private final WatchedKey key;
    private final long rowStart;
    private final LongSupplier nanoTime;
    private final RetryPause retry;
    private boolean searched;
    private Optional<Problem> warning = Optional.empty();

    /** @param rowStart the first height whose commit is compared for this key */
    OlderBlocks(WatchedKey key, long rowStart, LongSupplier nanoTime) {
        this.key = key;
        this.rowStart = rowStart;
        this.nanoTime = nanoTime;
        this.retry = new RetryPause(nanoTime);
    }

    boolean isDue() {
        return !searched && retry.isOver();
    }

    /** The search stays due until the caller has acted on the result and calls {@link #conclude}. */
    ChainSignatures.Search search(ChainRpc node) throws InterruptedException {
        Duration limit = SEARCH.multipliedBy(1L << Math.min(retry.failures(), 2));
        return key.signatures().search(node, key.mark(), limit, nanoTime);
    }

    /** @param behind describes a node whose newest block is too old */
    void conclude(ChainSignatures.Search search, LongFunction<String> behind) {
        String chainId = key.key().chainId();
        Optional<String> trouble = search.trouble()
                .or(() ->
                        search.newest() < rowStart - 1 ? Optional.of(behind.apply(search.newest())) : Optional.empty());
        searched = trouble.isEmpty();
        warning = trouble.map(why -> ProblemKind.BLOCKS_NOT_SEARCHED.seen(
                "chain " + chainId + ": older blocks have not been searched for signatures of "
                        + key.address() + ", so the key's mark may be too low. The search will be retried. It failed"
                        + " with: " + why,
                RpcRepair.CHECK_NODE));
        if (!searched) {
            retry.failed();
            if (retry.failures() == 1) {
                warning.map(Problem::toString).ifPresent(LOG::warn);
            }
        } else if (retry.failures() > 0) {
            LOG.info("chain {}: older blocks have now been searched for signatures of {}", chainId, key.address());
        }
    }

    /** A problem while the last search has failed. */
    Optional<Problem> warning() {
        return warning;
    }
}
