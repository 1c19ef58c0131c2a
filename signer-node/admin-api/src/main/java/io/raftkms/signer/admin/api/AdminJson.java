package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The one JSON form of reports and admin calls: snake_case, absent values as null, unknown fields ignored. */
public final class AdminJson {
    private static final ObjectMapper MAPPER =
            Json.LENIENT.rebuild().enable(SerializationFeature.INDENT_OUTPUT).build();

    private AdminJson() {}

    /** @throws IllegalStateException if the value cannot be written as JSON, which is a defect */
    public static byte[] bytes(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write " + value.getClass() + " as JSON", e);
        }
    }

    /** As {@link #bytes}, as text. */
    public static String text(Object value) {
        return new String(bytes(value), StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if the bytes do not hold a value of this type */
    public static <T> T read(byte[] bytes, Class<T> type) {
        try {
            return MAPPER.readValue(bytes, type);
        } catch (IOException e) {
            // The message of Jackson names Java classes.
            throw new IllegalArgumentException("it is not the expected JSON", e);
        }
    }
}
