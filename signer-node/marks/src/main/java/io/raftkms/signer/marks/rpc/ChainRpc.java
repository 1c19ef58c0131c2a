package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.admin.api.OtherChain;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reads one chain from one or several RPC addresses, and never returns an answer of another chain ({@link NodeRpc} says
 * how that is checked). A read fails only if every address fails; the message of the {@link IOException} then names each
 * address with its reason, as {@code node HOST:PORT: reason}.
 *
 * <p>A reader has no thread or connection of its own, and is safe for several threads. It remembers which addresses
 * work, so keep it for repeated reads: an address that hangs then costs its time limit only once.
 */
public final class ChainRpc {
    /** A pruning node drops its oldest blocks while they are read, so reading resumes this far above them. */
    public static final int PRUNING_MARGIN = 5;

    private final String chainId;
    private final List<Address> addresses;
    /** The address that gave the last answer that was used. */
    private volatile Address preferred;

    /**
     * A reader of these nodes, which prefers them in this order at first.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static ChainRpc of(String chainId, List<NodeRpc> nodes) {
        return new ChainRpc(nodes, chainId);
    }

    private ChainRpc(List<NodeRpc> nodes, String chainId) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("chain " + chainId + " has no RPC address");
        }
        this.chainId = chainId;
        this.addresses = nodes.stream().map(Address::new).toList();
        this.preferred = this.addresses.getFirst();
    }

    /** Blocks are missed while this reader waits, so from now on it pauses only briefly after status 429. */
    public void hurry() {
        addresses.forEach(address -> address.node.hurry());
    }

    public String chainId() {
        return chainId;
    }

    /**
     * Asks all addresses at once, and returns the status with the newest block. A node that is catching up counts only if
     * no other node answers. The answer was always requested during this call. An address that failed last time is asked
     * too, but is waited for only if no other node is current.
     */
    public NodeStatus status() throws IOException, InterruptedException {
        Map<Address, CompletableFuture<NodeStatus>> calls = new LinkedHashMap<>();
        List<Address> ordered = inOrder();
        List<Address> failing = ordered.stream().filter(Address::isFailing).toList();
        for (Address address : ordered) {
            if (!failing.contains(address) || !address.isAsked()) {
                calls.put(address, address.askStatus(chainId));
            }
        }
        Map<Address, NodeStatus> answers = new LinkedHashMap<>();
        List<String> reasons = new ArrayList<>();
        for (Address address : ordered) {
            boolean hasCurrent = answers.values().stream().anyMatch(status -> !status.catchingUp());
            if (!hasCurrent || !failing.contains(address)) {
                try {
                    answers.put(address, NodeRpc.await(calls.computeIfAbsent(address, one -> one.askStatus(chainId))));
                } catch (IOException e) {
                    reasons.add(address.describe(e));
                }
            }
        }
        Map.Entry<Address, NodeStatus> best = answers.entrySet().stream()
                .min(Map.Entry.comparingByValue(NodeStatus.NEWEST_FIRST))
                .orElseThrow(() -> new IOException(String.join("; ", reasons)));
        preferred = best.getKey();
        return best.getValue();
    }

    /**
     * As {@link #status}, of a node that follows the chain.
     *
     * @throws IOException also if all nodes that answer are catching up, since their blocks prove nothing then
     */
    public NodeStatus current() throws IOException, InterruptedException {
        NodeStatus status = status();
        if (status.catchingUp()) {
            throw new IOException("node " + preferred.node + ": " + status.unfinishedSync());
        }
        return status;
    }

    /**
     * The precommits for a block: the complete commit if a node has it, or else the first commit that a node has. A cache
     * can keep the unfinished commit at one address.
     */
    public Commit commit(long height) throws IOException, InterruptedException {
        Commit first = fromAny(node -> node.commit(chainId, height));
        Address asked = preferred;
        for (Address other : inOrder()) {
            if (!first.isFinal() && !other.equals(asked) && other.hasBlockAbove(height)) {
                try {
                    Commit commit = other.node.commit(chainId, height);
                    if (commit.isFinal()) {
                        preferred = other;
                        return commit;
                    }
                } catch (IOException _) {
                    // The unfinished commit has to do.
                }
            }
        }
        return first;
    }

