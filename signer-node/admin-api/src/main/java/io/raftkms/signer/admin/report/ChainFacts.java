package io.raftkms.signer.admin.report;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.config.ChainSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What a member knows about its chains beyond the ledger and the links.
 *
 * @param confirmations whether the version of the log lets RPC confirm a mark; only 0.3.1 reads this
 * @param observed what RPC shows; empty except on the leader
 * @param notEnrolled the member's keys that the ledger does not have
 * @param unacceptedLowerings the chains whose mark was lowered, and on which this member withholds its share until its
 *     operator accepts that
 * @param defined the chains that the cluster defines, also removed ones
 * @param traits of the chains that have any
 * @param recovered the keys of a lost cluster whose marks are missing or still unconfirmed
 * @param procedures what the member has seen of unfinished procedures
 * @param missed by chain id, a miss that is typical of the latest losses; empty except on the leader
 */
public record ChainFacts(
        boolean confirmations,
        List<ChainObservation> observed,
        List<NotEnrolled> notEnrolled,
        List<String> unacceptedLowerings,
        List<DefinedChain> defined,
        List<Traits> traits,
        List<Recovered> recovered,
        ProcedureFacts procedures,
        Map<String, Miss> missed) {
    /** For a member that does not answer. */
    static final ChainFacts NONE =
            new ChainFacts(false, List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), null, null);

    public ChainFacts {
        defined = defined == null ? List.of() : defined;
        recovered = recovered == null ? List.of() : recovered;
        procedures = procedures == null ? ProcedureFacts.NONE : procedures;
        missed = missed == null ? Map.of() : missed;
    }

    /** @param address of the key, upper-case hex */
    public record Recovered(String chainId, String address) {}

    /** @param next the command that this member's home allows for the enrolment */
    public record NotEnrolled(String chainId, String next, List<RemedyReport> remedies) {
        static NotEnrolled of(KeyId key, Advice advice) {
            return new NotEnrolled(key.chainId(), advice.sentence(), RemedyReport.of(advice));
        }

        Advice advice() {
            return RemedyReport.advice(next, remedies);
        }
    }

    /**
     * @param network the name in the chain's setting; null if it has none
     * @param addressPrefix the bech32 prefix of its consensus addresses; null if it is unknown
     */
    public record Traits(String chainId, String network, String addressPrefix) {}

    /** @param enrolling the command that enrols a key */
    public static ChainFacts of(
            LedgerState ledger,
            List<KeyId> configured,
            Function<KeyId, Advice> enrolling,
            List<ChainObservation> observed,
            List<String> unacceptedLowerings,
            List<DefinedChain> defined,
            List<ChainSettings> chains,
            List<ChainKey> ofLostCluster,
            ProcedureFacts procedures,
            Function<String, Optional<Miss>> typicalMiss) {
        Map<String, Miss> missed = new TreeMap<>();
        for (ChainObservation chain : observed) {
            typicalMiss.apply(chain.chainId()).ifPresent(miss -> missed.put(chain.chainId(), miss.withoutDetails()));
        }
        List<NotEnrolled> notEnrolled = configured.stream()
                .filter(key -> ledger.key(key).isEmpty() && !DefinedChain.isIn(ledger, key.chainId()))
                .map(key -> NotEnrolled.of(key, enrolling.apply(key)))
                .toList();
        List<Traits> traits = chains.stream()
                .map(chain -> new Traits(
                        chain.id(),
                        chain.namedNetwork().map(Network::name).orElse(null),
                        chain.addressPrefix().orElse(null)))
                .filter(one -> one.network() != null || one.addressPrefix() != null)
                .toList();
        List<Recovered> recovered = ofLostCluster.stream()
                .map(key -> new KeyId(key.chainId(), ConsensusPublicKey.ofHex(key.publicKey())))
                .filter(key -> ledger.key(key)
                        .map(state -> state.lacksStateFile() && state.seal().isEmpty())
                        .orElse(true))
                .map(key -> new Recovered(
                        key.chainId(), ConsensusAddress.of(key.publicKey()).hex()))
                .toList();
        return new ChainFacts(
                ledger.hasConfirmations(),
                observed,
                notEnrolled,
                unacceptedLowerings,
                defined,
                traits,
                recovered,
                procedures,
                missed);
    }
}
