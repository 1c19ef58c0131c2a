package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.io.HttpHost;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/// Calls CometBFT's RPC at one address, directly or through a relay; [ChainRpc] chooses among several. The time limit
/// covers a whole call, from the connection to the last byte of the answer. [AnswerFilter] limits the size. Redirects
/// are not followed. Any unexpected answer leads to an [IOException] with the reason that the node gave.
///
/// Behind a load balancer, each call may reach another node, even one of another chain. So every answer is checked by
/// itself.
///
/// Why an answer belongs to the chain:
///
/// | # | method               | evidence                                                                              |
/// |---|----------------------|---------------------------------------------------------------------------------------|
/// | 1 | `/status`, `/commit` | it names the chain                                                                    |
/// | 2 | `/validators`        | it has the size and all signers of the chain's commit at that height                  |
/// | 3 | `/consensus_state`   | it is at the chain's height, and its proposer or a voter is a validator of the chain, |
/// |   |                      | unless it shows no votes. Before the first block, only the status of the same address |
/// |   |                      | names the chain                                                                       |
/// | 4 | `/abci_query`        | it is near the chain's height. It only serves the status                              |
///
/// An answer may also come from a cache, or from a node that is stuck. CometBFT lets even the unfinished commit of its
/// newest block be cached for a day. So a read is an [Inquiry] of several calls.
///
/// When a question is asked again:
///
/// | # | method             | condition                                                                            |
/// |---|--------------------|--------------------------------------------------------------------------------------|
/// | 1 | `/status`          | as [HighestBlock] says; the newest answer counts                                     |
/// | 2 | `/commit`          | it fails although the address has shown the block, or is unfinished although the     |
/// |   |                    | address has shown the next block                                                     |
/// | 3 | `/validators`      | it fails, or the set of the next block is that of a block that the address has shown |
/// | 4 | `/consensus_state` | always; the votes of all answers at the highest height count                         |
public final class NodeRpc {
    /** The usual time limit for one call. */
    public static final Duration CALL = Duration.ofSeconds(10);

    /** With the awaited one, enough for ten commits a second through a relay, which makes two calls of 0.25 s for each. */
    static final int MOST_EARLY = 5;

    /** All pages of a validator set have the time of so many calls. */
    private static final int CALLS_FOR_A_SET = 3;
    /** The chain goes on between two calls, and the nodes behind one address differ a little. */
    private static final int NEAR_BLOCKS = 20;

    private static final Comparator<ConsensusState> EARLIEST_FIRST = Comparator.comparingLong(ConsensusState::height)
            .thenComparingInt(ConsensusState::round)
            .thenComparingInt(ConsensusState::step);

    private final String name;
    private final boolean relayed;
    private final Inquiry.Way way;
    private final HighestBlock highest = new HighestBlock();
    private final RetryAfter rate = new RetryAfter(System::nanoTime);
    private final Duration limit;
    private final Semaphore early = new Semaphore(MOST_EARLY);
    /** Whether the last commit came, and was small enough to hold several of its kind. */
    private volatile boolean readsEarly;

    /**
     * @param base as {@code http://127.0.0.1:26657}
     * @param authorities further CAs that the certificate of the node may be from
     * @param limit time limit for a call, including the whole answer
     * @throws IllegalArgumentException if it is not an HTTP address
     */
    public NodeRpc(URI base, ExtraAuthorities authorities, Duration limit) {
        this.name = HttpHost.of(base)
                .orElseThrow(() -> new IllegalArgumentException(
                        "an RPC address must be http://HOST:PORT, not " + base + HttpHost.hint(base)))
                .toString();
        this.relayed = false;
        this.limit = limit;
        this.way = (question, spelling, left) ->
                NodeConnections.trusting(authorities).get(base, spelling.of(question), left, rate);
    }

    /** The node of a chain behind a relay, which chooses the spelling itself. */
    public NodeRpc(RelayPort node, String chainId, RelayedRpc relays, Duration limit) {
        this.name = node.toString();
        this.relayed = true;
        this.limit = limit;
        this.way = (question, _, left) -> relays.ask(node, chainId, question, left);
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
        return new Inquiry<>(
                        way,
                        RpcQuestion.STATUS,
                        Inquiry.PLAIN_FIRST,
                        answer -> answer.status(chainId),
                        highest.enough())
                .within(limit)
                .thenApply(highest::newestOf);
    }

