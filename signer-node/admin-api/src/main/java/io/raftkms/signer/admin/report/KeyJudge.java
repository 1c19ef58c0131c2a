package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Applies the rules of {@link ChainJudge} to single keys, for {@code /readyz} and {@code doctor}. Both ask about each key
 * of one member, and do not care whether a node is connected.
 */
public final class KeyJudge {

    private final ClusterReport report;
    private final Map<String, ChainEvidence> chains;
    private final Optional<ClusterReport.Member> signer;
    private final Function<KeyId, Advice> enrolling;

    /**
     * @param signer the member on which a key must work, usually the leader; empty to judge by the ledger alone
     * @param enrolling the command that enrols a key
     */
    public KeyJudge(ClusterReport report, Optional<ClusterReport.Member> signer, Function<KeyId, Advice> enrolling) {
        this.report = report;
        this.chains = ChainEvidence.all(report).stream().collect(Collectors.toMap(ChainEvidence::id, chain -> chain));
        this.signer = signer;
        this.enrolling = enrolling;
    }

    /** Empty if the key would sign a vote now. The problem's code is a {@link ChainState}. */
    public Optional<Problem> find(KeyId key) {
        return report.key(key)
                .filter(enrolled -> chains.containsKey(key.chainId()))
                .map(enrolled -> new KeyTroubles(report, chains.get(key.chainId()))
                        .ofKey(enrolled, signer)
                        .map(ChainTrouble::why))
                .orElseGet(() -> Optional.of(NotReady.notEnrolled(key.chainId(), enrolling.apply(key))))
                .map(report::complete);
    }
}
