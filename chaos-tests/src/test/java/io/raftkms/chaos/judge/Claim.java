package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.LogEntry.Id;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A statement about the Raft log that a member writes to one of its own files.
 *
 * @param peer the member that the statement is about; empty if it is about the writer
 */
record Claim(Source source, Optional<String> peer, Id entry) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The watermark has a header, and then slots that end with a CRC-32C. */
    private static final int HEADER_BYTES = 256;

    private static final int SLOT_BYTES = 128;
    private static final int TERM_AT = 88;
    private static final int INDEX_AT = 96;
    private static final int CHECKSUM_AT = 124;

    enum Source {
        /** The writer is applying this entry, which moves a mark. The signature comes after this write. */
        WATERMARK("watermark"),
        /** The writer has applied this entry, which can be of any kind. Written every second. */
        RUN("run.json"),
        /** The peer has acknowledged this entry, or has reported it as durable in a hello. */
        PEERS("peers.json");

        final String file;

        Source(String file) {
            this.file = file;
        }
    }

    /**
     * The content of one write.
     *
     * @param writer the id of the member, if the file has it
     */
    record Written(Optional<String> writer, List<Claim> claims) {}

    /** @param name of the file, which may be a temporary name */
    static Written read(String name, byte[] bytes) throws MalformedException {
        if (name.endsWith(Source.WATERMARK.file)) {
            return new Written(Optional.empty(), slots(bytes));
        }
        JsonNode json = json(name, bytes);
        List<Claim> claims = new ArrayList<>();
        entry(json, "lastApplied").ifPresent(id -> claims.add(new Claim(Source.RUN, Optional.empty(), id)));
        for (Map.Entry<String, JsonNode> peer : json.path("peers").properties()) {
            entry(peer.getValue(), "forced")
                    .ifPresent(id -> claims.add(new Claim(Source.PEERS, Optional.of(peer.getKey()), id)));
        }
        return new Written(Optional.of(json.path("member").asString()), claims);
    }

    private static JsonNode json(String name, byte[] bytes) throws MalformedException {
        try {
            JsonNode json = JSON.readTree(bytes);
            if (!json.path("member").isString()) {
                throw new MalformedException(name + " names no member");
            }
            return json;
        } catch (JacksonException damaged) {
            throw new MalformedException(name + " is not JSON: " + damaged.getMessage());
        }
    }

    private static Optional<Id> entry(JsonNode json, String prefix) {
        return json.has(prefix + "Index")
                ? Optional.of(new Id(
                        json.path(prefix + "Term").asLong(),
                        json.path(prefix + "Index").asLong()))
                : Optional.empty();
    }

    /** A member writes either one slot or the whole file. */
    private static List<Claim> slots(byte[] bytes) throws MalformedException {
        if (bytes.length % SLOT_BYTES != 0) {
            throw new MalformedException("a write to the watermark has " + bytes.length + " bytes");
        }
        List<Claim> claims = new ArrayList<>();
        ByteBuffer numbers = ByteBuffer.wrap(bytes);
        for (int at = bytes.length == SLOT_BYTES ? 0 : HEADER_BYTES; at < bytes.length; at += SLOT_BYTES) {
            CRC32C checksum = new CRC32C();
            checksum.update(bytes, at, CHECKSUM_AT);
            if (numbers.getInt(at + CHECKSUM_AT) != (int) checksum.getValue()) {
                throw new MalformedException("a slot of the watermark has an unknown format");
            }
            Id entry = new Id(numbers.getLong(at + TERM_AT), numbers.getLong(at + INDEX_AT));
            claims.add(new Claim(Source.WATERMARK, Optional.empty(), entry));
        }
        return claims;
    }
}