    /**
     * Finds out whether the read of a commit has failed because the node has pruned the block meanwhile.
     *
     * @return the oldest block that the node has now; empty if it still has this block, or does not answer
     */
    public OptionalLong earliestAbove(long height) throws InterruptedException {
        try {
            NodeStatus now = status();
            boolean pruned = height < now.earliest() && now.earliest() <= now.height();
            return pruned ? OptionalLong.of(now.earliest()) : OptionalLong.empty();
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }

    /** The validators of the newest block. */
    public ValidatorSet validators() throws IOException, InterruptedException {
        long newest = current().height();
        if (newest == 0) {
            throw new IOException("node " + preferred.node + ": the chain has no block yet");
        }
        return validators(commit(newest));
    }

    /**
     * The validators of the height that a node signs next, from the first node that answers. A node answers this also while
     * it waits for its signer.
     *
     * <p>Unlike every other read, this one is not checked: the answer names no chain, and no commit of its height exists yet.
     *
     * @param lowest a node that is below this height counts as failed
     */
    public ValidatorSet nextValidators(long lowest) throws IOException, InterruptedException {
        return fromAny(node -> {
            ValidatorSet set = node.nextValidators();
            if (set.height() < lowest) {
                throw new IOException(
                        "the node is at height " + set.height() + ", but the validator has reached " + lowest);
            }
            return set;
        });
    }

    /** The validators that could sign a commit of this chain. */
    public ValidatorSet validators(Commit commit) throws IOException, InterruptedException {
        return fromAny(node -> node.validators(commit));
    }

    /**
     * The height that the chain is deciding, and the votes that a current node has for it.
     *
     * @param newest the validators of the newest block
     */
    public ConsensusState consensusState(ValidatorSet newest) throws IOException, InterruptedException {
        return fromAny(node -> node.consensusState(newest));
    }

    /** As {@link #consensusState}, before the chain's first block, from the node that has given the last status. */
    ConsensusState firstConsensusState() throws IOException, InterruptedException {
        Address current = preferred;
        try {
            return current.node.firstConsensusState();
        } catch (IOException e) {
            throw new IOException(current.describe(e), e);
        }
    }

    /** See {@link NodeAnswer#stateValue}. */
    Optional<StateValue> stateValue(RpcQuestion question, long newest) throws IOException, InterruptedException {
        return fromAny(node -> node.stateValue(question, newest));
    }

    /** The addresses that did not answer the last {@link #status}, each as {@code node HOST:PORT: reason}. */
    public List<String> failures() {
        return addresses.stream().flatMap(address -> address.failure.stream()).toList();
    }

    /** Whether the last {@link #status} of an address has failed in TLS, which a stopped node does not explain. */
    public boolean failsInTls() {
        return addresses.stream().anyMatch(address -> address.failsInTls);
    }

    /** The last commit has shown this block, so a lower status of that address is from a cache or a stuck node. */
    public void noteBlock(long height) {
        preferred.node.noteBlock(height);
    }

    /** The addresses that answered the last {@link #status} for another chain. */
    public List<OtherChain> otherChains() {
        return addresses.stream()
                .flatMap(address -> address.otherChain.stream())
                .toList();
    }

    /** The answers to the last {@link #status}. */
    public List<NodeStatus> answers() {
        return addresses.stream().flatMap(address -> address.answer.stream()).toList();
    }

    /** A reader of those addresses that gave such an answer to the last {@link #status}; empty if there is none. */
    public Optional<ChainRpc> where(Predicate<NodeStatus> wanted) {
        List<NodeRpc> nodes = addresses.stream()
                .filter(address -> address.answer.filter(wanted).isPresent())
                .map(address -> address.node)
                .toList();
        return nodes.isEmpty() ? Optional.empty() : Optional.of(of(chainId, nodes));
    }

    /** Hosts and ports of all addresses. */
    @Override
    public String toString() {
        return addresses.stream().map(address -> address.node.toString()).collect(Collectors.joining(", "));
    }

    /** The node that gave the last answer that was used. */
    NodeRpc preferred() {
        return preferred.node;
    }

    private interface Read<T> {
        T from(NodeRpc node) throws IOException, InterruptedException;
    }

    private <T> T fromAny(Read<T> read) throws IOException, InterruptedException {
        List<String> reasons = new ArrayList<>();
        for (Address address : inOrder()) {
            try {
                T answer = read.from(address.node);
                preferred = address;
                return answer;
            } catch (IOException e) {
                reasons.add(address.describe(e));
            }
        }
        throw new IOException(String.join("; ", reasons));
    }

    /** Working addresses before failing ones, and the preferred one first among its kind. */
    private List<Address> inOrder() {
        Address first = preferred;
        List<Address> working = new ArrayList<>();
        List<Address> failing = new ArrayList<>();
        for (Address address : addresses) {
            List<Address> kind = address.isFailing() ? failing : working;
            kind.add(address.equals(first) ? 0 : kind.size(), address);
        }
        working.addAll(failing);
        return working;
    }

    /** One address, and how its last call of {@code /status} ended. */
    private static final class Address {
        private final NodeRpc node;
        private volatile boolean failsInTls;
        private volatile Optional<NodeStatus> answer = Optional.empty();
        private volatile Optional<String> failure = Optional.empty();
        private volatile Optional<OtherChain> otherChain = Optional.empty();
        private volatile Optional<CompletableFuture<NodeStatus>> call = Optional.empty();

        Address(NodeRpc node) {
            this.node = node;
        }

        boolean isFailing() {
            return failure.isPresent();
        }

        boolean hasBlockAbove(long height) {
            return answer.filter(status -> status.height() > height).isPresent();
        }

        boolean isAsked() {
            return call.filter(last -> !last.isDone()).isPresent();
        }

        CompletableFuture<NodeStatus> askStatus(String chainId) {
            CompletableFuture<NodeStatus> asked = node.askStatus(chainId).whenComplete((status, failed) -> {
                answer = Optional.ofNullable(status);
                failsInTls = RpcFailure.isOfTls(failed);
                otherChain = Optional.ofNullable(failed).flatMap(wrapped -> node.otherChain(wrapped.getCause()));
                failure = Optional.ofNullable(failed).map(wrapped -> describe(wrapped.getCause()));
            });
            call = Optional.of(asked);
            return asked;
        }

        String describe(Throwable failed) {
            return "node " + node + ": " + failed.getMessage();
        }
    }
}
