package io.raftkms.signer.service.report;

/** What a {@link Need} counts. */
public enum ToleranceKind {
    MAJORITY,
    KEY,
    SHARES
}
