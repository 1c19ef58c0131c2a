package io.raftkms.signer.daemon.definitions;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.api.ChainDefinition;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides whether a removed definition still hides a chain with the same id in a member's file. It must hide the
/// tables that an adoption left behind: their links would compete with the chain's next signer.
///
/// The first row that matches decides:
///
/// | if                                                                                     | then                   |
/// |----------------------------------------------------------------------------------------|------------------------|
/// | the file or the ledger has a different key for the chain, which is not sealed          | the file applies       |
/// | the file has the definition's key, which signs again and has outlasted a different key | the file applies       |
/// | otherwise                                                                              | the chain stays hidden |
public final class RemovedChains {
    private RemovedChains() {}

    /**
     * @param inFile the keys that the member's file has for the chain
     * @param ledger must be complete, or a seal could be missing
     */
    public static boolean yieldsToFile(ChainDefinition removed, List<KeyId> inFile, LedgerState ledger) {
        Map<KeyId, Boolean> sealed =
                ledger.keysOf(removed.id()).stream().collect(Collectors.toMap(KeyState::key, KeyState::sealed));
        return yieldsToFile(removed.key(), inFile, sealed);
    }

    /** @param sealed for each enrolled key of the chain, whether it is sealed */
    static boolean yieldsToFile(KeyId defined, List<KeyId> inFile, Map<KeyId, Boolean> sealed) {
        return Stream.concat(inFile.stream(), sealed.keySet().stream())
                        .anyMatch(key -> !key.equals(defined) && !sealed.getOrDefault(key, false))
                || (inFile.contains(defined) && !sealed.getOrDefault(defined, true) && sealed.size() > 1);
    }
}
