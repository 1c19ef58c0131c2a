package io.raftkms.signer.admin.api;

import java.util.List;

/** @param freed the positions at which anything may be signed again */
public record FreeReport(String chainId, String publicKey, List<LedgerReport.Mark> freed) {}
