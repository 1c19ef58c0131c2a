package io.raftkms.signer.admin.report;

import io.raftkms.signer.admin.api.RecordState;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides from a chain's status whether its record of blocks is current, catches up or has stopped. */
@NullMarked
public final class RecordStates {
    /** A block has the time of the votes before it, and is recorded only when the next block has made its commit final. */
    private static final int BLOCKS_BEHIND = 4;

    /** The leader reads back at most 3,600 blocks, so a record that lacks clearly more is not catching up. */
    private static final int MOST_READ_BACK = 4_000;

    private static final long READING_MS = 10_000;

    /** Leaves room for a change of the leader, and for the blocks that a leader has not handed over yet. */
    private static final long UNEXPLAINED_MS = 90_000;

    private RecordStates() {}

    /**
     * @param hasRpc in the configuration of the asked member; the leader may have RPC even if that member has none
     * @param newest null if it is unknown
     */
    public static RecordState of(ChainStatus chain, boolean hasRpc, RecordState.@Nullable Newest newest) {
        Long ageMs = newest == null ? null : newest.ageMs();
        if (!chain.chainState().expected()) {
            return new RecordState(RecordState.INACTIVE, ageMs, null, null);
        }
        String problem = chain.cause();
        if (problem == null && chain.rpcTrouble() != null) {
            problem = "RPC cannot be read: " + chain.rpcTrouble();
        }
        if (!hasRpc && chain.checkedBlocks() == null && chain.rpcTrouble() == null) {
            return new RecordState(RecordState.UNWATCHED, ageMs, problem, chain.next());
        }
        if (!isOverdue(chain, newest)) {
            return new RecordState(RecordState.CURRENT, ageMs, problem, chain.next());
        }
        long lacking = newest == null || newest.height() == 0 || chain.newestBlock() == null
                ? 0
                : chain.newestBlock() - newest.height();
        if (lacking > MOST_READ_BACK && problem == null) {
            problem = "RPC shows newer blocks, but the leader does not record them";
        }
        boolean catchesUp = lacking > BLOCKS_BEHIND && lacking <= MOST_READ_BACK;
        return new RecordState(catchesUp ? RecordState.CATCHING_UP : RecordState.STOPPED, ageMs, problem, chain.next());
    }

    private static boolean isOverdue(ChainStatus chain, RecordState.@Nullable Newest newest) {
        if (chain.rpcTrouble() != null) {
            return true;
        }
        boolean unread = chain.chainState() == ChainState.HALTED || (!chain.signs() && chain.checkedBlocks() == null);
        if (newest == null) {
            return unread;
        }
        long overdueMs = newest.ageMs() - BLOCKS_BEHIND * newest.blockMs();
        if (unread || chain.chainState() == ChainState.WAITING_FOR_NODE) {
            return overdueMs > (unread ? 0 : READING_MS);
        }
        return !chain.waits() && overdueMs > UNEXPLAINED_MS;
    }
}
