package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.message.DurationText;
import java.util.Comparator;
import java.util.Optional;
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
 * @param firstWindow whether the chain spares the validator until {@code jailBlock}, however many blocks it misses
 * @param certain whether {@code jailBlock} jails the validator even if it signs every block
 * @param estimated whether RPC shows no new block, so that the last count was continued by the clock
 * @param byProvider whether another chain chooses the validators, as the provider of a consumer chain does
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
        @Nullable String jailedUntil,
        boolean firstWindow,
        boolean certain,
        boolean estimated,
        boolean byProvider) {
    /** Without a known time last. */
    public static final Comparator<JailDistance> NEAREST_FIRST =
            Comparator.comparing(JailDistance::jailInMs, Comparator.nullsLast(Comparator.naturalOrder()));

    /** A current count, after the first window, on a chain that chooses its own validators. */
    public JailDistance(
            String address,
            String standing,
            long height,
            long window,
            long allowed,
            long missed,
            @Nullable Long jailBlock,
            @Nullable Long jailInMs,
            @Nullable String jailedUntil) {
        this(
                address,
                standing,
                height,
                window,
                allowed,
                missed,
                jailBlock,
                jailInMs,
                jailedUntil,
                false,
                false,
                false,
                false);
    }

    /** The estimate after so many further blocks, all of which the validator has missed. */
    public JailDistance afterMissing(long blocks, long blockMillis) {
        boolean counts = inSet() && blocks > 0;
        return new JailDistance(
                address,
                counts ? Standing.MISSING.word() : standing,
                height,
                window,
                allowed,
                counts ? Math.min(window, missed + blocks) : missed,
                jailBlock,
                jailInMs == null ? null : Math.max(0, jailInMs - blocks * blockMillis),
                jailedUntil,
                firstWindow,
                certain,
                true,
                byProvider);
    }

    public boolean is(Standing wanted) {
        return wanted.word().equals(standing);
    }

    /** Whether the chain counts the validator's misses. A jailed validator can stay in the set for a while, and is not counted. */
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
            return byProvider ? "outside the set that the provider chain has chosen" : "outside the active set";
        }
        return missed + " of " + allowed + " allowed blocks missed" + outlook()
                + (estimated ? " (an estimate, because RPC shows no new block)" : "");
    }

    private String outlook() {
        if (estimated && Long.valueOf(0).equals(jailInMs)) {
            return ", and it may be jailed already";
        }
        Optional<String> time = Optional.ofNullable(jailInMs).map(ms -> " about " + DurationText.ofMillis(ms));
        if (firstWindow) {
            String block =
                    "block " + jailBlock + time.map(text -> ", in" + text).orElse("");
            return certain
                    ? ", and it will be jailed at " + block + ", even if it signs"
                    : ", and it cannot be jailed before " + block;
        }
        return time.map(text -> (is(Standing.MISSING) ? ", jailed in" : ", jailed after an outage of") + text)
                .orElse("");
    }
}
