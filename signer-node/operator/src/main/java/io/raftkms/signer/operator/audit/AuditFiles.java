package io.raftkms.signer.operator.audit;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.home.audit.AuditLine;
import io.raftkms.signer.home.audit.AuditReader;
import io.raftkms.signer.home.audit.AuditVerification;
import io.raftkms.signer.home.audit.AuditVerification.AuditVerdict;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The files of an audit log, which may be a copy. Every method fails with {@link CommandException}.
 *
 * @param anchor the file with the head of the chain; it may be missing
 */
@NullMarked
public record AuditFiles(Path directory, Path anchor) {
    /** @param unreadable the number of lines that cannot be read */
    public record Conflicts(String directory, List<Found> conflicts, long unreadable) {}

    /**
     * One conflicting request.
     *
     * @param validator the link that asked; null if only the log knows of the request
     * @param index of the log entry with the request; null if the leader answered from its state
     * @param reserved the reserved payload; null if it was no longer kept
     * @param askedBy the links and copies of relays that this member refused at that position; empty if the node asked another member
     */
    public record Found(
            long seq,
            String time,
            String chain,
            String key,
            @Nullable String validator,
            @Nullable Long index,
            long height,
            long round,
            String step,
            @Nullable Payload asked,
            @Nullable Payload reserved,
            List<String> askedBy) {}

    /**
     * @param block upper-case hash, or nil
     * @param time the signed time; null in lines of versions that did not record it
     * @param polRound proof-of-lock round of a proposal; null for votes
     * @param signBytes lower-case hex
     */
    public record Payload(
            String block, @Nullable String time, @Nullable Long polRound, String signBytes) {
        static @Nullable Payload of(JsonNode node) {
            return node.isObject()
                    ? new Payload(
                            node.path("block").asString(""),
                            node.path("time").asString(null),
                            node.has("pol_round") ? node.path("pol_round").asLong(0) : null,
                            node.path("sign_bytes").asString(""))
                    : null;
        }

        public String what() {
            return "block " + block
                    + (polRound == null ? "" : ", POL round " + polRound)
                    + (time == null ? "" : ", time " + time);
        }
    }

    /** Makes sure that the directory has at least one audit file. Without an anchor, the one beside it counts. */
    public static AuditFiles in(Path directory, Optional<Path> anchor) {
        try {
            if (!Files.isDirectory(directory) || !AuditReader.hasFiles(directory)) {
                throw new CommandException(MessageCode.AUDIT_MISSING, "there are no audit log files in " + directory);
            }
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
        return new AuditFiles(directory, anchor.orElseGet(() -> beside(directory.normalize())));
    }

    private static Path beside(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".anchor");
    }

    /**
     * The log is intact only if its end is verified: by the anchor, or by a given head of the last line.
     *
     * @param malformed makes the failure for a head that cannot be parsed
     */
    public AuditVerdict verify(
            List<String> givenHeads, Optional<Path> otherAnchor, Function<String, RuntimeException> malformed) {
        // Read the heads before the chain: the chain may be growing, and is never behind its head.
        List<AuditHead> heads = new ArrayList<>();
        Path kept = otherAnchor.orElse(anchor);
        try {
            try {
                givenHeads.forEach(text -> heads.add(AuditHead.parse(text)));
            } catch (IllegalArgumentException e) {
                throw malformed.apply(String.valueOf(e.getMessage()));
            }
            Optional<AuditHead> anchored;
            try {
                anchored = AuditAnchor.read(kept);
            } catch (IllegalArgumentException e) {
                throw malformed.apply("the anchor " + kept + " is damaged: " + e.getMessage());
            }
            anchored.ifPresent(heads::add);
            AuditVerdict verdict = AuditVerification.of(directory, heads);
            boolean endVerified =
                    anchored.filter(head -> head.seq() >= verdict.firstSeq()).isPresent()
                            || heads.stream().anyMatch(head -> head.toString().equals(verdict.head()));
            return endVerified ? verdict : verdict.withUnverifiedEnd();
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    /** Returns the number of lines that cannot be read. */
    public long read(Consumer<AuditLine> reader) {
        try {
            return AuditReader.read(directory, reader);
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    public Conflicts conflicts() {
        List<AuditLine> conflicts = new ArrayList<>();
        Map<List<String>, Set<String>> askers = new HashMap<>();
        long unreadable = read(line -> {
            if (line.kind().equals("conflict")) {
                conflicts.add(line);
            } else if (line.kind().equals("answer")
                    && ReasonCode.ofWord(line.fields().path("code").asString("")) == ReasonCode.CONFLICT) {
                askers.computeIfAbsent(position(line), _ -> new TreeSet<>()).add(asker(line.fields()));
            }
        });
        List<Found> found = conflicts.stream()
                .map(line -> of(line, askers.getOrDefault(position(line), Set.of())))
                .toList();
        return new Conflicts(directory.toString(), found, unreadable);
    }

    private static List<String> position(AuditLine line) {
        return Stream.of("chain", "height", "round", "step")
                .map(name -> line.fields().path(name).asString(""))
                .toList();
    }

    /** As {@code relay:node at 10.0.0.5 (val-1:26679), node tcp://127.0.0.1:26658}. A relay chooses some of the texts. */
    private static String asker(JsonNode fields) {
        String link = fields.path("validator").asString("");
        if (!fields.has("relay_address")) {
            return link;
        }
        String instance = fields.has("relay_instance")
                ? " (" + fields.path("relay_instance").asString("") + ")"
                : "";
        return (link + " at " + fields.path("relay_address").asString("") + instance + ", node "
                        + fields.path("relay_node").asString(""))
                .replaceAll("\\p{C}", "?");
    }

    private static Found of(AuditLine line, Set<String> askedBy) {
        JsonNode fields = line.fields();
        return new Found(
                line.head().seq(),
                line.time().toString(),
                fields.path("chain").asString(""),
                fields.path("key").asString(""),
                fields.path("validator").asString(null),
                fields.has("index") ? fields.path("index").asLong(0) : null,
                fields.path("height").asLong(0),
                fields.path("round").asLong(0),
                fields.path("step").asString(""),
                Payload.of(fields.path("asked")),
                Payload.of(fields.path("reserved")),
                List.copyOf(askedBy));
    }

    private static CommandException unreadable(Path directory, IOException failure) {
        return new CommandException(
                MessageCode.AUDIT_UNREADABLE, directory + " cannot be read: " + Text.reason(failure), failure);
    }
}
