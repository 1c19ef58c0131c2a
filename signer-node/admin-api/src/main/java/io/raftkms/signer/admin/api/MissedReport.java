package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What {@code raftkms chain missed ID} prints. The JSON form is final: fields may be added, but never changed or removed.
 *
 * @param watched whether the chain has RPC, so that new blocks are recorded
 * @param heights those that the report is about; null if nothing is recorded
 * @param voted how many of these blocks have the validator's vote
 * @param outside at how many of them it was not in the validator set
 * @param rows in the order of their heights
 * @param unreachable the members whose records are not included
 * @param newest the newest block of the whole record; null if there is none
 * @param record null in the member's answer; the command adds it from the status
 */
@NullMarked
public record MissedReport(
        String chainId,
        boolean watched,
        @Nullable HeightRange heights,
        long voted,
        long missed,
        long outside,
        List<Miss> rows,
        List<String> unreachable,
        RecordState.@Nullable Newest newest,
        @Nullable RecordState record) {
    public MissedReport with(RecordState state) {
        return new MissedReport(chainId, watched, heights, voted, missed, outside, rows, unreachable, newest, state);
    }
}
