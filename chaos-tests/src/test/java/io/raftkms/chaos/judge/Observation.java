package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * One line of an observer's file: JSON with these fields in snake case, bytes as lower-case hex.
 *
 * @param validator name of the node that asked
 * @param connection label of its connection to a member; may be empty for requests and lost votes
 * @param at the position as the observer read it, which the judge compares with the sign bytes; zeros if there is none
 * @param signBytes as requested, or in a signature as signed; for raw bytes, the body of the request
 * @param signature empty without one
 * @param publicKey the key that the signer named
 * @param beginNanos when the request was first sent, nanoseconds since the Unix epoch
 * @param endNanos when the observer learned of this event, likewise
 * @param source file and line
 */
public record Observation(
        Event event,
        String validator,
        String connection,
        Kind kind,
        String chainId,
        Position at,
        String signBytes,
        String signature,
        String publicKey,
        long beginNanos,
        long endNanos,
        String source) {
    public enum Event {
        REQUEST,
        /** A signature came back, whether or not it verifies. */
        SIGNATURE,
        REFUSAL,
        LOST,
        /** A node asked for the public key again, and got an answer or gave up. The judge ignores this. */
        KEY
    }

    /** One key on one chain: the promises hold for each of them. */
    public record Signer(String publicKey, String chainId) {}

    public Signer signer() {
        return new Signer(publicKey, chainId);
    }

    /** Whether a vote or proposal was signed, rather than an extension or raw bytes. */
    public boolean isSignedVote() {
        return event == Event.SIGNATURE && kind.isVoteOrProposal();
    }

    @Override
    public String toString() {
        return kind + " " + at + " (" + source + ")";
    }

    /** Reads the files of observers. A name that ends in .gz means a packed file. */
    public static final class ObservationFiles {
        public static final String PACKED = ".gz";

        private ObservationFiles() {}

        /**
         * Reads every line of every file. A last line without a line break is left out: the observer was still writing it
         * when it ended, so nothing in it had been passed on.
         *
         * @throws MalformedException if another line is damaged: observations with gaps prove nothing
         */
        public static List<Observation> read(List<Path> files) throws IOException, MalformedException {
            List<Observation> all = new ArrayList<>();
            for (Path file : files) {
                forEach(file, all::add);
            }
            return all;
        }

        /** Like {@link #read}, line by line, for files that do not fit into memory. */
        public static void forEach(Path file, Consumer<Observation> told) throws IOException, MalformedException {
            ObservationFormat format = new ObservationFormat();
            try (BufferedReader lines = open(file)) {
                StringBuilder line = new StringBuilder();
                int number = 0;
                for (int next = lines.read(); next >= 0; next = lines.read()) {
                    if (next != '\n') {
                        line.append((char) next);
                        continue;
                    }
                    number++;
                    told.accept(format.read(line.toString(), file.getFileName() + ":" + number));
                    line.setLength(0);
                }
            }
        }

        public static void pack(Path file, Path copy) throws IOException {
            try (OutputStream packed = new GZIPOutputStream(Files.newOutputStream(copy))) {
                Files.copy(file, packed);
            }
        }

        private static BufferedReader open(Path file) throws IOException {
            InputStream bytes = Files.newInputStream(file);
            InputStream plain = file.toString().endsWith(PACKED) ? new GZIPInputStream(bytes) : bytes;
            return new BufferedReader(new InputStreamReader(plain, StandardCharsets.UTF_8));
        }
    }

    /** JSON lines of observers: exactly the fields of {@link Observation}, all of them in every line. */
    public static final class ObservationFormat {
        private final ObjectMapper json = new ObjectMapper();

        public String write(Observation seen) {
            ObjectNode line = json.createObjectNode();
            line.put("event", seen.event().name().toLowerCase(Locale.ROOT));
            line.put("validator", seen.validator());
            line.put("connection", seen.connection());
            line.put("kind", seen.kind().name().toLowerCase(Locale.ROOT));
            line.put("chain_id", seen.chainId());
            line.put("height", seen.at().height());
            line.put("round", seen.at().round());
            line.put("step", seen.at().step());
            line.put("sign_bytes", seen.signBytes());
            line.put("signature", seen.signature());
            line.put("public_key", seen.publicKey());
            line.put("begin", seen.beginNanos());
            line.put("end", seen.endNanos());
            return line.toString();
        }

        /**
         * Reads a line.
         *
         * @param source named in reports
         * @throws MalformedException if a field is missing, or not of its type
         */
        public Observation read(String line, String source) throws MalformedException {
            try {
                JsonNode node = json.readTree(line);
                return new Observation(
                        Observation.Event.valueOf(text(node, "event").toUpperCase(Locale.ROOT)),
                        text(node, "validator"),
                        text(node, "connection"),
                        Kind.valueOf(text(node, "kind").toUpperCase(Locale.ROOT)),
                        text(node, "chain_id"),
                        new Position(number(node, "height"), number(node, "round"), (int) number(node, "step")),
                        text(node, "sign_bytes"),
                        text(node, "signature"),
                        text(node, "public_key"),
                        number(node, "begin"),
                        number(node, "end"),
                        source);
            } catch (JacksonException | IllegalArgumentException bad) {
                throw new MalformedException(source + ": " + bad.getMessage());
            }
        }

        private static String text(JsonNode node, String field) {
            JsonNode value = node.path(field);
            if (!value.isString()) {
                throw new IllegalArgumentException("no text \"" + field + "\"");
            }
            return value.stringValue(null);
        }

        private static long number(JsonNode node, String field) {
            JsonNode value = node.path(field);
            if (!value.canConvertToLong() || !value.isIntegralNumber()) {
                throw new IllegalArgumentException("no whole number \"" + field + "\"");
            }
            return value.longValue();
        }
    }
}
