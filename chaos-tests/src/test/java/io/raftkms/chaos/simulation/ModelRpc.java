package io.raftkms.chaos.simulation;

import io.raftkms.chaos.chain.ChainModel;
import io.raftkms.chaos.chain.RpcAnswers;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.Evidence;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.RpcQuestion;
import io.raftkms.signer.marks.rpc.RpcReply;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The RPC of the validator's nodes and of an independent node. The program's own readers choose among the nodes, and parse
 * the model's answers.
 */
final class ModelRpc {
    private static final int LAG_TICKS = 24;
    private static final String VOTES = "/consensus_state";
    private static final Pattern OWN_NODE = Pattern.compile("/node-([0-9])(/.*)");

    /** A fault of the chain's RPC addresses if it has any, and otherwise of the RPC behind every relay. */
    enum Mode {
        CURRENT,
        /** The chain has no RPC at all. */
        ABSENT,
        UNREADABLE,
        HIDES_VOTES,
        /** Only the independent node can lag. */
        LAGGING
    }

    /** The answers that change from tick to tick. */
    private record Moment(long height, RpcAnswers.Response status, RpcAnswers.Response votes) {}

    private final ChainModel chain;
    private final Clock clock;
    private final List<RelayPort> relays;
    private final URI address;
    private final Layout layout;
    private final Deque<Moment> delayed = new ArrayDeque<>();
    private boolean independent;
    private boolean open = true;
    private Mode mode = Mode.CURRENT;

    ModelRpc(ChainModel chain, Layout layout, IndependentNode server, InstantSource time) {
        this.chain = chain;
        this.layout = layout;
        this.clock = time.withZone(ZoneOffset.UTC);
        this.relays = IntStream.range(0, layout.relayedRpc() ? layout.nodes() : 0)
                .mapToObj(node -> new RelayPort("val-" + node, 1))
                .toList();
        this.independent = layout.independentRpc();
        this.address = server.serve(this::answer);
    }

    Mode mode() {
        return mode;
    }

    boolean isIndependent() {
        return independent;
    }

    void set(Mode next) {
        mode = next == Mode.LAGGING && (!independent || layout.addressed() > 0) ? Mode.CURRENT : next;
        delayed.clear();
        tick();
    }

    /** No node opens its RPC port before the genesis time. */
    void setOpen(boolean now) {
        open = now;
    }

    /** The operator names a healthy independent node. */
    void useIndependentNode() {
        independent = true;
        set(Mode.CURRENT);
    }

    void tick() {
        if (mode == Mode.LAGGING) {
            RpcAnswers now = new RpcAnswers(chain);
            delayed.add(new Moment(chain.height(), now.get(URI.create("/status")), now.get(URI.create(VOTES))));
            if (delayed.size() > LAG_TICKS) {
                delayed.remove();
            }
        }
    }

    /** Whether a node answers that the cluster trusts for the chain's height. */
    boolean answers() {
        return mode != Mode.ABSENT
                && mode != Mode.UNREADABLE
                && (independent || withRpc().anyMatch(chain::isUp));
    }

    /** The newest block of these nodes. */
    long height() {
        if (independent) {
            return delayed.isEmpty() ? chain.height() : delayed.element().height();
        }
        return withRpc().filter(chain::isUp).mapToLong(chain::height).max().orElse(0);
    }

    /** Whether one of them follows the chain, and shows its votes. */
    boolean isCurrent() {
        return mode == Mode.CURRENT
                && (independent || withRpc().anyMatch(node -> chain.isUp(node) && chain.hasPeers(node)));
    }

    /** Whether a node that the cluster knows has this vote, even if that node cannot be read now. */
    boolean hasWitness(Position at) {
        return shows(at)
                || (isVote(at)
                        && mode != Mode.ABSENT
                        && IntStream.range(0, layout.nodes()).anyMatch(node -> chain.nodeHas(node, at)));
    }

    /** Whether a node that the cluster can read now shows this vote. */
    boolean shows(Position at) {
        boolean readsOwnNodes = mode != Mode.ABSENT && ((independent && layout.relayedRpc()) || mode == Mode.CURRENT);
        return isVote(at)
                && ((independent && mode == Mode.CURRENT && chain.networkHas(at))
                        || (readsOwnNodes
                                && withRpc().anyMatch(node -> chain.isInConsensus(node) && chain.nodeHas(node, at))));
    }

    /** No call shows a proposal. */
    private static boolean isVote(Position at) {
        return at.step() != Position.PROPOSAL;
    }

    /** Whether a known node is stopped, or still waits for its signer. */
    boolean hasStoppedNode() {
        return mode != Mode.ABSENT && !withRpc().allMatch(chain::isUp);
    }

