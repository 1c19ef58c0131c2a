package io.raftkms.signer.admin.report;

/** What a {@link Need} counts. */
public enum ToleranceKind {
    MAJORITY,
    KEY,
    SHARES
}
