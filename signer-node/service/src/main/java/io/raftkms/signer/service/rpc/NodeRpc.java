package io.raftkms.signer.service.rpc;

import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.io.HttpHost;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Calls CometBFT's RPC at one address, directly or through a relay; {@link ChainRpc} chooses among several. The time limit covers a whole
 * call, from the connection to the last byte of the answer. {@link AnswerFilter} limits the size. Redirects are not followed. Any unexpected answer leads to an
 * {@link IOException} with the reason that the node gave.
 *
 * <p>Behind a load balancer, each call may reach another node, even one of another chain. So every answer is checked by
 * itself:
 *
 * <table>
 * <caption>Why an answer belongs to the chain</caption>
 * <tr><td>{@code /status}, {@code /commit}<td>it names the chain
 * <tr><td>{@code /validators}<td>it has the size and all signers of the chain's commit at that height
 * <tr><td>{@code /consensus_state}<td>it is at the chain's height, and its proposer or a voter is a validator of the chain,
 *     unless it shows no votes
 * </table>
 */
public final class NodeRpc {
    /** The usual time limit for one call. */
    public static final Duration CALL = Duration.ofSeconds(10);

    /** With the awaited one, enough for ten commits a second through a relay, which makes two calls of 0.25 s for each. */
    static final int MOST_EARLY = 5;

    /** All pages of a validator set have the time of so many calls. */
    private static final int CALLS_FOR_A_SET = 3;
    /** The chain goes on between two calls, and the nodes behind one address differ a little. */
    private static final int NEAR_BLOCKS = 20;

    private final String name;
    private final Function<RpcQuestion, CompletableFuture<RpcReply>> way;
    private final Duration limit;
    private final Semaphore early = new Semaphore(MOST_EARLY);
    /** Whether the last commit came, and was small enough to hold several of its kind. */
    private volatile boolean readsEarly;

    /**
     * @param base as {@code http://127.0.0.1:26657}
     * @throws IllegalArgumentException if it is not an HTTP address
     */
    public NodeRpc(URI base) {
        this(base, CALL);
    }

    /**
     * @param limit time limit for a call, including the whole answer
     * @throws IllegalArgumentException if it is not an HTTP address
     */
    public NodeRpc(URI base, Duration limit) {
        this(base, ExtraAuthorities.NONE, limit);
    }

    /** As {@link #NodeRpc(URI, Duration)}, for a node whose certificate may be from one of these CAs. */
    public NodeRpc(URI base, ExtraAuthorities authorities, Duration limit) {
        this.name = HttpHost.of(base)
                .orElseThrow(() -> new IllegalArgumentException(
                        "an RPC address must be http://HOST:PORT, not " + base + HttpHost.hint(base)))
                .toString();
        this.limit = limit;
        this.way = question -> NodeHttp.get(NodeHttp.trusting(authorities), base, question, limit);
    }

    /** The node of a chain behind a relay. */
    public NodeRpc(RelayPort node, String chainId, RelayedRpc relays, Duration limit) {
        this.name = node.toString();
        this.limit = limit;
        this.way = question -> relays.ask(node, chainId, question, limit);
    }

    /** A reader of a chain with this address alone. */
    ChainRpc of(String chainId) {
        return ChainRpc.of(chainId, List.of(this));
    }

    /**
     * The present status of a node of this chain.
     *
     * @throws IOException also if the node is on another chain
     */
    public NodeStatus status(String chainId) throws IOException, InterruptedException {
        return await(askStatus(chainId));
    }

