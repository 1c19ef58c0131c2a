package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.Standing;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Finds the row of a problem in the table {@link Concern}. */
@NullMarked
final class Concerns {
    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);
    private static final Duration LONGEST_HALT = Duration.ofHours(2);
    private static final Duration LONGEST_GENESIS = Duration.ofHours(12);

    /** Leaving the set counts as a possible jailing for this long. */
    private static final Duration JUST_LEFT = Duration.ofHours(1);

    private static final Map<ProblemCode, Concern> OF_WARNINGS = Map.of(
            MessageCode.COPIED_KEY, Concern.SECOND_SIGNER,
            ProblemKind.TOKEN_EXPIRES, Concern.EXPIRING,
            ProblemKind.MEMBER_SILENT, Concern.MEMBER_DOWN,
            ProblemKind.MEMBER_CUT_OFF, Concern.MEMBER_DOWN,
            ProblemKind.NO_SPARE, Concern.MEMBER_DOWN,
            ProblemKind.RELAY_SILENT, Concern.RELAY_DOWN,
            ProblemKind.DRAINED, Concern.MAINTENANCE,
            ProblemKind.DRILL, Concern.MAINTENANCE,
            ProblemKind.UPGRADE_UNFINISHED, Concern.MAINTENANCE);

    private Concerns() {}

    /** For a problem that does not keep a chain from signing. */
    static Concern ofWarning(Problem warning, ClusterReport report) {
        boolean ofCertificate = warning.code() == MessageCode.CERTIFICATE_ENDS_SOON;
        return ofCertificate && ExpiredCertificates.anyExpiresWithinAWeek(report)
                ? Concern.EXPIRING
                : ofWarning(warning);
    }

    /** As above, as far as the warning alone tells. */
    static Concern ofWarning(Problem warning) {
        return OF_WARNINGS.getOrDefault(warning.code(), Concern.ATTENTION);
    }

    /**
     * For a chain; empty if nothing is wrong with it.
     *
     * @param waits whether the chain has no use for a vote now
     */
    static Optional<Concern> ofChain(ChainEvidence chain, Optional<ChainTrouble> trouble, boolean waits) {
        Optional<Concern> own = trouble.flatMap(found -> ofTrouble(chain, found, waits));
        if (trouble.filter(found -> !found.state().expected()).isPresent()) {
            return own;
        }
        boolean misses = trouble.isPresent() && !waits;
        return chain.jail()
                .flatMap(jail -> new JailTroubles(chain.id(), jail).concern(misses))
                .map(ofJail -> own.map(ofJail::or).orElse(ofJail))
                .or(() -> own);
    }

    /** {@code OK} is a claim, so a new state does not compile without a decision here. */
    static Optional<Concern> ofTrouble(ChainEvidence chain, ChainTrouble trouble, boolean waits) {
        List<KeyReport> own = chain.unsealed();
        boolean secondSigner = own.stream().anyMatch(key -> key.secondSigner() != null);
        boolean byOperator = !secondSigner && !chain.isRecovering();
        Concern lost = secondSigner ? Concern.SECOND_SIGNER : Concern.NOT_SIGNING;
        return switch (trouble.state()) {
            // With a sealed key, the validator is no longer this cluster's.
            case SIGNING, MOVED_OUT, PREPARED -> Optional.empty();
            case NOT_CONFIGURED -> Optional.of(Concern.ATTENTION);
            case PAUSED -> Optional.of(byOperator ? stopped(chain) : lost);
            case REFUSED ->
                Optional.of(trouble.reason().equals(Optional.of(ReasonCode.ABOVE_MAX_HEIGHT)) ? stopped(chain) : lost);
            // A member that is cut off sees no signature for a chain that is paused or prepared, and should see none.
            case NO_LEADER -> {
                boolean silentAnyway = byOperator && own.stream().allMatch(KeyTroubles::isPausedNow);
                if (!silentAnyway) {
                    yield Optional.of(Concern.NO_LEADER);
                }
                yield Optional.of(own.isEmpty() ? Concern.ATTENTION : Concern.STOPPED);
            }
            case NOT_IN_VALIDATOR_SET -> Optional.of(waits ? outside(chain) : lost);
            case NETWORK_MISMATCH,
                    UNANSWERED,
                    KEY_UNUSABLE,
                    MARK_UNCONFIRMED,
                    MISSING_FROM_COMMITS,
                    WAITING_FOR_NODE,
                    HALTED,
                    NOT_ENROLLED -> {
                ProblemCode code = trouble.why().code();
                boolean counted =
                        code == ProblemKind.MISSED_BLOCKS || trouble.state() == ChainState.MISSING_FROM_COMMITS;
                yield Optional.of(waits ? waiting(chain, code) : counted ? Concern.MISSING_BLOCKS : lost);
            }
        };
    }

    /** A link forgets its last signature when its process restarts. A key that has never signed here is being prepared. */
    private static Concern stopped(ChainEvidence chain) {
        Optional<Long> silentMs =
                chain.lastSignedMs().or(() -> connectedMs(chain).filter(_ -> chain.hasSigned()));
        return exceeds(silentMs, LONGEST_PAUSE) ? Concern.OVERDUE : Concern.STOPPED;
    }

    private static Concern outside(ChainEvidence chain) {
        boolean lacksStake = chain.jail()
                .filter(jail -> jail.is(Standing.INACTIVE) && !jail.byProvider())
                .isPresent();
        boolean justLeft = chain.lastSignedMs().isPresent() && !exceeds(chain.lastSignedMs(), JUST_LEFT);
        return justLeft && !lacksStake ? Concern.LEFT_SET : Concern.OUTSIDE_SET;
    }

    /** Nodes that have lost their peers can look like either wait. */
    private static Concern waiting(ChainEvidence chain, ProblemCode code) {
        boolean overdue = code == ProblemKind.WAITING_FOR_GENESIS
                ? exceeds(connectedMs(chain), LONGEST_GENESIS)
                : code == ProblemKind.WAITING_FOR_OTHERS
                        && exceeds(chain.observed().map(ChainObservation::blockAgeMillis), LONGEST_HALT);
        return overdue ? Concern.OVERDUE : Concern.WAITING;
    }

    private static Optional<Long> connectedMs(ChainEvidence chain) {
        return chain.links().stream()
                .filter(HeldLink::admitted)
                .map(link -> Duration.ofSeconds(link.link().sinceSeconds()).toMillis())
                .max(Long::compare);
    }

    private static boolean exceeds(Optional<Long> ageMs, Duration limit) {
        return ageMs.filter(age -> age > limit.toMillis()).isPresent();
    }
}
