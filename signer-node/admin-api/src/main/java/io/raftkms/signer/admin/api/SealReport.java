package io.raftkms.signer.admin.api;

/**
 * The result of sealing a key.
 *
 * @param mark where the key is sealed; null if it is not enrolled
 * @param transferable whether another signer may continue from that mark
 */
public record SealReport(LedgerReport.Mark mark, boolean transferable) {}
