package io.raftkms.signer.admin.api;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;

/**
 * The result of a command that moves a mark.
 *
 * @param binding after a lowering: how many reservations above the mark are still binding
 */
public record MarkReport(
        String chainId, String publicKey, LedgerReport.Mark mark, int binding, boolean already, String note) {
    public static MarkReport of(KeyId key, HeightRoundStep mark, int binding, boolean already) {
        return new MarkReport(key.chainId(), key.publicKey().hex(), LedgerReport.Mark.of(mark), binding, already, null);
    }
}
