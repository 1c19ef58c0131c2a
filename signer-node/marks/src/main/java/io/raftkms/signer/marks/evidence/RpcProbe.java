package io.raftkms.signer.marks.evidence;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.Evidence;
import io.raftkms.signer.marks.plan.OpenVotes;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.marks.rpc.HaltedChain;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.NodeVotes;
import io.raftkms.signer.marks.rpc.OtherValidators;
import io.raftkms.signer.marks.rpc.QuietChainException;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.io.IOException;
import java.security.Signature;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the gate's evidence through RPC. Calls block, and one thread uses a probe.
 *
 * <p>Nodes disagree: a node can be behind, or be the only one that has a vote. So every known node is asked what the key has
 * signed, and the highest finding counts. Only the {@linkplain RpcSources#trusted trusted} nodes answer the other questions,
 * and only their silence shows that there is no signature. The nodes are asked at the same time, and a node that does not
 * report its status is not asked again.
 */
public final class RpcProbe implements ChainProbe {
    /** An operator waits, and the leader has fifteen seconds for a whole command. */
    private static final Duration CALL = Duration.ofSeconds(3);

    private static final Duration SEARCH = Duration.ofSeconds(4);
    /** If an operator has named nodes. They may be public and far away. */
    private static final Duration LONG_SEARCH = Duration.ofSeconds(10);
    /** Of an untrusted node, which must not hold up a command by answering slowly. */
    private static final Duration SHORT_SEARCH = Duration.ofSeconds(2);
    /** For the votes of one among several nodes. */
    private static final Duration VOTES = Duration.ofSeconds(7);
    /** A peer sends a missing vote within 100 ms. A node that starts spreads its first dials over three seconds. */
    private static final Duration GOSSIP = Duration.ofSeconds(5);

    /** An address may stand for several nodes, of which one fails or lags. */
    private static final int TRIES = 3;

    private static final Executor OWN_THREAD = task -> DaemonThreads.start("probe", task);

    private final ChainSignatures signatures;
    private final RpcSources own;
    private final RpcAddresses given;
    private final List<Node> nodes;
    private final Clock clock;
    private final Poller poller;
    private final Executor reads;
    private final Predicate<String> isConfigured;

    private final Once<Evidence<NodeStatus>> status = new Once<>();
    private final Once<ChainRpc> answering = new Once<>();
    private final Once<Evidence<ValidatorSet>> validators = new Once<>();
    private final NavigableMap<HeightRoundStep, Searched> searches = new TreeMap<>();
    private final Once<OpenVotes> openVotes = new Once<>();
    private final Once<OpenVotes> laterVotes = new Once<>();
    private final Once<Evidence<ValidatorSet>> openValidators = new Once<>();
    private final Once<Evidence<String>> dependence = new Once<>();
    private final Once<Evidence<Pace>> pace = new Once<>();
    private final Once<Evidence<Boolean>> onTime = new Once<>();
    private final Once<Evidence<Halt>> halt = new Once<>();

    /**
     * @param own where the chain's settings say to read
     * @param given the nodes that the operator has named
     * @param reads runs the reads of the single nodes
     * @throws IllegalArgumentException if an address is not an HTTP address
     */
    public RpcProbe(
            KeyId key,
            RpcSources own,
            RpcAddresses given,
            RelayedRpc relayed,
            Clock clock,
            Poller poller,
            Executor reads) {
        this(key, own, given, relayed, clock, poller, reads, _ -> false);
    }

    private RpcProbe(
            KeyId key,
            RpcSources own,
            RpcAddresses given,
            RelayedRpc relayed,
            Clock clock,
            Poller poller,
            Executor reads,
            Predicate<String> isConfigured) {
        this.isConfigured = isConfigured;
        this.signatures = new ChainSignatures(key);
        this.own = own;
        this.given = given;
        RpcSources all = own.with(given);
        this.nodes = Stream.concat(
                        all.trusted(relayed, CALL).stream().map(rpc -> new Node(rpc, true)),
                        all.untrusted(relayed, CALL).stream().map(rpc -> new Node(rpc, false)))
                .toList();
        this.clock = clock;
        this.poller = poller;
        this.reads = reads;
    }

    /** @param isConfigured whether the member has a chain with this id */
    public static RpcProbe onMember(
            KeyId key,
            RpcSources own,
            RpcAddresses given,
            RelayedRpc relayed,
            Clock clock,
            Predicate<String> isConfigured) {
        return new RpcProbe(key, own, given, relayed, clock, Poller.SYSTEM, OWN_THREAD, isConfigured);
    }

    /** For a command without a running member. */
    public static RpcProbe of(KeyId key, RpcAddresses given, Clock clock) {
        RpcSources none = RpcSources.of(key.chainId(), Optional.empty(), Optional.empty());
        return new RpcProbe(key, none, given, RelayedRpc.NONE, clock, Poller.SYSTEM, OWN_THREAD);
    }

    @Override
    public boolean hasRpc() {
        return !nodes.isEmpty();
    }

    @Override
    public boolean hasNamedRpc() {
        return hasRpc() && (!own.found() || hasGivenNodes());
    }

    @Override
    public boolean usesRelays() {
        return own.usesRelays();
    }

    @Override
    public boolean hasGivenNodes() {
        return !given.isEmpty();
    }

    @Override
    public Evidence<NodeStatus> status() {
        return status.get(() -> {
            Instant readAt = clock.instant();
            nodes.forEach(Node::askStatus);
            return newestFirst().stream()
                    .findFirst()
                    .map(Node::status)
                    .orElseGet(() -> unreadable(trusted().map(Node::status), readAt));
        });
    }

    @Override
    public Optional<Mismatch> mismatch() {
        if (status().found().isPresent()) {
            return Optional.empty();
        }
        List<OtherChain> others =
                trusted().flatMap(node -> node.alone.otherChains().stream()).toList();
        return others.stream()
                .findFirst()
                .map(seen -> new Mismatch(
                        seen,
                        isConfigured.test(seen.reported()),
                        others.size() == trusted().count()));
    }

    @Override
    public Evidence<ValidatorSet> validators() {
        return askTrusted(validators, rpc -> Optional.of(hasNoBlock(rpc) ? rpc.nextValidators(0) : rpc.validators()));
    }

    /** Fails for a node that is catching up, because its height says nothing about the chain. */
    private boolean hasNoBlock(ChainRpc rpc) throws IOException, InterruptedException {
        return status().found().orElseThrow().height() == 0 && rpc.current().height() == 0;
    }

    @Override
    public Evidence<Signature> signatureAbove(HeightRoundStep mark) {
        return searchAbove(mark).highest();
    }

    @Override
    public boolean hasSearchedFrom(long block, HeightRoundStep mark) {
        return searchAbove(mark).earliest() <= block;
    }

    /** @param earliest the oldest block of the trusted nodes that have finished their search */
    private record Searched(Evidence<Signature> highest, long earliest) {}

    private Searched searchAbove(HeightRoundStep mark) {
        // A search above a lower mark answers this question too.
        return searches.computeIfAbsent(Objects.requireNonNullElse(searches.floorKey(mark), mark), _ -> {
            Instant readAt = clock.instant();
            List<Map.Entry<Node, Evidence<Signature>>> answers = askEach(node -> node.ask(search(node, mark)));
            List<Evidence<Signature>> ofTrusted = answers.stream()
                    .filter(answer -> answer.getKey().trusted)
                    .map(Map.Entry::getValue)
                    .toList();
            Optional<Signature> highest = answers.stream()
                    .flatMap(answer -> answer.getValue().found().stream())
                    .max(Comparator.comparing(Signature::at).thenComparing(found -> !found.onlyClaimed()));
            long earliest = answers.stream()
                    .filter(answer -> answer.getKey().trusted
                            && answer.getValue().trouble().isEmpty())
                    .flatMap(answer -> answer.getKey().status().found().stream())
                    .mapToLong(NodeStatus::earliest)
                    .min()
                    .orElse(Long.MAX_VALUE);
            return new Searched(
                    highest.isPresent() || ofTrusted.stream().anyMatch(Evidence.Absent.class::isInstance)
                            ? Evidence.of(highest, readAt)
                            : unreadable(ofTrusted.stream(), readAt),
                    earliest);
        });
    }

    /** An untrusted node can supply neither an aggregated vote, which it could have invented, nor the chain's height. */
    private Query<Signature> search(Node node, HeightRoundStep mark) {
        Duration limit = !node.trusted ? SHORT_SEARCH : hasGivenNodes() ? LONG_SEARCH : SEARCH;
        long newest = status().found().map(NodeStatus::height).orElse(0L);
        return rpc -> {
            ChainSignatures.Search search = signatures.search(rpc, mark, limit, poller.nanoTime());
            if (search.highest().isEmpty() && search.trouble().isPresent()) {
                throw new IOException(search.trouble().get());
            }
            return search.highest()
                    .filter(_ -> node.trusted || !search.onlyClaimed())
                    .map(at -> new Signature(
                            at,
                            search.onlyClaimed(),
                            Math.max(newest, node.trusted ? search.newest() : at.height()),
                            node.rpc.toString()));
        };
    }

    @Override
    public OpenVotes openVotes() {
        return openVotes.get(this::readVotes);
    }

    @Override
    public OpenVotes openVotesAfterGossip() {
        return laterVotes.get(() -> {
            poller.pause(GOSSIP);
            return readVotes();
        });
    }

    @Override
    public Evidence<ValidatorSet> validatorsAt(long open) {
        return askTrusted(
                openValidators, rpc -> Optional.of(rpc.nextValidators(open)).filter(set -> set.height() == open));
    }

    private OpenVotes readVotes() {
        Instant readAt = clock.instant();
        List<OpenVotes.Shown> shown = new ArrayList<>();
        List<OpenVotes.Unread> unread = new ArrayList<>();
        for (Map.Entry<Node, Evidence<OpenVotes.Shown>> answer : askEach(this::votesInTime)) {
            answer.getValue().found().ifPresent(shown::add);
            answer.getValue()
                    .trouble()
                    .ifPresent(why -> unread.add(new OpenVotes.Unread(answer.getKey().trusted, why)));
        }

        OptionalLong newest =
                status().found().stream().mapToLong(NodeStatus::height).findFirst();
        return new OpenVotes(shown, unread, newest, readAt);
    }

    /** The only trusted node gets all the time that its calls take. */
    private CompletableFuture<Evidence<OpenVotes.Shown>> votesInTime(Node node) {
        CompletableFuture<Evidence<OpenVotes.Shown>> answer = node.ask(votes(node));
        Evidence<OpenVotes.Shown> late =
                new Evidence.Unreadable<>("node " + node.rpc + ": it answers too slowly", clock.instant());
        return node.trusted && trusted().count() == 1
                ? answer
                : answer.completeOnTimeout(late, VOTES.toNanos(), TimeUnit.NANOSECONDS);
    }

    private Query<OpenVotes.Shown> votes(Node node) {
        return rpc -> Optional.of(
                new OpenVotes.Shown(node.rpc.toString(), node.trusted, NodeVotes.read(rpc, signatures.address())));
    }

    @Override
    public Evidence<String> dependence() {
        return askTrusted(dependence, rpc -> OtherValidators.whyNotEnough(rpc, signatures.address()));
    }

    @Override
    public Evidence<Pace> paceSince(long block) {
        return askTrusted(pace, rpc -> {
            NodeStatus newest = rpc.current();
            Instant time = rpc.commit(block).time();
            return Optional.of(new Pace(
                    Duration.between(time, newest.time()),
                    HaltedChain.usualInterval(rpc, newest.earliest(), block, time)));
        });
    }

    @Override
    public boolean isOnTime(long height) {
        return askTrusted(onTime, rpc -> Optional.of(HaltedChain.isOnTime(rpc, height, clock)))
                .found()
                .orElse(false);
    }

    @Override
    public Evidence<Halt> halt() {
        return askTrusted(halt, rpc -> {
            if (hasNoBlock(rpc)) {
                // Only the consensus state shows at which height a chain begins.
                return Optional.of(new Halt(HaltedChain.votesAbove(rpc, 0).height(), Optional.empty()));
            }
            try {
                return HaltedChain.find(rpc, clock).map(halted -> new Halt(halted.waitsAt(), Optional.empty()));
            } catch (QuietChainException quiet) {
                return Optional.of(new Halt(quiet.newest() + 1, Optional.of(quiet.getMessage())));
            }
        });
    }

    /** Asks the trusted nodes as one, which prefers the node with the newest block. */
    private <T> Evidence<T> askTrusted(Once<Evidence<T>> answer, Query<T> query) {
        if (status() instanceof Evidence.Unreadable<NodeStatus> silent) {
            return new Evidence.Unreadable<>(silent.why(), silent.readAt());
        }
        ChainRpc chain = answering.get(() -> ChainRpc.of(
                own.chainId(), newestFirst().stream().map(node -> node.rpc).toList()));
        return answer.get(() -> read(chain, query));
    }

    /** Asks every node at the same time. */
    private <T> List<Map.Entry<Node, Evidence<T>>> askEach(Function<Node, CompletableFuture<Evidence<T>>> question) {
        nodes.forEach(Node::askStatus);
        List<Map.Entry<Node, CompletableFuture<Evidence<T>>>> calls = nodes.stream()
                .map(node -> Map.entry(node, question.apply(node)))
                .toList();
        return calls.stream()
                .map(call -> Map.entry(call.getKey(), await(call.getValue())))
                .toList();
    }

    private Stream<Node> trusted() {
        return nodes.stream().filter(node -> node.trusted);
    }

    /** The trusted nodes that have reported their status. */
    private List<Node> newestFirst() {
        return trusted()
                .filter(node -> node.status().found().isPresent())
                .sorted(Comparator.comparing(node -> node.status().found().orElseThrow(), NodeStatus.NEWEST_FIRST))
                .toList();
    }

    private <T> Evidence<T> read(ChainRpc chain, Query<T> query) {
        Instant readAt = clock.instant();
        Poller.Wait wait = poller.start(CALL);
        for (int tried = 1; ; tried++) {
            try {
                return Evidence.of(query.from(chain), readAt);
            } catch (IOException e) {
                if (tried == TRIES || wait.isOver()) {
                    return new Evidence.Unreadable<>(e.getMessage(), readAt);
                }
            } catch (InterruptedException closing) {
                throw interrupted(closing);
            }
        }
    }

    private static <T> Evidence<T> unreadable(Stream<? extends Evidence<?>> answers, Instant readAt) {
        String reasons = answers.flatMap(answer -> answer.trouble().stream()).collect(Collectors.joining("; "));
        return new Evidence.Unreadable<>(reasons.isEmpty() ? "the chain has no RPC address" : reasons, readAt);
    }

    private static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.get();
        } catch (InterruptedException closing) {
            throw interrupted(closing);
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot read a node's answer", e.getCause());
        }
    }

    private static CommandException interrupted(InterruptedException closing) {
        Thread.currentThread().interrupt();
        return new CommandException(MessageCode.OUTCOME_UNKNOWN, "the read was interrupted", closing);
    }

    private interface Query<T> {
        Optional<T> from(ChainRpc chain) throws IOException, InterruptedException;
    }

    /** One known node. */
    private final class Node {
        private final NodeRpc rpc;
        private final boolean trusted;
        private final ChainRpc alone;
        private final Once<CompletableFuture<Evidence<NodeStatus>>> firstAnswer = new Once<>();

        Node(NodeRpc rpc, boolean trusted) {
            this.rpc = rpc;
            this.trusted = trusted;
            this.alone = ChainRpc.of(own.chainId(), List.of(rpc));
        }

        /** Begins the call, unless it has been made. */
        void askStatus() {
            CompletableFuture<Evidence<NodeStatus>> unused = statusCall();
        }

        Evidence<NodeStatus> status() {
            return await(statusCall());
        }

        <T> CompletableFuture<Evidence<T>> ask(Query<T> query) {
            return statusCall()
                    .thenApplyAsync(
                            first -> first instanceof Evidence.Unreadable<NodeStatus> silent
                                    ? new Evidence.Unreadable<>(silent.why(), silent.readAt())
                                    : read(alone, query),
                            reads);
        }

        private CompletableFuture<Evidence<NodeStatus>> statusCall() {
            return firstAnswer.get(() ->
                    CompletableFuture.supplyAsync(() -> read(alone, chain -> Optional.of(chain.status())), reads));
        }
    }

    /** The first answer to a question. */
    private static final class Once<T> {
        private T answer;

        T get(Supplier<T> question) {
            if (answer == null) {
                answer = question.get();
            }
            return answer;
        }
    }
}
