package io.raftkms.signer.admin.api;

/**
 * The result of an export.
 *
 * @param mark where the key is sealed, or its present mark; null if it is not enrolled
 * @param sealed whether the key has stopped signing here
 * @param content of the exported file
 */
public record ExportReport(
        String chainId,
        String publicKey,
        String format,
        LedgerReport.Mark mark,
        boolean sealed,
        boolean already,
        String note,
        byte[] content) {}
