package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * The result of a reload.
 *
 * @param changed what has taken effect, in a few words each; empty if the files hold nothing new
 * @param needsRestart changed settings that a running member cannot take over, each with its code
 */
public record ReloadReport(List<String> changed, List<String> needsRestart) {}
