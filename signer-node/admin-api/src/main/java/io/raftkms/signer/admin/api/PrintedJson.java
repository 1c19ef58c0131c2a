package io.raftkms.signer.admin.api;

import io.raftkms.signer.io.Json;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;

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
        return MAPPER.writeValueAsString(value);
    }

    interface PrintedChain {
        @JsonSerialize(using = AppliedStop.class, nullsUsing = AppliedStop.class)
        @Nullable
        Boolean storedStop();
    }

    static final class AppliedStop extends ValueSerializer<Boolean> {
        @Override
        public void serialize(@Nullable Boolean stored, JsonGenerator out, SerializationContext unused) {
            out.writeBoolean(ChainDefinition.stops(stored));
        }
    }
}
