package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.message.DurationText;
import io.raftkms.protocol.privval.PrintableText;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An upgrade that a chain has scheduled. The JSON form is final: fields may be added, but never changed or removed.
 *
 * @param name as the chain has it, so it can be any text
 * @param height the block at which a node without the new binary stops
 * @param inMs the time to that block at the chain's usual pace; 0 once it is reached, and null if the pace is unknown
 */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ChainUpgrade(
        String name, long height, @Nullable Long inMs) {
    /** For people: {@code upgrade "v21" at height 5000}. */
    public String title() {
        return "upgrade " + PrintableText.quote(name) + " at height " + height;
    }

    /** The title, and the time that is left. */
    @JsonProperty("sentence")
    public String sentence() {
        return title() + (inMs == null || inMs == 0 ? "" : ", in about " + DurationText.ofMillis(inMs));
    }
}
