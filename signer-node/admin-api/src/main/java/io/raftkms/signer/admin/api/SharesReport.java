package io.raftkms.signer.admin.api;

import java.util.List;

/** What was done, for each key. */
public record SharesReport(List<SharesOutcome> keys) {}