    /** Whether two known nodes would give different votes or heights. */
    boolean nodesDisagree() {
        return mode != Mode.ABSENT
                && withRpc().filter(chain::isUp).count() + (independent ? 1 : 0) > 1
                && withRpc()
                        .filter(chain::isUp)
                        .anyMatch(node -> chain.height(node) < chain.height()
                                || chain.highestSigned()
                                        .filter(at -> chain.nodeHas(node, at) != chain.networkHas(at))
                                        .isPresent());
    }

    private IntStream withRpc() {
        return IntStream.range(0, relays.size() + layout.addressed());
    }

    ChainRpc reader() {
        return sources().reader(this::askRelay, NodeRpc.CALL);
    }

    /**
     * The real probe, except for its watch for a halt, which sleeps. Gossip goes on between its two reads of the votes.
     *
     * @param stalled whether the chain makes no new block
     */
    ChainProbe probe(KeyId key, boolean stalled) {
        ChainProbe real = new RpcProbe(
                key,
                sources(),
                RpcAddresses.NONE,
                this::askRelay,
                clock,
                new Poller(() -> 0, chain::gossipFor),
                Runnable::run);
        boolean quiet = seesNoBlock(stalled);
        return (ChainProbe) Proxy.newProxyInstance(
                ChainProbe.class.getClassLoader(),
                new Class<?>[] {ChainProbe.class},
                (proxy, method, arguments) -> method.getName().equals("halt") && height() > 0
                        ? halt(real, quiet)
                        : method.invoke(real, arguments));
    }

    /** A node without peers looks like a halted chain. */
    boolean seesNoBlock(boolean stalled) {
        boolean cutOff = !independent && withRpc().filter(chain::isUp).noneMatch(chain::hasPeers);
        return height() > 0 && (cutOff || (stalled && height() == chain.height()));
    }

    private static Evidence<ChainProbe.Halt> halt(ChainProbe real, boolean quiet) {
        Instant readAt = real.status().readAt();
        Optional<String> trouble = real.status()
                .trouble()
                .or(() ->
                        real.status().found().filter(node -> node.catchingUp()).map(node -> "it is catching up"));
        if (trouble.isPresent()) {
            return new Evidence.Unreadable<>(trouble.get(), readAt);
        }
        return Evidence.of(
                real.status()
                        .found()
                        .filter(node -> quiet)
                        .map(node -> new ChainProbe.Halt(
                                node.height() + 1, real.openVotes().trouble())),
                readAt);
    }

    RpcSources sources() {
        boolean known = mode != Mode.ABSENT;
        return new RpcSources(
                Fixtures.CHAIN,
                known ? addresses() : List.of(),
                ExtraAuthorities.NONE,
                known ? relays : List.of(),
                true);
    }

    CompletableFuture<RpcReply> askRelay(RelayPort relay, String chainId, RpcQuestion question, Duration limit) {
        URI uri = URI.create(
                switch (question.method()) {
                    case STATUS -> "/status";
                    case CONSENSUS_STATE -> VOTES;
                    case COMMIT -> "/commit?height=" + question.height();
                    case VALIDATORS -> "/validators" + (question.height() == 0 ? "" : "?height=" + question.height());
                    case SLASHING_PARAMS, SIGNING_INFO, OPERATOR, STAKING_RECORD, CONSUMER_PORT, UPGRADE_PLAN ->
                        "/abci_query";
                });
        return RpcAnswers.ofNode(chain, relays.indexOf(relay), uri)
                .filter(any -> open && (independent || !fails(uri)))
                .map(response -> CompletableFuture.completedFuture(
                        new RpcReply(response.status(), response.body().getBytes(StandardCharsets.UTF_8))))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new IOException("the node of " + chainId + " is silent for " + limit)));
    }

    private List<URI> addresses() {
        return Stream.concat(
                        Stream.of(address).filter(any -> independent),
                        IntStream.range(0, layout.addressed()).mapToObj(node -> address.resolve("/node-" + node)))
                .toList();
    }

    private RpcAnswers.Response answer(URI uri) {
        Matcher own = OWN_NODE.matcher(uri.toString());
        if (!own.matches()) {
            return answerIndependently(uri);
        }
        URI call = URI.create(own.group(2));
        return RpcAnswers.ofNode(chain, Integer.parseInt(own.group(1)), call)
                .filter(any -> !fails(call))
                .orElse(IndependentNode.UNAVAILABLE);
    }

    private RpcAnswers.Response answerIndependently(URI uri) {
        if (fails(uri)) {
            return IndependentNode.UNAVAILABLE;
        }
        Optional<Moment> past = Optional.ofNullable(delayed.peek());
        Optional<RpcAnswers.Response> late = switch (uri.getPath()) {
            case "/status" -> past.map(Moment::status);
            case VOTES -> past.map(Moment::votes);
            default -> Optional.empty();
        };
        return late.orElseGet(() -> new RpcAnswers(chain).get(uri));
    }

    private boolean fails(URI uri) {
        return !open
                || mode == Mode.UNREADABLE
                || (mode == Mode.HIDES_VOTES && uri.getPath().equals(VOTES));
    }
}
