package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.marks.confirm.ConfirmationRule.NewestBlock;
import io.raftkms.signer.marks.confirm.SeenVote;
import io.raftkms.signer.marks.evidence.RetryPause;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the recent commits of each known node of a chain by itself, for the leader's background work. The node that is
 * believed may be dead or stuck, or may leave a vote out.
 *
 * <p>Only votes whose signatures verify are passed on, so no node has to be trusted. A witness also says how far it is
 * itself. Nothing else follows from it: no height of the chain, no halt, no missing vote, and no sign that RPC works.
 * Each witness is read on another thread, so one that hangs delays nothing. One thread calls all methods.
 */
final class Witnesses {
    static final Witnesses NONE = new Witnesses(List.of(), Runnable::run, () -> 0);

    private static final Duration CALL = Duration.ofSeconds(3);
    /** A look begins no further commit after this time, so that a slow node still delivers what it has found. */
    private static final long LOOK_NANOS = Duration.ofSeconds(5).toNanos();

    private static final Logger LOG = LoggerFactory.getLogger(Witnesses.class);

    /**
     * A verified vote. Unless it has a time of its own, it counts as older than any watch, since the time of its block is
     * only the node's claim.
     *
     * @param newest the newest block of the node that has shown the vote
     */
    record Sighting(KeyId key, SeenVote vote, long newest, String node) {
        /** Whether the vote is from before a restart of the chain under the same id, as a believed block shows. */
        boolean contradicts(NewestBlock believed, Instant now) {
            long height = vote.at().height();
            return believed.rulesOut(height, now)
                    || (height > believed.height()
                            && vote.dated()
                            && vote.notBefore().isBefore(believed.time()));
        }
    }

    /** Acts on a vote. If this fails, the vote is offered again. */
    interface Judge {
        void judge(Sighting sighting) throws IOException, InterruptedException;
    }

    private final RepeatedFailures defects = new RepeatedFailures();
    private final List<Witness> nodes;
    private final Set<Witness> outdated = new HashSet<>();
    private final Set<String> misfits = new HashSet<>();
    private final Executor threads;
    private final LongSupplier nanoTime;

    /**
     * @param nodes a reader for each node
     * @param threads must not let a task that hangs stop the others
     */
    Witnesses(List<ChainRpc> nodes, Executor threads, LongSupplier nanoTime) {
        this.nodes = nodes.stream().map(node -> new Witness(node, nanoTime)).toList();
        this.threads = threads;
        this.nanoTime = nanoTime;
    }

    /** The nodes behind the relays, and the addresses. A node that is the only one to be believed is read anyway. */
    static Witnesses of(RpcSources all, ChainReaders readers, Executor threads, LongSupplier nanoTime) {
        List<RpcSources> nodes = all.eachNode();
        List<RpcSources> believed = nodes.stream()
                .filter(node -> node.usesRelays() == all.usesRelays())
                .toList();
        return new Witnesses(
                nodes.stream()
                        .filter(node -> !believed.equals(List.of(node)))
                        .map(node -> readers.reader(node, CALL))
                        .toList(),
                threads,
                nanoTime);
    }

    /**
     * Begins to read the commits that were not read before, of each node that is idle and has not just failed.
     *
     * @param keys without any, only the status is read
     * @param depth how far below a node's newest block to read
     * @param wanted the heights to read; other threads call it
     * @param patience how long to wait for these nodes; later findings are kept for {@link #offer}
     */
    void look(List<KeyId> keys, int depth, LongPredicate wanted, Duration patience) throws InterruptedException {
        List<Witness> idle = nodes.stream().filter(Witness::isIdle).toList();
        CountDownLatch ended = new CountDownLatch(idle.size());
        try {
            for (Witness node : idle) {
                if (outdated.remove(node)) {
                    node.read.clear();
                    node.readAsNewest = 0;
                }
                node.look = CompletableFuture.runAsync(() -> node.read(keys, depth, wanted, nanoTime), threads)
                        .whenComplete((_, defect) -> {
                            if (defect == null) {
                                defects.end(node.rpc);
                            } else if (defects.isNew(node.rpc, defect.toString())) {
                                LOG.error("chain {}: the read of node {} failed", node.rpc.chainId(), node.rpc, defect);
                            }
                        });
                CompletableFuture<Void> unused = node.look.whenComplete((_, _) -> ended.countDown());
            }
        } catch (RejectedExecutionException _) {
            return;
        }
        if (!ended.await(patience.toNanos(), TimeUnit.NANOSECONDS)) {
            LOG.trace("the reads of other nodes continue in the background");
        }
    }

