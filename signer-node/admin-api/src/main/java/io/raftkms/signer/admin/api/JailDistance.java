package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.message.DurationText;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How far a validator is from jail, by the chain's own count. The JSON form is final: fields may be added, but never changed
 * or removed.
 *
 * @param address of the key, upper-case hex
 * @param standing the {@link Standing#word}
 * @param height the block after which the chain's count was read
 * @param window over how many blocks the chain counts misses
 * @param allowed one more miss in the window jails the validator
 * @param jailBlock the earliest block that can jail it; null outside the set, and if no miss can
 * @param jailInMs the time to that block if every block is missed; null also if the block time is unknown
 * @param jailedUntil from when it can be unjailed, in RFC 3339; null unless it is jailed for a known time
 */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JailDistance(
        String address,
        String standing,
        long height,
        long window,
        long allowed,
        long missed,
        @Nullable Long jailBlock,
        @Nullable Long jailInMs,
        @Nullable String jailedUntil) {
    /** Without a known time last. */
    public static final Comparator<JailDistance> NEAREST_FIRST =
            Comparator.comparing(JailDistance::jailInMs, Comparator.nullsLast(Comparator.naturalOrder()));

    public boolean is(Standing wanted) {
        return wanted.word().equals(standing);
    }

    public boolean inSet() {
        return is(Standing.ACTIVE) || is(Standing.MISSING);
    }

    /** Whether a quarter of the allowed misses is used up. RaftkmsNearJail has the same limit. */
    public boolean near() {
        return jailBlock != null && missed > 0 && 4 * missed >= allowed;
    }

    /** For people: {@code 31 of 500 allowed blocks missed, jailed in about 47 min}, or why it is outside the set. */
    @JsonProperty("sentence")
    public String sentence() {
        if (is(Standing.TOMBSTONED)) {
            return "tombstoned";
        }
        if (is(Standing.JAILED)) {
            return jailedUntil == null ? "jailed" : "jailed until " + jailedUntil;
        }
        if (!inSet()) {
            return "outside the active set";
        }
        String count = missed + " of " + allowed + " allowed blocks missed";
        if (jailInMs == null) {
            return count;
        }
        String time = DurationText.ofMillis(jailInMs);
        return is(Standing.MISSING)
                ? count + ", jailed in about " + time
                : count + ", jailed after an outage of about " + time;
    }
}
