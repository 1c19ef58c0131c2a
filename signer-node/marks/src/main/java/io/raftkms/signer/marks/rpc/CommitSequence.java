package io.raftkms.signer.marks.rpc;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The commits of consecutive blocks. The next few are requested early, because a fast chain makes a block in less time than
 * a call takes. If an early call fails or gives an unfinished commit, the commit is read as usual, so a node that limits its callers only loses the head
 * start. Not thread-safe.
 */
public final class CommitSequence {
    private final ChainRpc chain;
    private final long end;
    private final Map<Long, CompletableFuture<RpcReply>> early = new HashMap<>();
    private long next;
    private boolean readsEarly = true;

    /** @param end the first height that is not read */
    public CommitSequence(ChainRpc chain, long first, long end) {
        this.chain = chain;
        this.next = first;
        this.end = end;
    }

    /** The next commit, as {@link ChainRpc#commit} returns it. */
    public Commit next() throws IOException, InterruptedException {
        long height = next++;
        CompletableFuture<RpcReply> asked = early.remove(height);
        for (long later = next; readsEarly && later < end && later - next < NodeRpc.MOST_EARLY; later++) {
            early.computeIfAbsent(
                    later, one -> chain.preferred().askCommitEarly(one).orElse(null));
        }
        if (asked != null) {
            try {
                Commit commit = NodeRpc.commit(chain.chainId(), height, NodeRpc.await(asked));
                if (commit.isFinal()) {
                    return commit;
                }
            } catch (IOException _) {
                readsEarly = false;
                early.clear();
            }
        }
        return chain.commit(height);
    }
}
