package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Timestamp;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.params.provider.Arguments;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Bytes recorded from CometBFT. */
final class Vectors {
    private Vectors() {}

    static Stream<Arguments> cases(String file, String list) {
        try (InputStream in = Vectors.class.getResourceAsStream("/vectors/" + file)) {
            JsonNode cases = new ObjectMapper().readTree(in).path(list);
            return StreamSupport.stream(cases.spliterator(), false)
                    .map(node -> Arguments.of(node.path("name").asString(), node));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static Block block(JsonNode node) {
        return node.isObject()
                ? new Block(
                        node.path("hash").asString(),
                        node.path("total").asLong(),
                        node.path("part_hash").asString())
                : Block.NIL;
    }

    static Timestamp timestamp(JsonNode node) {
        return new Timestamp(node.path("seconds").asLong(), node.path("nanos").asInt());
    }
}
