package io.raftkms.signer.admin.api;

/** @param waiting why the mark is not confirmed yet; null once it is */
public record ConfirmReport(
        String chainId, String publicKey, LedgerReport.Mark mark, boolean confirmed, String waiting) {}
