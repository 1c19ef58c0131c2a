package io.raftkms.signer.service.rpc;

import io.raftkms.signer.io.BoundedCall;
import io.raftkms.signer.io.ClientTls;
import io.raftkms.signer.io.ExtraAuthorities;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Calls CometBFT's RPC at one address, directly or through a relay; {@link ChainRpc} chooses among several. The limits on time and size cover a whole
 * call, from the connection to the last byte of the answer. Redirects are not followed. Any unexpected answer leads to an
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
    /** A commit of ten thousand validators has about three MiB. */
    static final int MAX_ANSWER = 8 * 1024 * 1024;

    /** The usual time limit for one call. */
    public static final Duration CALL = Duration.ofSeconds(10);

    private static final int HIGHEST_PORT = 65_535;
    /** The chain goes on between two calls, and the nodes behind one address differ a little. */
    private static final int NEAR_BLOCKS = 20;

    private final String name;
    private final Function<RpcQuestion, CompletableFuture<RpcReply>> way;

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
        boolean known = "http".equals(base.getScheme()) || "https".equals(base.getScheme());
        boolean reachable = base.getPort() != 0 && base.getPort() <= HIGHEST_PORT;
        if (!known || base.getHost() == null || !reachable) {
            throw new IllegalArgumentException("an RPC address must be http://HOST:PORT, not " + base);
        }
        this.name = name(base);
        this.way = question -> get(SharedClient.trusting(authorities), base, question, MAX_ANSWER, limit);
    }

    /** The node of a chain behind a relay. */
    public NodeRpc(RelayPort node, String chainId, RelayedRpc relays, Duration limit) {
        this.name = node.toString();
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
        return ask(RpcQuestion.STATUS, answer -> answer.status(chainId));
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
        return await(ask(new RpcQuestion(RpcMethod.COMMIT, height, 0), answer -> answer.commit(chainId, height)));
    }

    /** The validators that could sign this commit. */
    ValidatorSet validators(Commit commit) throws IOException, InterruptedException {
        ValidatorSet set = wholeSet(commit.height(), page(commit.height(), 1));
        Map<String, Long> powers = set.powers();
        if (powers.size() != commit.validatorCount() || !powers.keySet().containsAll(commit.signers())) {
            throw new IOException("the validators in the answer did not sign block " + commit.height()
                    + "; check whether the address points to nodes of different chains");
        }
        return set;
    }

    /** See {@link ChainRpc#nextValidators}. */
    ValidatorSet nextValidators() throws IOException, InterruptedException {
        NodeAnswer first = page(0, 1);
        return wholeSet(first.validatorsHeight(), first);
    }

    private ValidatorSet wholeSet(long height, NodeAnswer firstPage) throws IOException, InterruptedException {
        Map<String, Long> powers = new HashMap<>();
        long total = firstPage.validators(powers);
        for (int page = 2; powers.size() < total && page <= RpcQuestion.MOST_PAGES; page++) {
            total = page(height, page).validators(powers);
        }
        ValidatorSet set = new ValidatorSet(height, powers);
        if (set.totalPower() <= 0 || powers.size() < total) {
            throw new IOException("the answer does not contain the complete validator set");
        }
        return set;
    }

    private NodeAnswer page(long height, int page) throws IOException, InterruptedException {
        return await(ask(new RpcQuestion(RpcMethod.VALIDATORS, height, page), answer -> answer));
    }

    /** @param newest the validators of the chain's newest block */
    ConsensusState consensusState(ValidatorSet newest) throws IOException, InterruptedException {
        ConsensusState state = await(ask(RpcQuestion.CONSENSUS_STATE, NodeAnswer::consensusState));
        if (state.height() < newest.height() || state.height() > newest.height() + NEAR_BLOCKS) {
            throw new IOException("the consensus state is at height " + state.height() + ", but the newest block is "
                    + newest.height());
        }
        if (state.showsVotes()
                && !newest.contains(state.proposer())
                && newest.powers().keySet().stream()
                        .allMatch(one -> state.votesOf(one).isEmpty())) {
            throw new IOException("the consensus state lists none of the chain's validators");
        }
        return state;
    }

    /** Shows only host and port: some providers put a password into the rest of the address. */
    @Override
    public String toString() {
        return name;
    }

    static String name(URI base) {
        return base.getPort() < 0 ? base.getHost() : base.getHost() + ":" + base.getPort();
    }

    private interface Reading<T> {
        T of(NodeAnswer answer) throws IOException;
    }

    private <T> CompletableFuture<T> ask(RpcQuestion question, Reading<T> reading) {
        return way.apply(question).thenApply(reply -> {
            try {
                return reading.of(answer(question, reply));
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        });
    }

    /** One call over HTTP. Fails with an {@link IOException} whose message has nothing of the answer. */
    static CompletableFuture<RpcReply> get(HttpClient http, URI base, RpcQuestion question, int bytes, Duration limit) {
        String root = base.toString().replaceAll("/+$", "");
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(root + question.path())).build();
        return BoundedCall.sendAsync(http, request, bytes, limit).handle((response, failure) -> {
            if (failure != null) {
                throw new CompletionException(new IOException(RpcFailure.reason(failure, limit), failure));
            }
            return new RpcReply(response.statusCode(), response.body());
        });
    }

    private static NodeAnswer answer(RpcQuestion question, RpcReply reply) throws IOException {
        try {
            return NodeAnswer.parse(reply.status(), reply.body());
        } catch (IOException e) {
            throw new IOException(question.path() + " returned " + e.getMessage(), e);
        }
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

    /** One client for all chains with the same CAs, created at the first call: each client has a thread, and cannot be closed. */
    static final class SharedClient {
        static final Duration CONNECT = Duration.ofSeconds(5);

        private static final Map<ExtraAuthorities, HttpClient> CLIENTS = new ConcurrentHashMap<>();

        private SharedClient() {}

        /** A proxy in front of the node may speak HTTP/2 alone. */
        static HttpClient trusting(ExtraAuthorities authorities) {
            return CLIENTS.computeIfAbsent(
                    authorities,
                    extra -> BoundedCall.client()
                            .sslContext(ClientTls.context(extra))
                            .version(HttpClient.Version.HTTP_2)
                            .connectTimeout(CONNECT)
                            .build());
        }
    }
}
