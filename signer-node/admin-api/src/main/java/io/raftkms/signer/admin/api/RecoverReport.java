package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * The result of a recovery.
 *
 * @param keys the recovered keys, in their present state
 */
public record RecoverReport(List<Key> keys) {
    /**
     * @param state paused, sealed, or enrolled if it was resumed since; null if the key was left out
     * @param mark null if the key was left out
     * @param leftOut why the key is not enrolled; null if it is
     */
    public record Key(
            String chainId, String publicKey, String state, LedgerReport.Mark mark, boolean already, String leftOut) {}
}
