package io.raftkms.signer.daemon.chain;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.chain.RpcEvidence;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.marks.confirm.Authorship;
import io.raftkms.signer.marks.confirm.SecondSignerRule;
import io.raftkms.signer.marks.confirm.SecondSignerRule.Facts;
import io.raftkms.signer.marks.confirm.SecondSignerRule.Watch;
import io.raftkms.signer.marks.confirm.SeenVote;
import io.raftkms.signer.marks.confirm.VoteFinding;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.ConsensusState;
import io.raftkms.signer.marks.rpc.Precommit;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares commits with what the cluster signed with one key.
///
/// The first row that applies decides:
///
/// | if                                                                                       | then    |
/// |------------------------------------------------------------------------------------------|---------|
/// | no precommit of the key; the cluster signed one at the height, and not before a rollback | late    |
/// | no precommit of the key; everything signed at the height is known                        | missing |
/// | exactly the vote that the cluster signed at the position                                 | in time |
/// | [SecondSignerRule] finds a second signer                                                 | foreign |
/// | anything else                                                                            | unknown |
///
/// A node that lags shows the last votes of a stopped signer as if they were new. So the rule's watch begins again
/// whenever another signer may just have been stopped.
///
/// If votes have no time, a copy of the key that casts the same vote as the cluster cannot be seen.
final class WatchedKey {

    /** The clock of the stopped signer's node may be ahead of this member's. */
    static final Duration CLOCK_MARGIN = Duration.ofSeconds(5);

    /** From a precommit until the node usually has the block. */
    private static final Duration UNTIL_STORED = Duration.ofMillis(400);

    private static final long NOT_BEGUN = -1;
    private static final Logger LOG = LoggerFactory.getLogger(WatchedKey.class);

    private final KeyId key;
    private final KeyVotes votes;
    private final SignedPrecommits signed = new SignedPrecommits();
    private final Attendance attendance;
    private final OwnProposals proposals;
    private final UncountedVotes uncounted;
    private final Clock clock;
    private Instant watchedSince;
    private HeightRoundStep watchedAbove = HeightRoundStep.ZERO;
    private OptionalLong signingFrom = OptionalLong.empty();
    private long firstCompared = NOT_BEGUN;
    /** Stands in for the first compared height while no commit can be compared. */
    private long firstWitnessed = NOT_BEGUN;

    private Optional<KeyState> state = Optional.empty();
    /** About the last foreign vote that was not believed, until a hundred commits had none. */
    private Optional<Problem> claim = Optional.empty();

    private int sinceClaim;
    private long signedHeight;
    /** The signatures up to this height were made for blocks that a rollback has discarded. */
    private long abandonedUpTo;

    WatchedKey(KeyId key, Clock clock) {
        this.key = key;
        this.votes = new KeyVotes(key);
        this.attendance = new Attendance(key.chainId(), address());
        this.proposals = new OwnProposals(key.chainId(), address());
        this.uncounted = new UncountedVotes(address());
        this.clock = clock;
        this.watchedSince = clock.instant();
    }

    KeyId key() {
        return key;
    }

    /** Upper-case hex, as in commits. */
    String address() {
        return signatures().address();
    }

    ChainSignatures signatures() {
        return votes.signatures();
    }

    /**
     * Counts a commit that was compared.
     *
     * @param set the validators at the commit's height, if they could be read
     * @return false if the validator was outside the set, so that nothing was counted
     */
    boolean count(Commit commit, CommitResult result, Optional<ValidatorSet> set, boolean inTakeover) {
        if (claim.isPresent() && ++sinceClaim > Attendance.WINDOW) {
            claim = Optional.empty();
        }
        if (commit.height() > abandonedUpTo) {
            proposals.add(commit);
        }
        boolean inside = attendance.add(commit, result, set, inTakeover);
        if (!inside) {
            proposals.forget();
        }
        return inside;
    }

    /** As of the last commit that was counted. */
    boolean isOutsideTheSet() {
        return attendance.isOutside();
    }

    boolean hasProposed(Commit commit) {
        return proposals.isAuthorOf(commit);
    }

    /** Looks for the key's votes at a height that the chain has been deciding for a while. */
    void lookAtOpenHeight(long open, Optional<ValidatorSet> set, Optional<ConsensusState> cast) {
        Optional<HeightRoundStep> lastVote = state.stream()
                .flatMap(WatchedKey::signedHere)
                .filter(at -> at.step() != Step.PROPOSAL)
                .max(Comparator.naturalOrder());
        uncounted.look(open, lastVote, set, cast);
    }

    /**
     * @param set the present validators, if they are known
     * @param haltedAt the height at which the chain is halted, if it is
     */
    KeyObservation observation(Optional<ValidatorSet> set, Optional<Long> haltedAt) {
        return attendance.observation(
                set, haltedAt.filter(uncounted::isAt).isPresent(), proposals.recentlyLostInARow());
    }

