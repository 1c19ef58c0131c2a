package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The JSON that commands print. It is that of {@link AdminJson}, except that a chain's {@code stop_on_foreign_signature} says
 * whether the setting is on. Never store this form or send it to a member, because a {@link ChainDefinition} reads false as
 * "nobody chose".
 */
@NullMarked
public final class PrintedJson {
    private static final ObjectMapper MAPPER = Json.LENIENT
            .rebuild()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .addMixIn(ChainDefinition.class, PrintedChain.class)
            .build();

    private PrintedJson() {}

    /** @throws IllegalStateException if the value cannot be written as JSON, which is a defect */
    public static String text(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write " + value.getClass() + " as JSON", e);
        }
    }

    interface PrintedChain {
        @JsonSerialize(using = AppliedStop.class, nullsUsing = AppliedStop.class)
        @Nullable
        Boolean storedStop();
    }

    static final class AppliedStop extends JsonSerializer<Boolean> {
        @Override
        public void serialize(@Nullable Boolean stored, JsonGenerator out, SerializerProvider unused)
                throws IOException {
            out.writeBoolean(ChainDefinition.stops(stored));
        }
    }
}
