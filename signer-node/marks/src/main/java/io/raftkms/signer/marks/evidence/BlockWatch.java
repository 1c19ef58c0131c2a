package io.raftkms.signer.marks.evidence;

import io.raftkms.consensus.chain.RpcEvidence;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.marks.confirm.SecondSignerRule;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.NodeRpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Watches new blocks for signatures of a key, while no signer that we know of uses the key. A signature proves that
 * another signer is running. The absence of signatures proves little, and does not replace fencing.
 */
public final class BlockWatch {

    /** All nodes may be unreachable at once for this long, for example while the only node restarts. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final List<NodeRpc> given;
    private final String chainId;
    private final Duration between;

    private final Poller poller;

    /**
     * @param nodes one or more nodes of the chain; the watch goes on as long as one of them answers
     * @param between pause between two checks
     */
    public BlockWatch(List<NodeRpc> nodes, String chainId, Duration between, Poller poller) {
        this.given = List.copyOf(nodes);
        this.chainId = chainId;
        this.between = between;

        this.poller = poller;
    }

    /** With this clock, and the system's sleep. */
    public BlockWatch(List<NodeRpc> nodes, String chainId, Duration between, LongSupplier nanoTime) {
        this(nodes, chainId, between, new Poller(nanoTime, Poller.SYSTEM.sleep()));
    }

