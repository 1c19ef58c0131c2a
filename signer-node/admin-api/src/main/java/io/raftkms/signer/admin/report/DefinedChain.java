package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyReport;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a member says about a chain that the cluster defines.
 *
 * @param fault why the member cannot open its key or its links; null if it can, or if it was never given the key
 * @param noiseIdentity the peer id with which the member dials the chain's {@code noise://} nodes; null if it dials none
 * @param address of the chain's key, upper-case hex
 * @param nextAddress of the key of a pending rotation; null if there is none
 * @param threshold how many shares sign; null for a whole key
 * @param relays the names of the relays that the definition lists
 * @param problems the source of {@code fault}
 */
public record DefinedChain(
        String chainId,
        boolean removed,
        String fault,
        String noiseIdentity,
        String address,
        String nextAddress,
        Integer threshold,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> relays,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ProblemReport> problems) {
    public DefinedChain {
        relays = relays == null ? List.of() : relays;
        problems = problems == null ? List.of() : problems;
    }

    public static DefinedChain of(ChainDefinition chain, List<Problem> faults, String noiseIdentity) {
        return new DefinedChain(
                chain.id(),
                chain.removed(),
                faults.isEmpty() ? null : faults.stream().map(Problem::toString).collect(Collectors.joining("; ")),
                noiseIdentity,
                address(chain.publicKey()),
                chain.next() == null ? null : address(chain.next().publicKey()),
                chain.threshold(),
                chain.relays().stream()
                        .map(ChainDefinition.RelayNode::relay)
                        .distinct()
                        .toList(),
                faults.stream().map(ProblemReport::of).toList());
    }

    static Map<String, Map<String, DefinedChain>> byChainAndMember(List<ClusterReport.Member> members) {
        Map<String, Map<String, DefinedChain>> defined = new HashMap<>();
        for (ClusterReport.Member member : members) {
            ChainFacts said =
                    member.facts() == null ? ChainFacts.NONE : member.facts().chains();
            for (DefinedChain one : said.defined()) {
                defined.computeIfAbsent(one.chainId(), _ -> new TreeMap<>()).put(member.name(), one);
            }
        }
        return defined;
    }

    static boolean differInIdentity(Collection<DefinedChain> said) {
        Stream<String> identities = said.stream().map(DefinedChain::noiseIdentity);
        return identities.filter(Objects::nonNull).distinct().count() > 1;
    }

    /** @param member the one that says this */
    List<Problem> problemsOn(String member) {
        String where = "chain " + chainId + " on member " + member + ": ";
        return problems.stream()
                .map(one -> one.problem().after(where).ofMember(member))
                .toList();
    }

    /** Whether a rotation to this key, in hex, is pending. */
    boolean rotatesTo(String publicKey) {
        return nextAddress != null && nextAddress.equals(address(publicKey));
    }

    /**
     * The keys that the status lists. The ledger keeps the sealed keys of removed chains and of rotations for ever, and
     * {@code state show} lists them.
     */
    public static List<KeyReport> withoutFormer(List<KeyReport> keys, List<DefinedChain> defined) {
        Map<String, DefinedChain> chains = new HashMap<>();
        defined.forEach(chain -> chains.put(chain.chainId(), chain));
        Set<String> signing = keys.stream()
                .filter(key -> !key.sealed())
                .map(KeyReport::chainId)
                .collect(Collectors.toSet());
        return keys.stream()
                .filter(key -> {
                    DefinedChain chain = chains.get(key.chainId());
                    return chain == null
                            || !key.sealed()
                            || (!chain.removed()
                                    && key.address().equals(chain.address())
                                    && !signing.contains(key.chainId()));
                })
                .toList();
    }

    private static String address(String publicKey) {
        return ConsensusAddress.of(ConsensusPublicKey.ofHex(publicKey)).hex();
    }

    /** Whether the ledger has a definition of the chain. Only for reports: this does not verify its signature. */
    public static boolean isIn(LedgerState ledger, String chainId) {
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
}