    /**
     * Height of the newest block that the node has.
     *
     * @throws IOException also if the node is on another chain or catching up, since its blocks prove nothing then
     */
    public long newest(String chainId) throws IOException, InterruptedException {
        NodeStatus status = status(chainId);
        if (status.catchingUp()) {
            throw new IOException(status.unfinishedSync());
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
        AtomicBoolean small = new AtomicBoolean(true);
        Inquiry.Way measured =
                (question, spelling, left) -> way.call(question, spelling, left).thenApply(reply -> {
                    small.compareAndSet(true, reply.body().length <= LargeAnswers.BYTES);
                    return reply;
                });
        List<Commit> commits = await(new Inquiry<>(
                        measured,
                        commitAt(height),
                        highest.has(height) ? Inquiry.PLAIN_FIRST : Inquiry.ONCE,
                        answer -> answer.commit(chainId, height),
                        answers -> last(answers).isFinal() || !highest.has(height + 1))
                .within(limit));
        readsEarly = small.get();
        return last(commits);
    }

    /** Begins a call for a {@link CommitSequence}; empty if this node is not to be asked early now. */
    Optional<CompletableFuture<RpcReply>> askCommitEarly(long height) {
        if (!readsEarly || !rate.allowsBurst() || !early.tryAcquire()) {
            return Optional.empty();
        }
        return Optional.of(way.call(commitAt(height), Spelling.PLAIN, limit)
                .whenComplete((_, _) -> early.release())
                .thenCompose(reply -> reply.body().length <= LargeAnswers.BYTES
                        ? CompletableFuture.completedFuture(reply)
                        : CompletableFuture.failedFuture(new IOException("the commit is too large to hold"))));
    }

    static Commit commit(String chainId, long height, RpcReply reply) throws IOException {
        return NodeAnswer.read(commitAt(height).path(), reply, answer -> answer.commit(chainId, height));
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
        boolean next = height == 0;
        List<Listed> answers = await(new Inquiry<>(
                        way,
                        new RpcQuestion(RpcMethod.VALIDATORS, height, page),
                        next ? Inquiry.UNIQUE_FIRST : Inquiry.PLAIN_FIRST,
                        answer -> {
                            Map<String, Long> all = new HashMap<>(powers);
                            long total = answer.validators(all);
                            return new Listed(next ? answer.validatorsHeight() : height, total, all);
                        },
                        all -> !next || !highest.has(last(all).height()))
                .within(limit));
        Listed newest = Collections.max(answers, Comparator.comparingLong(Listed::height));
        boolean grew = newest.powers().size() > powers.size();
        powers.putAll(newest.powers());
        return new Page(newest.height(), newest.total(), grew);
    }

    /** @param powers of this page and the earlier ones */
    private record Listed(long height, long total, Map<String, Long> powers) {}

    /** @param newest the validators of the chain's newest block */
    ConsensusState consensusState(ValidatorSet newest) throws IOException, InterruptedException {
        return consensusState(answer -> ofChain(answer.consensusState(), newest));
    }

    /** Of a node without a block. No commit exists with which to check the answer. */
    ConsensusState firstConsensusState() throws IOException, InterruptedException {
        return consensusState(NodeAnswer::consensusState);
    }

    private ConsensusState consensusState(NodeAnswer.Reading<ConsensusState> reading)
            throws IOException, InterruptedException {
        List<ConsensusState> states = await(new Inquiry<>(
                        way,
                        RpcQuestion.CONSENSUS_STATE,
                        Inquiry.PLAIN_FIRST,
                        reading,
                        answers -> answers.size() >= HighestBlock.SAMPLE)
                .within(limit));
        ConsensusState last = Collections.max(states, EARLIEST_FIRST);
        List<ConsensusState.Vote> votes = states.stream()
                .filter(state -> state.height() == last.height())
                .flatMap(state -> state.votes().stream())
                .distinct()
                .toList();
        return new ConsensusState(last.height(), last.round(), last.step(), last.proposer(), votes, last.showsVotes());
    }

    private static ConsensusState ofChain(ConsensusState state, ValidatorSet newest) throws IOException {
        if (state.height() < newest.height() || state.height() > newest.height() + NEAR_BLOCKS) {
            throw new IOException("the consensus state is at height " + state.height() + ", but the newest block is "
                    + newest.height());
        }
        if (state.showsVotes()
                && !newest.contains(state.proposer())
                && state.votersAmong(newest.powers().keySet()).findAny().isEmpty()) {
            throw new IOException("the consensus state lists none of the chain's validators");
        }
        return state;
    }

    /** See {@link NodeAnswer#stateValue}. */
    Optional<StateValue> stateValue(RpcQuestion question, long newest) throws IOException, InterruptedException {
        return last(
                await(new Inquiry<>(way, question, Inquiry.UNIQUE_FIRST, answer -> answer.stateValue(newest), _ -> true)
                        .within(limit)));
    }

    void hurry() {
        rate.hurry();
    }

    void noteBlock(long height) {
        highest.note(height);
    }

    /** Present if a call of this node has failed because the node is on another chain. */
    Optional<OtherChain> otherChain(Throwable failure) {
        return failure instanceof OtherChainException other
                ? Optional.of(new OtherChain(other.reported(), name, relayed))
                : Optional.empty();
    }

    /** Shows only host and port: some providers put a password into the rest of the address. */
    @Override
    public String toString() {
        return name;
    }

    private static <T> T last(List<T> answers) {
        return answers.getLast();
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
