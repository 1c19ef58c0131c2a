package io.raftkms.chaos.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A started {@link ChainModel} whose clock the test moves, with a key and signers in a directory. */
final class SteppedChain {
    static final Duration AGE = Duration.ofDays(30);

    private static final Duration TICK = Duration.ofMillis(250);

    final SignatureBook book = new SignatureBook();
    final List<Message> asked = new ArrayList<>();
    final ConsensusKey key;
    final ChainModel model;
    Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private final Path directory;
    private int served;
    private Function<Request, Answer> signer = request -> new Answer.Failed("no signer");

    SteppedChain(Path directory, int powerPercent, int nodes) throws IOException {
        this.directory = Files.createDirectories(directory);
        key = ConsensusKey.generate(directory.resolve("key.json"));
        LiveChain.Settings settings =
                new LiveChain.Settings("test-1", Duration.ofSeconds(1), powerPercent, 1, nodes, AGE, 1);
        model = new ChainModel(settings, key.publicKey(), book, () -> now, new Random(settings.seed()));
        model.start();
    }

    /** A signer with the state file of this name. */
    Function<Request, Answer> signer(String name) throws IOException {
        return new FileSigner(name, key.file(), directory.resolve(name + "-state.json"))::answer;
    }

    void restart(Function<Request, Answer> next, boolean loseWal) {
        signer = next;
        served = model.settings().nodes();
        for (int node = 0; node < served; node++) {
            model.startNode(node, loseWal);
        }
        serve();
    }

    /** Leaves all further requests to the test. */
    void stopServing() {
        served = 0;
    }

    void runSeconds(int seconds) {
        Instant end = now.plusSeconds(seconds);
        runUntil(() -> !now.isBefore(end));
    }

    void runTo(long height) {
        runUntil(() -> model.height() >= height);
    }

    void runUntil(BooleanSupplier done) {
        for (int tick = 0; !done.getAsBoolean(); tick++) {
            assertThat(tick).as(model::describe).isLessThan(2_000);
            now = now.plus(TICK);
            model.advance();
            serve();
        }
    }

    private void serve() {
        for (int node = 0; node < served; node++) {
            model.serve(node, request -> {
                if (request instanceof Request.Sign sign) {
                    asked.add(sign.message());
                }
                return signer.apply(request);
            });
        }
    }

    List<Block> askedAt(long height, int step) {
        return asked.stream()
                .filter(message -> message.at().equals(new Position(height, 0, step)))
                .map(Message::block)
                .toList();
    }

    /** The result of an RPC call to one of our nodes, which must be up. */
    JsonNode rpc(int node, String path) throws IOException {
        return new ObjectMapper()
                .readTree(RpcAnswers.ofNode(model, node, URI.create(path))
                        .orElseThrow()
                        .body())
                .path("result");
    }

    /** The result of an RPC call to the independent node; a missing node after an error. */
    JsonNode rpc(String path) throws IOException {
        return new ObjectMapper()
                .readTree(new RpcAnswers(model).get(URI.create(path)).body())
                .path("result");
    }
}