    /** The heights that were read may have other blocks now. Running looks go on, and their findings are still offered. */
    void readAgain() {
        outdated.addAll(nodes);
    }

    /** Whether a vote does not fit the chain, and must not be acted on. Names each such node once in the log. */
    boolean isMisfit(Sighting sighting, Optional<NewestBlock> believed, Instant now) {
        boolean misfit =
                believed.filter(block -> sighting.contradicts(block, now)).isPresent();
        if (misfit && misfits.add(sighting.node())) {
            LOG.warn(
                    "chain {}: node {} shows a vote of the key at height {} that does not fit the chain, so the vote is"
                            + " ignored. Check whether that node still has the blocks from before a restart of the chain",
                    sighting.key().chainId(),
                    sighting.node(),
                    sighting.vote().at().height());
        }
        return misfit;
    }

    /** The status of each node that has answered its last look. */
    List<NodeStatus> answers() {
        return nodes.stream().flatMap(node -> node.rpc.answers().stream()).toList();
    }

    /** Hands over the votes of the looks that have ended, each node's in ascending order. */
    void offer(Judge judge) throws IOException, InterruptedException {
        for (Witness node : nodes) {
            while (node.look.isDone() && !node.found.isEmpty()) {
                judge.judge(node.found.getFirst());
                node.found.removeFirst();
            }
        }
    }

    /** While its look runs, only that look's thread uses the other fields. */
    private static final class Witness {
        private final ChainRpc rpc;
        private final RetryPause retry;
        private final Deque<Sighting> found = new ArrayDeque<>();
        /** The heights below the newest block whose commits were read. */
        private final NavigableSet<Long> read = new TreeSet<>();

        private long readAsNewest;
        private CompletableFuture<Void> look = CompletableFuture.completedFuture(null);

        Witness(ChainRpc rpc, LongSupplier nanoTime) {
            this.rpc = rpc;
            this.retry = new RetryPause(nanoTime);
        }

        boolean isIdle() {
            return look.isDone() && found.isEmpty() && retry.isOver();
        }

        /** A node that is catching up is read too: what a key has signed in an old block, it has signed. */
        void read(List<KeyId> keys, int depth, LongPredicate wanted, LongSupplier nanoTime) {
            long began = nanoTime.getAsLong();
            try {
                NodeStatus status = rpc.status();
                if (keys.isEmpty()) {
                    retry.reset();
                    return;
                }
                long newest = status.height();
                read.removeIf(height -> height < newest - depth || height >= newest);
                for (long height : unread(status, depth, wanted)) {
                    if (nanoTime.getAsLong() - began > LOOK_NANOS) {
                        break;
                    }
                    note(rpc.commit(height), keys, newest);
                    retry.reset();
                }
                retry.reset();
            } catch (IOException _) {
                retry.failed();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        /** The unfinished commit of the newest block counts too, since a halted chain never completes it. */
        private List<Long> unread(NodeStatus status, int depth, LongPredicate wanted) {
            List<Long> heights = new ArrayList<>();
            for (int below = depth; below >= 0; below--) {
                long height = status.height() - below;
                boolean known = below == 0 ? height == readAsNewest : read.contains(height);
                if (height >= Math.max(1, status.earliest()) && !known && wanted.test(height)) {
                    heights.add(height);
                }
            }
            return heights;
        }

        private void note(Commit commit, List<KeyId> keys, long newest) {
            for (KeyId key : keys) {
                new KeyVotes(key)
                        .in(commit)
                        .filter(vote -> !vote.onlyClaimed())
                        .map(vote -> vote.dated()
                                ? vote
                                : new SeenVote(vote.at(), vote.signBytes(), Instant.MIN, false, false))
                        .ifPresent(vote -> found.addLast(new Sighting(key, vote, newest, rpc.toString())));
            }
            if (commit.height() == newest) {
                readAsNewest = newest;
            } else {
                read.add(commit.height());
            }
        }
    }
}
