package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How old a chain's record of blocks is, and whether it still grows. The JSON form is final: fields may be added, but never
 * changed or removed.
 *
 * @param state {@link #CURRENT}, {@link #CATCHING_UP}, {@link #STOPPED}, {@link #UNWATCHED} or {@link #INACTIVE}
 * @param ageMs of the newest recorded block; null if there is none
 * @param problem what is wrong with the chain or its RPC now; null if the status knows of nothing
 * @param next what to do about the problem
 */
@NullMarked
public record RecordState(
        String state,
        @Nullable Long ageMs,
        @Nullable String problem,
        @Nullable String next) {
    public static final String CURRENT = "current";
    public static final String STOPPED = "stopped";

    /** RPC shows newer blocks, which the leader has not recorded yet. */
    public static final String CATCHING_UP = "catching_up";

    /** The chain has no RPC. */
    public static final String UNWATCHED = "unwatched";

    /** The chain is only prepared, or has left the cluster. */
    public static final String INACTIVE = "inactive";

    /**
     * The newest block of a record.
     *
     * @param ageMs the member's clock minus the block's time
     * @param blockMs the recent time between blocks
     * @param height 0 if it is unknown
     */
    public record Newest(long ageMs, long blockMs, long height) {}

    public boolean catchingUp() {
        return state.equals(CATCHING_UP);
    }

    public boolean stopped() {
        return state.equals(STOPPED);
    }
}
