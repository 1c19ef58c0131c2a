package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command that moves a mark.
 *
 * @param binding after a lowering: how many reservations above the mark are still binding
 * @param lastRepeatedHeight before a lowering: the greatest height that the key may then sign twice, or 0 if the ledger
 *     knows of none. If that is unknown, and for other commands, null and absent from the JSON
 */
@NullMarked
public record MarkReport(
        String chainId,
        String publicKey,
        LedgerReport.Mark mark,
        int binding,
        boolean already,
        @Nullable String note,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long lastRepeatedHeight) {
    public static MarkReport of(KeyId key, HeightRoundStep mark, int binding, boolean already) {
        return new MarkReport(
                key.chainId(), key.publicKey().hex(), LedgerReport.Mark.of(mark), binding, already, null, null);
    }

    public MarkReport repeatingUpTo(OptionalLong height) {
        return new MarkReport(
                chainId, publicKey, mark, binding, already, note, height.isPresent() ? height.getAsLong() : null);
    }
}