    /**
     * Returns after this many new blocks without a signature of the validator.
     *
     * @param address upper-case hex
     * @param limit time limit, after which the watch ends without a result
     * @throws CommandException {@code FOREIGN_SIGNATURE} at the first block with a signature of the validator.
     *     {@code WATCH_NOT_DONE} if at the start no node answers that is on this chain and not catching up, if later no
     *     node answers for a minute, or when the time limit is over
     */
    public void watch(String address, int blocks, Duration limit, WatchProgress progress) {
        WatchedNodes watched = new WatchedNodes(progress::trouble);
        Poller.Wait wait = poller.start(limit);
        try {
            long next = firstTelling(watched.newest());
            long end = next + blocks;
            while (next < end) {
                if (wait.isOver()) {
                    throw notDone("after " + limit.toSeconds() + " s, " + (end - next) + " blocks were still missing");
                }
                switch (watched.check(address, next)) {
                    case SIGNED -> throw foreign(address, next);
                    case ABSENT -> progress.noSignature(next++);
                    case NOT_KNOWN_YET -> poller.sleep().sleep(between);
                }
            }
        } catch (IOException e) {
            throw notDone("the node's RPC failed: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw notDone("the command was interrupted");
        }
    }

    /** The first block in which a signature proves a running signer. Earlier blocks can hold a stopped signer's last votes. */
    private static long firstTelling(long newest) {
        RpcEvidence start = SecondSignerRule.Watch.afterBlock(newest).start();
        return LongStream.iterate(newest, height -> height + 1)
                .filter(start::isPastLastVotes)
                .findFirst()
                .orElseThrow();
    }

    private CommandException foreign(String address, long height) {
        return new CommandException(
                MessageCode.FOREIGN_SIGNATURE,
                "the commit of block " + height + " on chain " + chainId + " contains a signature by " + address);
    }

    private static CommandException notDone(String why) {
        return new CommandException(MessageCode.WATCH_NOT_DONE, why);
    }

    /**
     * Several nodes of one chain. Any of them may be behind, fail or send nonsense, as long as another one answers. An
     * address may stand for several nodes, so one answer may be older than the one before it. A problem with a node is
     * reported once, when it begins.
     */
    private final class WatchedNodes {
        /** A healthy node may be this many blocks below the height in question. */
        private static final long USUAL_DISTANCE = 5;

        private final Consumer<String> trouble;
        /** The node that answered last is asked first, since a node that hangs costs its whole timeout each time. */
        private final List<NodeRpc> nodes = new ArrayList<>(given);

        /** For a node that has failed, and that is only needed as a further witness. */
        private final Map<NodeRpc, RetryPause> pauses = new HashMap<>();

        private final Set<NodeRpc> failing = new HashSet<>();
        private final Set<NodeRpc> behind = new HashSet<>();
        private Poller.Wait silence = poller.start(PATIENCE);

        /** @param trouble receives a line about each node that begins to fail or falls behind */
        WatchedNodes(Consumer<String> trouble) {
            this.trouble = trouble;
        }

        /**
         * Height of the newest block that any of the nodes has.
         *
         * @throws IOException with every node's reason, if none of them is usable
         */
        long newest() throws IOException, InterruptedException {
            List<String> reasons = new ArrayList<>();
            OptionalLong newest = OptionalLong.empty();
            for (NodeRpc node : nodes) {
                try {
                    newest = OptionalLong.of(Math.max(newest.orElse(0), node.newest(chainId)));
                } catch (IOException e) {
                    reasons.add(node + ": " + e.getMessage());
                    failing.add(node);
                    pause(node).failed();
                }
            }
            if (newest.isEmpty()) {
                throw new IOException(String.join("; ", reasons));
            }
            reasons.forEach(trouble);
            silence = poller.start(PATIENCE);
            return newest.getAsLong();
        }

        /** What is known about a validator's precommit for a block. */
        enum Sighting {
            SIGNED,
            /** The next block exists, and its commit has no precommit of the validator. */
            ABSENT,
            NOT_KNOWN_YET
        }

        /**
         * Looks for a validator's precommit. One node's commit with it outweighs another's without it.
         *
         * @param address upper-case hex
         * @throws IOException if all nodes have failed for too long
         */
        Sighting check(String address, long height) throws IOException, InterruptedException {
            List<String> reasons = new ArrayList<>();
            Sighting found = Sighting.NOT_KNOWN_YET;
            for (NodeRpc node : List.copyOf(nodes)) {
                boolean skip = switch (found) {
                    case SIGNED -> true;
                    case ABSENT -> !pause(node).isOver();
                    case NOT_KNOWN_YET -> false;
                };
                if (skip) {
                    continue;
                }
                try {
                    Sighting sighting = check(node, address, height);
                    silence = poller.start(PATIENCE);
                    if (sighting != Sighting.NOT_KNOWN_YET) {
                        failing.remove(node);
                        behind.remove(node);
                        nodes.remove(node);
                        nodes.addFirst(node);
                        pause(node).reset();
                        found = sighting;
                    }
                } catch (IOException e) {
                    pause(node).failed();
                    reasons.add(node + ": " + e.getMessage());
                    if (failing.add(node)) {
                        trouble.accept(node + ": " + e.getMessage() + "; retrying");
                    }
                }
            }
            if (reasons.size() == nodes.size() && silence.isOver()) {
                throw new IOException(
                        "no node has answered for " + PATIENCE.toSeconds() + " s; " + String.join("; ", reasons));
            }
            return found;
        }

        private RetryPause pause(NodeRpc node) {
            return pauses.computeIfAbsent(node, _ -> new RetryPause(poller.nanoTime()));
        }

        private Sighting check(NodeRpc node, String address, long height) throws IOException, InterruptedException {
            long newest = node.newest(chainId);
            if (newest < height - USUAL_DISTANCE && behind.add(node)) {
                trouble.accept(node + " is behind: its latest block is " + newest);
            }
            if (newest <= height) {
                return Sighting.NOT_KNOWN_YET;
            }
            Commit commit = node.commit(chainId, height);
            if (commit.signers().contains(address)) {
                return Sighting.SIGNED;
            }
            if (commit.isFinal() && !commit.namesItsSigners()) {
                throw new IOException("the commit of block " + height + " does not name its signers");
            }
            // This answer may come from another node behind the same address, which does not have the next block yet.
            return commit.isFinal() ? Sighting.ABSENT : Sighting.NOT_KNOWN_YET;
        }
    }
}
