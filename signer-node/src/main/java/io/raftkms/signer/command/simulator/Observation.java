package io.raftkms.signer.command.simulator;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.common.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Something that a node requested or received.
 *
 * @param event what happened
 * @param validator name of the node
 * @param connection label of the connection; empty for requests and lost votes
 * @param kind what is signed
 * @param at zero for raw bytes
 * @param signBytes the requested bytes; for {@code SIGNATURE}, the signed bytes; for raw bytes, the body of the request
 * @param signature the signature, empty if there is none
 * @param publicKey the key that the signer gave when the node started
 * @param beginNanos when the request was first sent, in nanoseconds since the Unix epoch
 * @param endNanos when the result was known, in the same unit
 */
public record Observation(
        Event event,
        String validator,
        String connection,
        Kind kind,
        String chainId,
        HeightRoundStep at,
        ByteString signBytes,
        ByteString signature,
        ByteString publicKey,
        long beginNanos,
        long endNanos) {
    private static final JsonMapper JSON = new JsonMapper();

    /** What happened. */
    public enum Event {
        REQUEST,
        SIGNATURE,
        REFUSAL,
        LOST
    }

    /** What is signed. */
    public enum Kind {
        VOTE,
        PROPOSAL,
        EXTENSION,
        /** Raw bytes of Celestia. */
        RAW
    }

    /** Receives every request before it is sent, and every answer after it was read. May be called from several threads. */
    @FunctionalInterface
    public interface Observer {
        void observe(Observation observation);

        static Observer none() {
            return observation -> {};
        }
    }

    /**
     * Records everything that nodes requested and received, for an independent checker. The file consists of JSON lines.
     * They are only ever appended, with one write for each.
     *
     * <pre>
     * event       "request" | "signature" | "refusal" | "lost"
     * validator   name of the node
     * connection  "number@node id of the signer" (tcp), "number" (unix); "" for requests and lost votes
     * kind        "vote" | "proposal" | "extension" | "raw"
     * chain_id    text
     * height      number, up to 64 bits
     * round       number
     * step        number: 1 proposal, 2 prevote, 3 precommit; of an extension that of its precommit, 3. Raw bytes have
     *             height, round and step 0
     * sign_bytes  lower-case hex: the requested bytes; in "signature" the signed bytes, which for a vote contain the returned
     *             timestamp; for raw bytes always the body of the request, without the text that is signed before it
     * signature   lower-case hex, "" without one
     * public_key  lower-case hex: the key that the signer gave when the node started
     * begin       number: when the request was first sent, nanoseconds since the Unix epoch
     * end         number: when this was known; in "request" equal to begin
     * </pre>
     *
     * A precommit for a block leads to two lines for each event, one of them of kind "extension". A signature is recorded
     * whether it verifies or not.
     */
    public static final class ObservationFile implements Observer, AutoCloseable {
        private final FileChannel channel;

        public ObservationFile(Path file) throws IOException {
            channel = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
        }

        @Override
        public synchronized void observe(Observation observation) {
            ByteBuffer line = ByteBuffer.wrap((line(observation) + "\n").getBytes(StandardCharsets.UTF_8));
            try {
                while (line.hasRemaining()) {
                    channel.write(line);
                }
            } catch (IOException failed) {
                throw new UncheckedIOException("cannot write observations", failed);
            }
        }

        private String line(Observation seen) {
            HexFormat hex = HexFormat.of();
            ObjectNode node = Observation.JSON.createObjectNode();
            node.put("event", seen.event().name().toLowerCase(Locale.ROOT));
            node.put("validator", seen.validator());
            node.put("connection", seen.connection());
            node.put("kind", seen.kind().name().toLowerCase(Locale.ROOT));
            node.put("chain_id", seen.chainId());
            node.put("height", seen.at().height());
            node.put("round", seen.at().round());
            node.put("step", seen.at().step().number());
            node.put("sign_bytes", hex.formatHex(seen.signBytes().toByteArray()));
            node.put("signature", hex.formatHex(seen.signature().toByteArray()));
            node.put("public_key", hex.formatHex(seen.publicKey().toByteArray()));
            node.put("begin", seen.beginNanos());
            node.put("end", seen.endNanos());
            return node.toString();
        }

        @Override
        public synchronized void close() throws IOException {
            channel.close();
        }
    }

    /**
     * Checks an observation file after a run: no key may have signatures over different bytes for one height, round and
     * step, and every signature must be valid. The check uses only the file, not the cluster.
     *
     * @param signatures number of checked signatures of votes and proposals
     * @param violations what is wrong, one sentence each
     */
    public record ObservationCheck(int signatures, List<String> violations) {
        public static ObservationCheck of(Path file) throws IOException {
            Map<String, String> signed = new LinkedHashMap<>();
            List<String> violations = new ArrayList<>();
            int signatures = 0;
            for (String line : Files.readAllLines(file)) {
                JsonNode seen = Observation.JSON.readTree(line);
                if (!seen.get("event").asText().equals("signature")) {
                    continue;
                }
                verify(seen, violations);
                if (seen.get("kind").asText().equals("extension")) {
                    continue;
                }
                signatures++;
                String bytes = seen.get("sign_bytes").asText();
                String before = signed.putIfAbsent(position(seen), bytes);
                if (before != null && !before.equals(bytes)) {
                    violations.add("signed twice with different bytes: " + position(seen));
                }
            }
            return new ObservationCheck(signatures, List.copyOf(violations));
        }

        private static String position(JsonNode seen) {
            return seen.get("public_key").asText() + " " + seen.get("chain_id").asText() + " "
                    + seen.get("height").asLong() + "/" + seen.get("round").asInt() + "/"
                    + seen.get("step").asInt();
        }

        private static void verify(JsonNode seen, List<String> violations) {
            ConsensusPublicKey key =
                    ConsensusPublicKey.ofHex(seen.get("public_key").asText());
            if (!SignatureVerifier.of(key).verifies(bytes(seen, "sign_bytes"), bytes(seen, "signature"))) {
                violations.add("does not verify: " + position(seen));
            }
        }

        private static ByteString bytes(JsonNode seen, String field) {
            return ByteString.copyFrom(HexFormat.of().parseHex(seen.get(field).asText()));
        }
    }

    /**
     * Detects during a run whether two signatures for one height, round and step cover different bytes, over all nodes that
     * report to it. Passes every observation on. It remembers the last {@value #REMEMBERED} positions; the observation file
     * and a checker cover all of them.
     */
    public static final class DifferentSignatures implements Observer {
        static final int REMEMBERED = 100_000;

        private final Observer next;
        private final Map<Position, ByteString> signed = new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<Position, ByteString> eldest) {
                return size() > REMEMBERED;
            }
        };
        private long found;
        private String first;

        private record Position(ByteString publicKey, String chainId, HeightRoundStep at) {}

        public DifferentSignatures(Observer next) {
            this.next = next;
        }

        @Override
        public void observe(Observation observation) {
            if (observation.event() == Observation.Event.SIGNATURE
                    && observation.kind() != Observation.Kind.EXTENSION) {
                compare(observation);
            }
            next.observe(observation);
        }

        private synchronized void compare(Observation seen) {
            Position position = new Position(seen.publicKey(), seen.chainId(), seen.at());
            ByteString before = signed.putIfAbsent(position, seen.signBytes());
            if (before != null && !before.equals(seen.signBytes())) {
                found++;
                if (first == null) {
                    first = "h/r/s " + seen.at() + ", the second one for " + seen.validator();
                }
            }
        }

        /** How many signatures covered other bytes than the first signature at their position. */
        public synchronized long found() {
            return found;
        }

        /** Position of the first of them. */
        public synchronized Optional<String> first() {
            return Optional.ofNullable(first);
        }
    }
}
