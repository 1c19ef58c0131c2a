package io.raftkms.signer.marks.rpc;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The RPC of a node that makes new blocks between requests. Its answers have the same structure as those of CometBFT
 * 0.38. At first it makes one block for each request of its status, its blocks are a second apart and long ago, and the
 * validator has a tenth of the voting power but signs nothing.
 */
public final class FakeNode implements AutoCloseable {
    /** Height of the newest block at the first request. */
    public static final long FIRST = 100;

    /** How often a reader asks for a commit that the node should have, before the read fails. */
    public static final int CALLS_OF_A_READ = Inquiry.PLAIN_FIRST.size();

    /** Header time of block 0, unless a test sets times. */
    public static final Instant GENESIS = Instant.parse("2024-01-01T00:00:00Z");

    /** Address of the other validator, which signs every block. */
    public static final String OTHER = "FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF";

    private final AtomicLong height = new AtomicLong(FIRST);
    private final Set<Long> signed = new ConcurrentSkipListSet<>();
    private final Map<Long, SignedVote> votes = new ConcurrentHashMap<>();
    private final String address;
    private final HttpServer server;
    private volatile String network;
    private volatile boolean catchingUp;
    private volatile String ownKey = OTHER;
    private volatile LongFunction<Map<String, Long>> validators;
    private volatile LongFunction<Instant> times = block -> GENESIS.plusSeconds(Math.min(block, Integer.MAX_VALUE));
    private volatile long finalBelow = Long.MAX_VALUE;
    private volatile int round;
    private volatile int roundStep = 4;
    private final List<OpenVote> openVotes = new CopyOnWriteArrayList<>();
    private final Set<String> failingPaths = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    /** Paths of all requests, in order. */
    public final List<String> asked = new CopyOnWriteArrayList<>();

    /** The same for queries of the application, which are not among {@link #asked}. */
    public final List<String> queried = new CopyOnWriteArrayList<>();

    private final Map<String, ByteString> stored = new ConcurrentHashMap<>();

    /** Counts all requests, also those that pass a cache. */
    public final AtomicLong calls = new AtomicLong();

    private volatile long firstHeight = 1;
    private volatile long earliest = 1;
    private volatile LongFunction<Optional<SignedVote>> habit = height -> Optional.empty();
    /** Heights of the commits that were asked for, in order. */
    public final List<Long> read = new CopyOnWriteArrayList<>();

    private final Queue<Odd> odd = new ConcurrentLinkedQueue<>();
    /** A reader that asks again to pass a cache gets this, so that each read of the status counts as one request. */
    private volatile Odd lastStatus = new Odd("/status", 200, error(""));

    private volatile boolean failing;
    private volatile boolean aggregates;
    private volatile long step = 1;
    private volatile LongConsumer beforeCommit = block -> {};