    /** Completes within the time limit; {@link #await} returns the result. */
    CompletableFuture<NodeStatus> askStatus(String chainId) {
        return way.apply(RpcQuestion.STATUS).thenApply(reply -> {
            try {
                return read(RpcQuestion.STATUS, reply, answer -> answer.status(chainId));
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        });
    }

    /**
     * Height of the newest block that the node has.
     *
     * @throws IOException also if the node is on another chain or catching up, since its blocks prove nothing then
     */
    public long newest(String chainId) throws IOException, InterruptedException {
        NodeStatus status = status(chainId);
        if (status.catchingUp()) {
            throw new IOException("the node is catching up: its blocks are old");
        }
        return status.height();
    }

    /**
     * The precommits for a block, as far as the node knows them.
     *
     * @throws IOException also if the block is of another chain
     */
    public Commit commit(String chainId, long height) throws IOException, InterruptedException {
        readsEarly = false;
        RpcReply reply = await(way.apply(commitAt(height)));
        Commit commit = commit(chainId, height, reply);
        readsEarly = reply.body().length <= LargeAnswers.BYTES;
        return commit;
    }

    /** Begins a call for a {@link CommitSequence}; empty if this node is not to be asked early now. */
    Optional<CompletableFuture<RpcReply>> askCommitEarly(long height) {
        if (!readsEarly || !early.tryAcquire()) {
            return Optional.empty();
        }
        return Optional.of(way.apply(commitAt(height))
                .whenComplete((reply, failure) -> early.release())
                .thenCompose(reply -> reply.body().length <= LargeAnswers.BYTES
                        ? CompletableFuture.completedFuture(reply)
                        : CompletableFuture.failedFuture(new IOException("the commit is too large to hold"))));
    }

    static Commit commit(String chainId, long height, RpcReply reply) throws IOException {
        return read(commitAt(height), reply, answer -> answer.commit(chainId, height));
    }

    private static RpcQuestion commitAt(long height) {
        return new RpcQuestion(RpcMethod.COMMIT, height, 0);
    }

    /** The validators that could sign this commit. */
    ValidatorSet validators(Commit commit) throws IOException, InterruptedException {
        ValidatorSet set = wholeSet(commit.height());
        Map<String, Long> powers = set.powers();
        if (powers.size() != commit.validatorCount() || !powers.keySet().containsAll(commit.signers())) {
            throw new IOException("the validators in the answer did not sign block " + commit.height()
                    + "; check whether the address points to nodes of different chains");
        }
        return set;
    }

    /** See {@link ChainRpc#nextValidators}. */
    ValidatorSet nextValidators() throws IOException, InterruptedException {
        return wholeSet(0);
    }

    /** @param asked 0 for the next block */
    private ValidatorSet wholeSet(long asked) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos() * CALLS_FOR_A_SET;
        Map<String, Long> powers = new HashMap<>();
        Page last = page(asked, 1, powers);
        long height = last.height();
        for (int page = 2; powers.size() < last.total() && last.grew() && page <= RpcQuestion.MOST_PAGES; page++) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("only " + powers.size() + " validators could be read in time");
            }
            last = page(height, page, powers);
        }
        ValidatorSet set = new ValidatorSet(height, powers);
        if (set.totalPower() <= 0 || powers.size() < last.total()) {
            throw new IOException("the answer does not contain the complete validator set");
        }
        return set;
    }

    /** @param grew whether the page has a validator that no earlier page had */
    private record Page(long height, long total, boolean grew) {}

    private Page page(long height, int page, Map<String, Long> powers) throws IOException, InterruptedException {
        int before = powers.size();
        return ask(new RpcQuestion(RpcMethod.VALIDATORS, height, page), answer -> {
            long total = answer.validators(powers);
            return new Page(height == 0 ? answer.validatorsHeight() : height, total, powers.size() > before);
        });
    }

    /** @param newest the validators of the chain's newest block */
    ConsensusState consensusState(ValidatorSet newest) throws IOException, InterruptedException {
        ConsensusState state = ask(RpcQuestion.CONSENSUS_STATE, NodeAnswer::consensusState);
        if (state.height() < newest.height() || state.height() > newest.height() + NEAR_BLOCKS) {
            throw new IOException("the consensus state is at height " + state.height() + ", but the newest block is "
                    + newest.height());
        }
        if (state.showsVotes()
                && !newest.contains(state.proposer())
                && !state.hasVoteOfAny(newest.powers().keySet())) {
            throw new IOException("the consensus state lists none of the chain's validators");
        }
        return state;
    }

    /** Shows only host and port: some providers put a password into the rest of the address. */
    @Override
    public String toString() {
        return name;
    }

    /** Parses on the caller's thread, which belongs to one chain. */
    private <T> T ask(RpcQuestion question, NodeAnswer.Reading<T> reading) throws IOException, InterruptedException {
        return read(question, await(way.apply(question)), reading);
    }

    private static <T> T read(RpcQuestion question, RpcReply reply, NodeAnswer.Reading<T> reading) throws IOException {
        return NodeAnswer.read(question.path(), reply, reading);
    }

    static <T> T await(CompletableFuture<T> call) throws IOException, InterruptedException {
        try {
            return call.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException("cannot read a node's answer", e.getCause());
        }
    }
}
