package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.report.ProcedureFacts.InheritedKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Whether a chain of an earlier cluster is still awaited here, after a recovery or a growth. Until then its validator
/// is down, although neither the ledger nor a definition may name the chain.
///
/// The recovery of a key; the first row that applies:
///
/// | if                                                                     | the recovery is |
/// |------------------------------------------------------------------------|-----------------|
/// | the chain is removed or defined with another key, or the key is sealed | finished        |
/// | the key is not enrolled, or has the pause of the recovery              | unfinished      |
/// | an operator has paused the key                                         | finished        |
/// | RPC has yet to confirm the mark                                        | unfinished      |
/// | otherwise                                                              | finished        |
record Inheritance(ClusterReport report, ChainEvidence chain) {
    /** Whether the key of a lost cluster is not enrolled here yet. */
    boolean awaitsRecovery() {
        return recovering().isPresent()
                || (chain.keys().isEmpty()
                        && chain.definition()
                                .filter(said -> !said.removed() && report.isRecovered(chain.id(), said.address()))
                                .isPresent());
    }

    /** Whether the recovery has a step left for this chain. */
    boolean isRecoveryUnfinished() {
        return !chain.isRemoved()
                && (awaitsRecovery()
                        || chain.isRecovering()
                        || chain.unsealed().stream().anyMatch(this::awaitsConfirmation));
    }

    /** Whether a key of an earlier cluster is not enrolled here yet. */
    boolean isAwaited() {
        return awaitsRecovery() || growing().isPresent();
    }

    /** The cause and the command for a chain that {@link #isAwaited}, or whose recovery is unfinished. */
    Problem why() {
        if (!isRecoveryUnfinished() && growing().isPresent()) {
            return ChainState.NOT_ENROLLED.seen(
                    "chain " + chain.id() + " has not been imported since the growth", NextStep.finishGrowth());
        }
        return ChainState.NOT_ENROLLED.seen(
                "chain " + chain.id() + " has not returned since the recovery", NextStep.recover(chain.id()));
    }

    /** The same advice, after the way out for a chain that will never return. */
    Advice orGiveUp(Advice advice) {
        Optional<InheritedKey> oneOfSeveral =
                recovering().filter(_ -> !chain.keys().isEmpty());
        return Advice.of(
                "if no signer will use the key on this chain again, run ",
                Remedy.run("chain remove")
                        .with(chain.id(), "--retire")
                        .with(oneOfSeveral
                                .map(key -> List.of("--public-key", key.publicKey()))
                                .orElse(List.of()))
                        .asOptional(),
                ". Otherwise: ",
                advice);
    }

    private boolean awaitsConfirmation(KeyReport key) {
        boolean pausedOnPurpose = key.state().equals("paused") && key.secondSigner() == null;
        return key.withoutStateFile() != null && !pausedOnPurpose && report.isRecovered(chain.id(), key.address());
    }

    private Optional<InheritedKey> recovering() {
        return awaited(report.procedures().flatMap(facts -> facts.recovering().stream()));
    }

    /** A chain in raftkms.toml has its own advice, and ends when it is deleted there. */
    private Optional<InheritedKey> growing() {
        return awaited(report.procedures().flatMap(facts -> facts.growing().stream()))
                .filter(_ -> chain.isDefined());
    }

    /** Another member's ledger may be older than that of the asked member. */
    private Optional<InheritedKey> awaited(Stream<InheritedKey> keys) {
        return keys.filter(key -> key.chainId().equals(chain.id()))
                .filter(key -> chain.keys().stream()
                        .noneMatch(enrolled -> enrolled.publicKey().equals(key.publicKey())))
                .filter(key -> chain.definition()
                        .map(said -> !said.removed() && key.address().equals(said.address()))
                        .orElse(true))
                .findFirst();
    }

    /** Present until the first import of a growth, which also defines the chains. */
    static Optional<Problem> growthWithoutImport(ClusterReport report, List<ChainStatus> chains) {
        return report.procedures()
                .flatMap(facts -> facts.growing().stream())
                .filter(_ -> chains.isEmpty() && !report.hasDefinedChains())
                .findFirst()
                .map(_ -> ChainState.NOT_ENROLLED.seen(
                        "the growth is unfinished: no chain has been imported", NextStep.finishGrowth()));
    }
}
