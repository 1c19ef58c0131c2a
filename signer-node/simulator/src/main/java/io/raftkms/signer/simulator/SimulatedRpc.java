package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The RPC of a {@link SimulatedValidator}, on a loopback port. Each precommit that it observes decides a block. The chain
 * has {@value #VALIDATORS} validators of equal power, and no application. Only the observed signatures are valid.
 */
@NullMarked
public final class SimulatedRpc implements Observer, AutoCloseable {
    private static final int VALIDATORS = 100;
    private static final int ADDRESS_BYTES = 20;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern HEIGHT = Pattern.compile("\\bheight=(\\d{1,18})");

    private static final List<String> OTHERS = IntStream.range(1, VALIDATORS)
            .mapToObj(index -> HEX.formatHex(Sha256.of(new byte[] {(byte) index}), 0, ADDRESS_BYTES))
            .toList();

    private static final String ERROR = """
            {"jsonrpc":"2.0","id":-1,"error":{"code":-32603,"message":"Internal error","data":"not available"}}""";

    private final String chainId;
    private final HttpServer server;
    private final NavigableMap<Long, Block> blocks = new ConcurrentSkipListMap<>();

    private record Block(CanonicalVote vote, ByteString signature, ConsensusPublicKey key) {
        String address() {
            return ConsensusAddress.of(key).hex();
        }
    }

    /** Starts to listen. */
    public SimulatedRpc(String chainId) throws IOException {
        this.chainId = chainId;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void observe(Observation seen) {
        if (seen.event() == ObservedEvent.SIGNATURE
                && seen.kind() == Observation.Kind.VOTE
                && seen.at().step() == Step.PRECOMMIT
                && CanonicalMessage.parse(seen.signBytes()).orElseThrow() instanceof CanonicalVote vote) {
            blocks.put(vote.height(), new Block(vote, seen.signature(), seen.publicKey()));
        }
    }

    private void answer(HttpExchange call) throws IOException {
        try (call) {
            Matcher height = HEIGHT.matcher(
                    Objects.requireNonNullElse(call.getRequestURI().getQuery(), ""));
            Optional<String> result = Optional.ofNullable(blocks.lastEntry())
                    .map(Map.Entry::getValue)
                    .flatMap(newest -> result(
                            call.getRequestURI().getPath(),
                            height.find()
                                    ? Long.parseLong(height.group(1))
                                    : newest.vote().height(),
                            newest));
            byte[] body = result.map("{\"jsonrpc\":\"2.0\",\"id\":-1,\"result\":%s}"::formatted)
                    .orElse(ERROR)
                    .getBytes(StandardCharsets.UTF_8);
            call.getResponseHeaders().set("Content-Type", "application/json");
            call.sendResponseHeaders(
                    result.isPresent() ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_INTERNAL_ERROR,
                    body.length);
            call.getResponseBody().write(body);
        }
    }

    private Optional<String> result(String path, long height, Block newest) {
        return switch (path) {
            case "/status" -> Optional.of(status(newest));
            case "/validators" -> Optional.of(validators(height, newest));
            case "/commit" -> Optional.ofNullable(blocks.get(height)).map(block -> commit(block, newest));
            case "/consensus_state" -> Optional.of("""
                    {"round_state":{"height/round/step":"%d/0/1","height_vote_set":[],"proposer":{"address":"%s"}}}\
                    """.formatted(newest.vote().height() + 1, OTHERS.getFirst()));
            case "/abci_query" -> Optional.of("{\"response\":{\"code\":6}}");
            default -> Optional.empty();
        };
    }

    private String status(Block newest) {
        return """
                {"node_info":{"network":"%s","id":"%s"},"sync_info":{"latest_block_height":"%d",\
                "latest_block_time":"%s","earliest_block_height":"%d","catching_up":false},"validator_info":%s}\
                """.formatted(
                        chainId,
                        OTHERS.getLast(),
                        newest.vote().height(),
                        headerTime(newest),
                        blocks.firstKey(),
                        validator(newest.address()));
    }

    private static String validators(long height, Block newest) {
        return """
                {"block_height":"%d","validators":[%s,%s],"count":"%d","total":"%4$d"}\
                """.formatted(
                        height,
                        validator(newest.address()),
                        OTHERS.stream().map(SimulatedRpc::validator).collect(Collectors.joining(",")),
                        VALIDATORS);
    }

    private static String validator(String address) {
        return "{\"address\":\"" + address + "\",\"voting_power\":\"100\"}";
    }

    private String commit(Block block, Block newest) {
        BlockId id = block.vote().blockId();
        String signed = "\",\"timestamp\":\"" + block.vote().timestamp() + "\",\"signature\":\""
                + Base64.getEncoder().encodeToString(block.signature().toByteArray()) + "\"}";
        String opening = "{\"block_id_flag\":2,\"validator_address\":\"";
        return """
                {"signed_header":{"header":{"chain_id":"%s","height":"%d","time":"%s","validators_hash":"%s",\
                "proposer_address":"%4$s"},"commit":{"height":"%2$d","round":0,"block_id":{"hash":"%s",\
                "parts":{"total":%d,"hash":"%s"}},"signatures":[%s,%s]}},"canonical":%b}\
                """.formatted(
                        chainId,
                        block.vote().height(),
                        headerTime(block),
                        OTHERS.getFirst(),
                        HEX.formatHex(id.hash().toByteArray()),
                        id.partsTotal(),
                        HEX.formatHex(id.partsHash().toByteArray()),
                        opening + block.address() + signed,
                        OTHERS.stream().map(other -> opening + other + signed).collect(Collectors.joining(",")),
                        block.vote().height() < newest.vote().height());
    }

    /** A header has the time of the votes for the block before it. */
    private Instant headerTime(Block block) {
        return Optional.ofNullable(blocks.lowerEntry(block.vote().height()))
                .map(Map.Entry::getValue)
                .orElse(block)
                .vote()
                .timestamp();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
