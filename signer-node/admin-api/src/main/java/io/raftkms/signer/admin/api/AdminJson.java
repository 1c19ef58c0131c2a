package io.raftkms.signer.admin.api;

import io.raftkms.protocol.Sha256;
import io.raftkms.signer.io.Json;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.SerializationFeature;

/** The one JSON form of reports and admin calls: snake_case, absent values as null, unknown fields ignored. */
public final class AdminJson {
    private static final ObjectMapper MAPPER =
            Json.LENIENT.rebuild().enable(SerializationFeature.INDENT_OUTPUT).build();

    /** A chain takes about a hundred, and a cluster has at most 1,024 chains. Each token can take 100 bytes of the heap. */
    private static final int MAX_SAVED_TOKENS = 300_000;

    private static final ObjectReader SAVED = Json.lenientWithin(StreamReadConstraints.builder()
                    .maxTokenCount(MAX_SAVED_TOKENS)
                    .build())
            .reader();

    private AdminJson() {}

    /** @throws IllegalStateException if the value cannot be written as JSON, which is a defect */
    public static byte[] bytes(Object value) {
        return MAPPER.writeValueAsBytes(value);
    }

    /** As {@link #bytes}, without white space. */
    public static byte[] compact(Object value) {
        return MAPPER.writer().without(SerializationFeature.INDENT_OUTPUT).writeValueAsBytes(value);
    }

    /** As {@link #bytes}, as text. */
    public static String text(Object value) {
        return new String(bytes(value), StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if the bytes do not hold a value of this type */
    public static <T> T read(byte[] bytes, Class<T> type) {
        return read(MAPPER.reader(), bytes, type);
    }

    /** Does the slow part of the first {@link #read} of this type in advance. */
    public static void prepareToRead(Class<?> type) {
        MAPPER.readerFor(type);
    }

    /** Like {@link #read}, for a file that a person supplies. Also refuses more values than the heap can hold. */
    public static <T> T readSaved(byte[] bytes, Class<T> type) {
        return read(SAVED, bytes, type);
    }

    /** The SHA-256 of {@link #bytes} in lower-case hex. The JSON itself is not kept in memory. */
    static String sha256(Object value) {
        MessageDigest digest = Sha256.digest();
        MAPPER.writeValue(new DigestOutputStream(OutputStream.nullOutputStream(), digest), value);
        return HexFormat.of().formatHex(digest.digest());
    }

    private static <T> T read(ObjectReader reader, byte[] bytes, Class<T> type) {
        try {
            return reader.forType(type).readValue(bytes);
        } catch (JacksonException _) {
            // The input may be a key file that was given by mistake, and --verbose prints every cause.
            throw new IllegalArgumentException("it is not the expected JSON");
        }
    }
}
