package io.raftkms.signer.service.report;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.service.StartLine;

/**
 * What a member says about a chain that the cluster defines. The JSON form is final: fields may be added, but never
 * changed or removed.
 *
 * @param fault why the member cannot open its key or its links; null if it can, or if it was never given the key
 * @param noiseIdentity the peer id with which the member dials the chain's {@code noise://} nodes; null if it dials none
 */
public record DefinedChain(String chainId, boolean removed, String fault, String noiseIdentity) {
    /** Whether the ledger has a definition of the chain. Only for reports: this does not verify its signature. */
    static boolean isIn(LedgerState ledger, String chainId) {
        return ledger.definitions().containsKey("chain." + chainId);
    }

    /** Whether a key is enrolled and not sealed. A defined chain is prepared as long as its key is not. */
    public static boolean isTakenOver(LedgerState ledger, KeyId key) {
        return ledger.key(key).filter(state -> !state.sealed()).isPresent();
    }

    /** Whether the key is that of a prepared chain, from which nobody expects a signature. */
    public static boolean isPrepared(LedgerState ledger, KeyId key) {
        return isIn(ledger, key.chainId()) && !isTakenOver(ledger, key);
    }

    /** A command of the group {@code chain}, ready to be pasted. */
    static String command(String name, String chainId, String configuration) {
        return "raftkms chain " + name + " " + StartLine.shellWord(chainId) + " -c " + configuration;
    }
}