    /** What is wrong with the cluster's own votes and proposals. */
    Stream<Problem> warnings() {
        return Stream.of(attendance.warning(), proposals.warning(), attendance.nilWarning())
                .flatMap(Optional::stream);
    }

    /** Takes note of a foreign vote that is only the node's claim. */
    void noteClaim(long height, String whyNoAlarm) {
        Problem warning = ProblemKind.SUSPECT_VOTE.seen(
                "chain " + key.chainId() + ": the RPC node lists a vote of " + address() + " in the commit of block "
                        + height
                        + ", but this cluster did not sign that vote. " + whyNoAlarm,
                "If a block explorer shows the vote too,"
                        + " another signer has the key: pause the chain, and stop that signer");
        if (claim.isEmpty()) {
            LOG.warn("{}", warning);
        }
        claim = Optional.of(warning);
        sinceClaim = 0;
    }

    Optional<Problem> claim() {
        return claim.filter(_ -> !isPausedForSecondSigner());
    }

    /** Whether the mark was lowered between the state that was last remembered and this one. */
    boolean isLoweredIn(KeyState now) {
        return state.filter(before -> !before.lowering().equals(now.lowering())).isPresent();
    }

    /** The chain was rolled back. Unless the mark is lowered, the key signs nothing until the chain has reached it again. */
    void abandonSignatures() {
        abandonedUpTo = signedHeight;
    }

    void remember(KeyState now) {
        if (isLoweredIn(now)) {
            abandonedUpTo = 0;
        }
        if (!state.equals(Optional.of(now))) {
            signed.remember(now);
            proposals.remember(now);
            signedHeight = signedHeightOf(now);
        }
        if (state.map(before -> followsAnotherSigner(before, now)).orElse(true)) {
            watchedSince = clock.instant();
            watchedAbove = now.mark();
            signingFrom = OptionalLong.empty();
            firstCompared = NOT_BEGUN;
            firstWitnessed = NOT_BEGUN;
        }
        state = Optional.of(now);
        if (signingFrom.isEmpty()) {
            signingFrom = signedHere(now)
                    .filter(at -> at.compareTo(watchedAbove) > 0)
                    .mapToLong(HeightRoundStep::height)
                    .findFirst();
        }
    }

    /** Whether the chain may still show votes that are older than this change, and that the ledger does not know. */
    private static boolean followsAnotherSigner(KeyState before, KeyState now) {
        // An imported state brings at most one reservation. Until such a key is resumed, the old signer may run.
        boolean prepared = now.paused() && now.reservations().size() <= 1;
        boolean resumed = before.pause().isPresent() && now.pause().isEmpty();
        boolean distrusted = before.doubt().isEmpty() && now.doubt().isPresent();
        return prepared
                || resumed
                || distrusted
                || !before.seal().equals(now.seal())
                || !before.lowering().equals(now.lowering());
    }

    /** The height of the newest signature that the cluster is known to have made; 0 if there is none. */
    long signedHeight() {
        return signedHeight;
    }

    /** The newest block that the node's requests suggest. It only decides when a commit is read, so any clock will do. */
    long expectedBlock() {
        long height = signedHeight();
        boolean decided = signed.last(height)
                .flatMap(CanonicalMessage::parse)
                .filter(last -> last instanceof CanonicalVote vote
                        && !vote.blockId().isNil()
                        && vote.timestamp().isBefore(clock.instant().minus(UNTIL_STORED)))
                .isPresent();
        return decided ? height : height - 1;
    }

    static long signedHeightOf(KeyState state) {
        return signedHere(state).mapToLong(HeightRoundStep::height).max().orElse(0);
    }

    /** In ascending order; without imported positions, guesses, and what was signed before a lowering. */
    static Stream<HeightRoundStep> signedHere(KeyState state) {
        return state.reservations().stream()
                .map(Reservation::at)
                .filter(at -> at.compareTo(state.horizon()) > 0 && at.compareTo(state.mark()) <= 0);
    }

    /** No new signature is made at or below it. A guess counts: its vote may have been signed. */
    HeightRoundStep mark() {
        return state.map(KeyState::reached).orElse(HeightRoundStep.ZERO);
    }

    /** What the result of a search through older blocks proves. */
    VoteFinding judge(ChainSignatures.Search search) {
        return search.highest()
                .map(at -> judge(SeenVote.found(at, search.onlyClaimed()), Optional.empty()))
                .orElse(VoteFinding.NOTHING);
    }

