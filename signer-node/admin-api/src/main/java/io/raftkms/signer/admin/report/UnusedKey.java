package io.raftkms.signer.admin.report;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyReport;
import java.util.List;

/**
 * A key that is enrolled on a chain, but that no member has in its configuration. Usually the chain has ended, or
 * continues under another id. While a member does not answer, nothing is known: it may have the key. A chain
 * that the cluster defines ends only by {@code chain remove}, so its key never counts.
 *
 * @param publicKey lower-case hex
 * @param address upper-case hex, as CometBFT shows it
 */
public record UnusedKey(String chainId, String publicKey, String address) {
    public static List<UnusedKey> find(LedgerState ledger, List<ClusterReport.Member> members) {
        if (members.stream().anyMatch(member -> member.facts() == null)) {
            return List.of();
        }
        return ledger.keys().stream()
                .filter(key -> !key.sealed()
                        && !key.pausedForRecovery()
                        && !DefinedChain.isIn(ledger, key.key().chainId()))
                .map(KeyReport::of)
                .filter(key -> members.stream().noneMatch(member -> has(member, key) || serves(member, key.chainId())))
                .map(key -> new UnusedKey(key.chainId(), key.publicKey(), key.address()))
                .toList();
    }

    /** The command that seals the key for good. */
    public Remedy retirement() {
        return Remedy.run("chain remove").with(chainId, "--public-key", publicKey, "--retire");
    }

    /** A link to a node of the chain shows that the chain goes on. */
    private static boolean serves(ClusterReport.Member member, String chain) {
        return member.facts().links().stream().anyMatch(link -> link.chainId().equals(chain));
    }

    private static boolean has(ClusterReport.Member member, KeyReport key) {
        return member.facts().keys().stream()
                .anyMatch(one ->
                        one.chainId().equals(key.chainId()) && one.publicKey().equals(key.publicKey()));
    }
}
