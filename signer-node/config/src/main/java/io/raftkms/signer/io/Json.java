package io.raftkms.signer.io;

import org.jspecify.annotations.NullMarked;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/**
 * JSON as raftkms writes and reads it: fields in snake_case, absent values as null. The defaults of Jackson 2 are part of the
 * stored formats: they decide the order of fields, the escapes, and that an absent number is 0.
 *
 * <p>Bad input throws the unchecked {@code JacksonException}, which may quote the input.
 */
@NullMarked
public final class Json {
    /** For what others write, and newer versions: fields that are unknown here are ignored. */
    public static final JsonMapper LENIENT = lenientWithin(StreamReadConstraints.defaults());

    /** For what was signed or hashed: a field that is unknown or there twice, or anything after the value, is an error. */
    public static final JsonMapper STRICT = builder(StreamReadConstraints.defaults())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private Json() {}

    /** Like {@link #LENIENT}, but refuses input beyond these limits. */
    public static JsonMapper lenientWithin(StreamReadConstraints limits) {
        return builder(limits)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    private static JsonMapper.Builder builder(StreamReadConstraints limits) {
        return JsonMapper.builder(JsonFactory.builderWithJackson2Defaults()
                        // A node chooses the names in its answers, so they stay out of the JVM's string table.
                        .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES)
                        .streamReadConstraints(limits)
                        .build())
                .configureForJackson2()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
    }
}