    /** What a vote proves that a witness has shown. */
    VoteFinding judge(Witnesses.Sighting sighting) {
        if (firstWitnessed == NOT_BEGUN) {
            firstWitnessed = Math.max(sighting.newest(), watchedAbove.height());
        }
        SeenVote vote = sighting.vote();
        if (signed.has(vote.at(), vote.signBytes())) {
            return VoteFinding.NOTHING;
        }
        if (vote.notBefore().isBefore(watchedSince)) {
            // An old vote above the heights that the cluster signs now is from before a restart of the chain.
            return signingFrom.isPresent() ? VoteFinding.NOTHING : judge(vote, Optional.empty());
        }
        return judge(vote, Optional.of(watchFrom(firstCompared == NOT_BEGUN ? firstWitnessed : firstCompared)));
    }

    private Watch watchFrom(long firstHeight) {
        return new Watch(new RpcEvidence(watchedSince.plus(CLOCK_MARGIN), firstHeight), signingFrom);
    }

    /** @param vote not among the signatures that the cluster is known to have made */
    private VoteFinding judge(SeenVote vote, Optional<Watch> watch) {
        // The node is trusted while it can confirm the mark anyway.
        boolean trustsNode = state.flatMap(KeyState::doubt).isPresent();
        boolean lowered = state.flatMap(KeyState::lowering).isPresent();
        Authorship author = signed.isCertain(vote.at()) ? Authorship.FOREIGN : Authorship.UNKNOWN;
        return SecondSignerRule.judge(vote, author, new Facts(mark(), watch, trustsNode, lowered));
    }

    /** Whether the key was enrolled for a new chain, and has signed nothing since. */
    boolean isNew() {
        return state.filter(now -> now.enrolment() instanceof Enrolment.NewChain && now.unused())
                .isPresent();
    }

    boolean isPausedForSecondSigner() {
        return state.filter(KeyState::pausedForSecondSigner).isPresent();
    }

    boolean isPaused() {
        Optional<Pause> pause = state.flatMap(KeyState::pause);
        return pause.isPresent() && pause.get().fromHeight().isEmpty();
    }

    /** The next commit is the first one of a row. */
    void startRow() {
        firstWitnessed = NOT_BEGUN;
        startLowerRow();
    }

    /** The believed node has gone back. That is only its claim, so the watch through the witnesses goes on. */
    void startLowerRow() {
        firstCompared = NOT_BEGUN;
        claim = Optional.empty();
        attendance.forget();
        proposals.forget();
    }

    /** How a commit is counted, and what it proves about other signers. */
    record Comparison(CommitResult result, VoteFinding finding) {
        Comparison(CommitResult result) {
            this(result, VoteFinding.NOTHING);
        }
    }

    /** @param next the lowest height that is yet to be compared; a follower that lags also looks above it */
    Comparison compare(long next, Commit commit) {
        if (firstCompared == NOT_BEGUN) {
            firstCompared = next;
        }
        if (!commit.signers().contains(address())) {
            return new Comparison(commit.isFinal() ? absent(commit.height()) : CommitResult.UNKNOWN);
        }
        // The usual case needs no check of the signature.
        Optional<HeightRoundStep> own = commit.precommitOf(address()).flatMap(this::positionIfOwn);
        if (own.filter(at -> at.compareTo(mark()) <= 0).isPresent()) {
            return new Comparison(CommitResult.IN_TIME);
        }
        Optional<Watch> watch = own.isPresent() ? Optional.empty() : Optional.of(watchFrom(firstCompared));
        VoteFinding finding = votes.in(commit).map(vote -> judge(vote, watch)).orElse(VoteFinding.NOTHING);
        if (finding == VoteFinding.SECOND_SIGNER) {
            return new Comparison(CommitResult.FOREIGN, finding);
        }
        return new Comparison(own.isPresent() ? CommitResult.IN_TIME : CommitResult.UNKNOWN, finding);
    }

    private CommitResult absent(long height) {
        if (height <= abandonedUpTo) {
            return CommitResult.MISSING;
        }
        if (signed.has(height)) {
            return CommitResult.LATE;
        }
        return signed.isComplete(height) ? CommitResult.MISSING : CommitResult.UNKNOWN;
    }

    private Optional<HeightRoundStep> positionIfOwn(Precommit found) {
        CanonicalVote vote = found.vote(key.chainId());
        return vote.at().filter(at -> signed.has(at, vote.signBytes()));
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
            return last(height).isPresent();
        }

        Optional<ByteString> last(long height) {
            return Optional.ofNullable(signBytes.floorEntry(HeightRoundStep.endOf(height)))
                    .filter(highest -> highest.getKey().height() == height)
                    .map(Map.Entry::getValue);
        }

        /** Whether every precommit of this height is known. */
        boolean isComplete(long height) {
            return knownAbove.height() < height;
        }

        /** Whether every precommit at this position is known, apart from those that a lowering has forgotten. */
        boolean isCertain(HeightRoundStep at) {
            return before.isPresent() && at.compareTo(knownAbove) > 0;
        }

        private static HeightRoundStep later(HeightRoundStep one, HeightRoundStep other) {
            return one.compareTo(other) >= 0 ? one : other;
        }
    }
}