    /**
     * @param address address of the validator whose signatures are searched for, upper-case hex
     */
    public FakeNode(String network, String address) throws IOException {
        this.network = network;
        this.address = address;
        hasOnePartOf(10);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/status", exchange -> answer(exchange, this::status));
        server.createContext("/validators", exchange -> answer(exchange, () -> validators(exchange)));
        server.createContext("/consensus_state", exchange -> answer(exchange, this::consensusState));
        server.createContext("/commit", exchange -> answer(exchange, () -> commit(exchange)));
        server.createContext("/abci_query", exchange -> answer(exchange, () -> state(exchange)));
        server.setExecutor(threads);
        server.start();
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    /** The validator has one part of so many of the voting power. */
    public void hasOnePartOf(int parts) {
        validators(Map.of(address, 1L, OTHER, parts - 1L));
    }

    /** Sets the voting powers at all heights. Every validator in the set signs every block, except the one under test. */
    public void validators(Map<String, Long> powers) {
        validators = height -> powers;
    }

    /** Changes the voting powers from this height on. */
    public void validatorsFrom(long first, Map<String, Long> powers) {
        LongFunction<Map<String, Long>> before = validators;
        validators = height -> height >= first ? powers : before.apply(height);
    }

    /** The validator is outside the set from this height on. */
    public void jailedFrom(long first) {
        validatorsFrom(first, Map.of(OTHER, 9L));
    }

    /** Sets the header time of each block. */
    public void times(LongFunction<Instant> ofHeight) {
        times = ofHeight;
    }

    /** This block has this header time, and all blocks are the interval apart. */
    public void times(long block, Instant time, Duration interval) {
        times = height -> time.plus(interval.multipliedBy(height - block));
    }

    /** The commits of this block and later ones are not canonical; without this call, all commits are. */
    public void notFinalFrom(long block) {
        finalBelow = block;
    }

    /** The chain makes no block after this one, and has begun the next height in vain. */
    public void haltsAfter(long newest) {
        makes(0);
        isAt(newest);
        roundStep = 4;
    }

    /** The chain has no block, and has begun this first height in vain. */
    public void beginsAt(long first) {
        haltsAfter(0);
        firstHeight = first;
    }

    private long openHeight() {
        return Math.max(firstHeight, height.get() + 1);
    }

    /** The chain makes no block until a transaction comes, as with {@code create_empty_blocks = false}. */
    public void waitsForTransactions() {
        makes(0);
        roundStep = 2;
    }

    /** Sets the round in the consensus state, whose height is always the one after the newest block. */
    public void inRound(int number) {
        round = number;
    }

    /** The consensus state has this vote of a validator in the set while the chain is deciding this height. */
    public void hasVote(String validator, long atHeight, int inRound, Step voteStep) {
        openVotes.add(new OpenVote(validator, atHeight, inRound, voteStep));
    }

    private record OpenVote(String validator, long height, int round, Step step) {}

    /** The commits of these blocks contain a signature of the validator. */
    public void signedIn(Long... blocks) {
        signed.addAll(List.of(blocks));
    }

    /** The commit of the vote's block contains the validator's precommit with everything that was signed. */
    public void signedIn(CanonicalVote vote, ByteString signature) {
        votes.put(vote.height(), new SignedVote(vote, signature));
    }

    /** The commits of these blocks contain the validator's precommits, which are made when a commit is asked for. */
    public void signedIn(LongPredicate blocks, LongFunction<CanonicalVote> vote, UnaryOperator<ByteString> key) {
        habit = height -> blocks.test(height)
                ? Optional.of(new SignedVote(
                        vote.apply(height), key.apply(vote.apply(height).signBytes())))
                : Optional.empty();
    }

    private record SignedVote(CanonicalVote vote, ByteString signature) {}

    /** From now on, the validator's precommits are listed as on Berachain: without a time, and in another's aggregate. */
    public void aggregates() {
        aggregates = true;
    }

    /** Sets how many blocks the node makes from one request to the next. */
    public void makes(long blocks) {
        step = blocks;
    }

    /** Sets the newest block for the next request. */
    public void isAt(long newest) {
        height.set(newest);
    }

    /** The node is the validator's own. Without this call, it is that of the other validator. */
    public void usesTheKey() {
        ownKey = address;
    }

    /** The node's id in its status. */
    public String id() {
        return "%040X".formatted(server.getAddress().getPort());
    }

    /** Puts the node on another chain. */
    public void network(String other) {
        network = other;
    }

    public void catchingUp(boolean now) {
        catchingUp = now;
    }

    /** The node has pruned the blocks below this one. */
    public void keepsFrom(long block) {
        earliest = block;
    }

    /** Runs with the height of each commit that is asked for, before the answer is made. */
    public void beforeCommit(LongConsumer action) {
        beforeCommit = action;
    }

    /** Sets the next answer to this path, for one request. */
    public void answersOnce(String path, int status, String body) {
        odd.add(new Odd(path, status, body));
    }

    private record Odd(String path, int status, String body) {}

    /** CometBFT's answer to a request for a block that it does not have yet; it has status 500. */
    public static String notYet(long height) {
        return "{\"jsonrpc\":\"2.0\",\"id\":-1,\"error\":{\"code\":-32603,\"message\":\"Internal error\",\"data\":"
                + "\"height " + height + " must be less than or equal to the current blockchain height " + (height - 1)
                + "\"}}";
    }

    /** A commit on chain-1 as a node returns it before it has the next block: the key's precommit may still be added. */
    public static String notFinal(long height) {
        return result("{\"signed_header\":{\"header\":{\"chain_id\":\"chain-1\",\"time\":\"" + GENESIS
                + "\"},\"commit\":{\"height\":\"" + height + "\",\"signatures\":[]}},\"canonical\":false}");
    }

    /** From now on, every answer is an error. */
    public void fail() {
        failing = true;
    }

    /** From now on, every answer to this path is an error. */
    public void fail(String path) {
        failingPaths.add(path);
    }

    /** From now on, requests are accepted but not answered. */
    public void hang() {
        released = new CompletableFuture<>();
    }

    /** Ends {@link #fail} and {@link #hang}. */
    public void recover() {
        failing = false;
        failingPaths.clear();
        released.complete(null);
    }

    @Override
    public void close() {
        released.complete(null);
        server.stop(0);
        threads.shutdownNow();
    }

    private String status() {
        long newest = height.getAndAdd(step);
        return result("{\"node_info\":{\"id\":\"" + id() + "\",\"network\":\"" + network
                + "\",\"version\":\"0.38.17\"},\"sync_info\":"
                + "{\"latest_block_hash\":\"AB\",\"latest_block_height\":\"" + newest
                + "\",\"latest_block_time\":\"" + times.apply(newest)
                + "\",\"earliest_block_height\":\"" + earliest + "\",\"catching_up\":" + catchingUp
                + "},\"validator_info\":{\"address\":\"" + ownKey + "\"}}");
    }

    private String commit(HttpExchange exchange) {
        long block = parameter(exchange, "height");
        read.add(block);
        beforeCommit.accept(block);
        if (block < earliest) {
            return error("height " + block + " is not available, lowest height is " + earliest);
        }
        Optional<SignedVote> vote = Optional.ofNullable(votes.get(block)).or(() -> habit.apply(block));
        Map<String, Long> powers = validators.apply(block);
        String signatures = powers.keySet().stream()
                .sorted()
                .map(one -> one.equals(address) ? ownSignature(block, vote) : unverifiable(3, one))
                .collect(Collectors.joining(","));
        String id = vote.map(one -> blockId(one.vote().blockId())).orElse("{\"hash\":\"AB\"}");
        return result("{\"signed_header\":{\"header\":{\"chain_id\":\"" + network + "\",\"height\":\"" + block
                + "\",\"time\":\"" + times.apply(block) + "\",\"validators_hash\":\"" + powers.hashCode()
                + "\"},\"commit\":{\"height\":\"" + block + "\",\"round\":"
                + vote.map(one -> one.vote().round()).orElse(0L) + ",\"block_id\":" + id + ",\"signatures\":["
                + signatures + "]}},\"canonical\":" + (block < finalBelow) + "}");
    }

    private String ownSignature(long block, Optional<SignedVote> vote) {
        if (vote.isPresent() && aggregates) {
            return "{\"block_id_flag\":" + (vote.get().vote().blockId().isNil() ? 7 : 5) + ",\"validator_address\":\""
                    + address + "\",\"timestamp\":\"0001-01-01T00:00:00Z\",\"signature\":null}";
        }
        if (vote.isPresent()) {
            return "{\"block_id_flag\":" + (vote.get().vote().blockId().isNil() ? 3 : 2) + ",\"validator_address\":\""
                    + address + "\",\"timestamp\":\"" + vote.get().vote().timestamp() + "\",\"signature\":\""
                    + Base64.getEncoder().encodeToString(vote.get().signature().toByteArray()) + "\"}";
        }
        return signed.contains(block)
                ? unverifiable(2, address)
                : "{\"block_id_flag\":1,\"validator_address\":\"\",\"timestamp\":\"0001-01-01T00:00:00Z\",\"signature\":null}";
    }

    private static String unverifiable(int flag, String validator) {
        return "{\"block_id_flag\":" + flag + ",\"validator_address\":\"" + validator + "\",\"signature\":\"AA==\"}";
    }

    private static String blockId(BlockId block) {
        return "{\"hash\":\"" + hex(block.hash()) + "\",\"parts\":{\"total\":" + block.partsTotal() + ",\"hash\":\""
                + hex(block.partsHash()) + "\"}}";
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().withUpperCase().formatHex(bytes.toByteArray());
    }

    private String validators(HttpExchange exchange) {
        long block =
                exchange.getRequestURI().getQuery().contains("height=") ? parameter(exchange, "height") : openHeight();
        Map<String, Long> powers = validators.apply(block);
        long perPage = parameter(exchange, "per_page");
        String page = powers.keySet().stream()
                .sorted()
                .skip((parameter(exchange, "page") - 1) * perPage)
                .limit(perPage)
                .map(one -> "{\"address\":\"" + one + "\",\"voting_power\":\"" + powers.get(one) + "\"}")
                .collect(Collectors.joining(","));
        return result("{\"block_height\":\"" + block + "\",\"validators\":[" + page + "],\"total\":\"" + powers.size()
                + "\"}");
    }

    private String consensusState() {
        long open = openHeight();
        List<String> set = validators.apply(open).keySet().stream().sorted().toList();
        int last = openVotes.stream().mapToInt(OpenVote::round).reduce(round + 1, Math::max);
        List<String> rounds = new ArrayList<>();
        for (int one = 0; one <= last; one++) {
            rounds.add("{\"round\":" + one + ",\"prevotes\":[" + openVotes(set, open, one, Step.PREVOTE)
                    + "],\"precommits\":[" + openVotes(set, open, one, Step.PRECOMMIT) + "]}");
        }
        return result("{\"round_state\":{\"height/round/step\":\"" + open + "/" + round + "/" + roundStep
                + "\",\"height_vote_set\":[" + String.join(",", rounds) + "],\"proposer\":{\"address\":\""
                + set.get(0) + "\",\"index\":0}}}");
    }

    private String openVotes(List<String> set, long open, int inRound, Step voteStep) {
        String type = voteStep == Step.PREVOTE ? "PREVOTE(Prevote)" : "PRECOMMIT(Precommit)";
        return set.stream()
                .map(one -> openVotes.contains(new OpenVote(one, open, inRound, voteStep))
                        ? "\"Vote{%d:%s %d/%02d/SIGNED_MSG_TYPE_%s 000000000000 0123456789AB 000000000000 @ %s}\""
                                .formatted(set.indexOf(one), one.substring(0, 12), open, inRound, type, GENESIS)
                        : "\"nil-Vote\"")
                .collect(Collectors.joining(","));
    }

    /** The application answers this query with this value. It knows no other query. */
    public void stores(RpcQuestion question, ByteString value) {
        stored.put(question.path(), value);
    }

    private String state(HttpExchange exchange) {
        return stored.entrySet().stream()
                .filter(one -> exchange.getRequestURI().toString().startsWith(one.getKey()))
                .findFirst()
                .map(one -> result("{\"response\":{\"code\":0,\"value\":\""
                        + Base64.getEncoder().encodeToString(one.getValue().toByteArray()) + "\",\"height\":\""
                        + height.get() + "\"}}"))
                .orElse(result(
                        "{\"response\":{\"code\":6,\"log\":\"unknown query path\",\"value\":null,\"height\":\"0\"}}"));
    }

    private static long parameter(HttpExchange exchange, String name) {
        return Long.parseLong(exchange.getRequestURI().getQuery().replaceAll("(.*&)?\\b" + name + "=([0-9]+).*", "$2"));
    }

    private static String error(String data) {
        return "{\"jsonrpc\":\"2.0\",\"id\":-1,\"error\":{\"code\":-32603,\"message\":\"Internal error\",\"data\":\""
                + data + "\"}}";
    }

    private static String result(String json) {
        return "{\"jsonrpc\":\"2.0\",\"id\":-1,\"result\":" + json + "}";
    }

    private void answer(HttpExchange exchange, Supplier<String> usual) throws IOException {
        String path = exchange.getRequestURI().getPath();
        calls.incrementAndGet();
        if (path.equals("/status") && exchange.getRequestURI().getRawQuery() != null) {
            released.join();
            send(exchange, lastStatus.status(), lastStatus.body());
            return;
        }
        (path.equals("/abci_query") ? queried : asked).add(path);
        released.join();
        Odd now = odd.peek();
        if (now != null && now.path().equals(path)) {
            odd.remove();
            send(exchange, now.status(), now.body());
        } else if (failing || failingPaths.contains(path)) {
            send(exchange, 200, error(""));
        } else {
            send(exchange, 200, usual.get());
        }
    }

    private void send(HttpExchange exchange, int status, String body) throws IOException {
        if (exchange.getRequestURI().toString().endsWith("/status")) {
            lastStatus = new Odd("/status", status, body);
        }
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
