package io.raftkms.signer.service.chain;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.service.chain.ChainObservation.KeyObservation;
import io.raftkms.signer.service.rpc.ChainSignatures;
import io.raftkms.signer.service.rpc.Commit;
import io.raftkms.signer.service.rpc.ConsensusState;
import io.raftkms.signer.service.rpc.Precommit;
import io.raftkms.signer.service.rpc.ValidatorSet;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares commits with what the cluster signed with one key.
 *
 * <table>
 * <caption>The first row that applies decides</caption>
 * <tr><td>no precommit of the key; the cluster signed one at the height<td>late
 * <tr><td>no precommit of the key; everything signed at the height is known<td>missing
 * <tr><td>exactly the vote that the cluster signed at the position<td>in time
 * <tr><td>another vote; everything signed at the position is known, its signature is valid, and it was made after the
 *     move-in<td>foreign
 * <tr><td>anything else<td>unknown
 * </table>
 *
 * <p>After a move-in, a node that lags shows the last votes of the stopped signer as if they were new. So a vote was made
 * after the move-in only if this cluster has signed at or below its height, or if the vote's own time is later than the
 * moment at which this member first saw the key ready to sign.
 *
 * <p>A vote in an aggregate is {@linkplain ChainSignatures#isOnlyClaimed only the node's claim}. It counts as valid while the
 * mark is unconfirmed, when the node is trusted anyway. Afterwards it is only a warning, or else any RPC node could stop a
 * key that is in use. If votes have no time, a copy of the key that casts the same vote as the cluster cannot be seen.
 */
final class WatchedKey {
    /**
     * The number of blocks without an alarm when reading begins. They may contain votes that another signer made before
     * it was stopped.
     */
    static final int SETTLING = 3;

    /** The clock of the stopped signer's node may be ahead of this member's. */
    static final Duration CLOCK_MARGIN = Duration.ofSeconds(5);

    private static final long NOT_BEGUN = -1;
    private static final Logger LOG = LoggerFactory.getLogger(WatchedKey.class);

    private final KeyId key;
    private final ChainSignatures signatures;
    private final SignedPrecommits signed = new SignedPrecommits();
    private final Attendance attendance;
    private final OwnProposals proposals;
    private final UncountedVotes uncounted;
    private final Clock clock;
    private Instant movedIn;
    private long firstSignedHeight = Long.MAX_VALUE;
    private long certainFrom = NOT_BEGUN;
    private Optional<KeyState> state = Optional.empty();
    /** The block of the last foreign vote that was not believed, until a hundred commits had none. */
    private Optional<Long> claimedAt = Optional.empty();

    private int sinceClaim;

    WatchedKey(KeyId key, Clock clock) {
        this.key = key;
        this.signatures = new ChainSignatures(key);
        this.attendance = new Attendance(key.chainId(), address());
        this.proposals = new OwnProposals(key.chainId(), address());
        this.uncounted = new UncountedVotes(address());
        this.clock = clock;
        this.movedIn = clock.instant();
    }

    KeyId key() {
        return key;
    }

    /** Upper-case hex, as in commits. */
    String address() {
        return signatures.address();
    }

    ChainSignatures signatures() {
        return signatures;
    }

    /**
     * Counts a commit that was compared.
     *
     * @param set the validators at the commit's height, if they could be read
     * @return false if the validator was outside the set, so that nothing was counted
     */
    boolean count(Commit commit, CommitResult result, Optional<ValidatorSet> set) {
        if (claimedAt.isPresent() && ++sinceClaim > Attendance.WINDOW) {
            claimedAt = Optional.empty();
        }
        proposals.add(commit);
        boolean inside = attendance.add(commit, result, set);
        if (!inside) {
            proposals.forget();
        }
        return inside;
    }

    /** Looks for the key's votes at a height that the chain has been deciding for a while. */
    void lookAtOpenHeight(long open, Optional<ValidatorSet> set, Optional<ConsensusState> votes) {
        Optional<HeightRoundStep> lastVote = state.stream()
                .flatMap(WatchedKey::signedHere)
                .filter(at -> at.step() != Step.PROPOSAL)
                .max(Comparator.naturalOrder());
        uncounted.look(open, lastVote, set, votes);
    }

    /**
     * @param set the present validators, if they are known
     * @param haltedAt the height at which the chain is halted, if it is
     */
    KeyObservation observation(Optional<ValidatorSet> set, Optional<Long> haltedAt) {
        return attendance.observation(
                set, haltedAt.filter(uncounted::isAt).isPresent(), proposals.recentlyLostInARow());
    }

    /** A sentence for each thing that is wrong. */
    Stream<String> warnings() {
        return Stream.of(attendance.warning(), proposals.warning(), claimedAt.map(this::claimWarning))
                .flatMap(Optional::stream);
    }

    /** Whether the RPC node's word is enough to raise the mark or the alarm. */
    boolean believesClaims() {
        return state.flatMap(KeyState::doubt).isPresent();
    }

    /** Takes note of a foreign vote that is only the node's claim. */
    void noteClaim(long height) {
        if (claimedAt.isEmpty()) {
            LOG.warn("{}", claimWarning(height));
        }
        claimedAt = Optional.of(height);
        sinceClaim = 0;
    }

    private String claimWarning(long height) {
        return "chain " + key.chainId() + ": the RPC node lists a vote of " + address() + " in the commit of block "
                + height + ", but this cluster did not sign that vote. The commit's aggregate signature does not"
                + " prove that the vote exists, so the key is not paused. If a block explorer shows the vote too,"
                + " another signer has the key";
    }

    void remember(KeyState now) {
        signed.remember(now);
        proposals.remember(now);
        state = Optional.of(now);
        signedHere(now).findFirst().ifPresent(at -> firstSignedHeight = Math.min(firstSignedHeight, at.height()));
        // An imported state brings at most one reservation. Until such a key is resumed, the old signer may run.
        if (isPaused() && now.reservations().size() <= 1) {
            movedIn = clock.instant();
        }
    }

    /** The height of the newest signature that the cluster is known to have made; 0 if there is none. */
    long signedHeight() {
        return state.stream()
                .flatMap(WatchedKey::signedHere)
                .mapToLong(HeightRoundStep::height)
                .max()
                .orElse(0);
    }

    /** In ascending order; without imported positions, guesses, and what was signed before a lowering. */
    private static Stream<HeightRoundStep> signedHere(KeyState state) {
        return state.reservations().stream()
                .map(Reservation::at)
                .filter(at -> at.compareTo(state.horizon()) > 0 && at.compareTo(state.mark()) <= 0);
    }

    /** No new signature is made at or below it. A guess counts: its vote may have been signed. */
    HeightRoundStep mark() {
        return state.map(KeyState::reached).orElse(HeightRoundStep.ZERO);
    }

    /**
     * Whether a signature at this position tells that the mark is too low. After a lowering it does not: the operator
     * knew that the old chain has signatures above the new mark.
     */
    boolean provesMarkTooLow(HeightRoundStep at) {
        return at.compareTo(mark()) > 0
                && state.filter(now -> now.lowering().isEmpty()).isPresent();
    }

    /** Whether the commit has a signature of the key where the cluster could sign something else. */
    boolean provesMarkTooLow(Commit commit) {
        return signatures.above(mark(), commit).filter(this::provesMarkTooLow).isPresent();
    }

    boolean isPaused() {
        Optional<Pause> pause = state.flatMap(KeyState::pause);
        return pause.isPresent() && pause.get().fromHeight().isEmpty();
    }

    /** The next commit is the first one of a row. */
    void startRow() {
        certainFrom = NOT_BEGUN;
        claimedAt = Optional.empty();
        attendance.forget();
        proposals.forget();
    }

    CommitResult compare(long height, Commit commit) {
        if (certainFrom == NOT_BEGUN) {
            certainFrom = height + SETTLING;
        }
        if (!commit.signers().contains(address())) {
            return absent(height);
        }
        return commit.precommits()
                .get(address())
                .map(found -> compare(height, found, commit))
                .orElse(CommitResult.UNKNOWN);
    }

    private CommitResult absent(long height) {
        if (signed.has(height)) {
            return CommitResult.LATE;
        }
        return signed.isComplete(height) ? CommitResult.MISSING : CommitResult.UNKNOWN;
    }

    private CommitResult compare(long height, Precommit found, Commit commit) {
        CanonicalVote vote = found.vote(key.chainId());
        Optional<HeightRoundStep> at = vote.at();
        if (at.isEmpty()) {
            return CommitResult.UNKNOWN;
        }
        if (signed.has(at.get(), vote.signBytes())) {
            return CommitResult.IN_TIME;
        }
        boolean afterMoveIn = height >= firstSignedHeight || found.notBefore().isAfter(movedIn.plus(CLOCK_MARGIN));
        boolean certain = height >= certainFrom && afterMoveIn && signed.isCertain(at.get());
        boolean valid =
                certain && signatures.above(HeightRoundStep.ZERO, commit).isPresent();
        return valid ? CommitResult.FOREIGN : CommitResult.UNKNOWN;
    }

    /** What a commit says about the vote of one key. */
    enum CommitResult {
        /** The commit has the precommit that this cluster signed. */
        IN_TIME,
        /** This cluster signed a precommit at the height, but the commit does not have it. */
        LATE,
        /** The commit has no precommit of the key, and this cluster signed none at the height. */
        MISSING,
        /** The commit has a valid precommit of the key that this cluster did not sign. */
        FOREIGN,
        /** This member does not know what was signed there, or the node's answer is not usable. */
        UNKNOWN;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The last precommits that the cluster signed with one key, by position. Their source is the ledger, which has a
     * reservation for every signature of every member, but keeps only those of some ten heights. This memory keeps more of
     * them, and knows from which position on it is complete.
     */
    static final class SignedPrecommits {
        static final int KEPT = 512;

        private final TreeMap<HeightRoundStep, ByteString> signBytes = new TreeMap<>();
        private Optional<KeyState> before = Optional.empty();
        private HeightRoundStep knownAbove = HeightRoundStep.ZERO;

        void remember(KeyState now) {
            if (before.isEmpty() || !follows(before.get(), now)) {
                signBytes.clear();
                knownAbove = now.horizon();
            }
            for (Reservation reservation : now.reservations()) {
                if (reservation.at().step() == Step.PRECOMMIT) {
                    signBytes.put(reservation.at(), reservation.signBytes());
                }
            }
            while (signBytes.size() > KEPT) {
                knownAbove = later(knownAbove, signBytes.pollFirstEntry().getKey());
            }
            before = Optional.of(now);
        }

        /** Whether nothing that was signed between the two states is unknown. */
        private static boolean follows(KeyState before, KeyState now) {
            return now.horizon().compareTo(before.mark()) <= 0 && now.lowering().equals(before.lowering());
        }

        /** Whether the cluster signed exactly these bytes at this position. */
        boolean has(HeightRoundStep at, ByteString bytes) {
            return bytes.equals(signBytes.get(at));
        }

        /** Whether the cluster signed a precommit in any round of this height. */
        boolean has(long height) {
            HeightRoundStep highest = signBytes.floorKey(HeightRoundStep.endOf(height));
            return highest != null && highest.height() == height;
        }

        /** Whether every precommit of this height is known. */
        boolean isComplete(long height) {
            return knownAbove.height() < height;
        }

        /**
         * Whether a precommit at this position that is not known here was certainly signed by someone else. That is not
         * certain once a mark was lowered, because a lowering can make the ledger forget signatures.
         */
        boolean isCertain(HeightRoundStep at) {
            return before.isPresent() && before.get().lowering().isEmpty() && at.compareTo(knownAbove) > 0;
        }

        private static HeightRoundStep later(HeightRoundStep one, HeightRoundStep other) {
            return one.compareTo(other) >= 0 ? one : other;
        }
    }
}
