package io.raftkms.signer.member.commits;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.common.rpc.ChainSignatures;
import io.raftkms.signer.common.rpc.Commit;
import io.raftkms.signer.common.rpc.Precommit;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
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
 * <tr><td>another vote; everything signed at the position is known, and its signature is valid<td>foreign
 * <tr><td>anything else<td>unknown
 * </table>
 */
final class WatchedKey {
    /**
     * The number of blocks without an alarm when reading begins. They may contain votes that another signer made before
     * it was stopped.
     */
    static final int SETTLING = 3;

    private static final long NOT_BEGUN = -1;

    private final KeyId key;
    private final ChainSignatures signatures;
    private final SignedPrecommits signed = new SignedPrecommits();
    private final MissedVotes missed;
    private long certainFrom = NOT_BEGUN;
    private Optional<KeyState> state = Optional.empty();
    private boolean searched;

    WatchedKey(KeyId key) {
        this.key = key;
        this.signatures = new ChainSignatures(key);
        this.missed = new MissedVotes(key.chainId(), address());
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

    MissedVotes missed() {
        return missed;
    }

    void remember(KeyState now) {
        signed.remember(now);
        state = Optional.of(now);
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

    /** Whether the blocks were searched that are older than the first commit of the row. */
    boolean isSearched() {
        return searched;
    }

    void searched() {
        searched = true;
    }

    /** The next commit is the first one of a row. */
    void startRow() {
        certainFrom = NOT_BEGUN;
        searched = false;
        missed.forget();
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
        boolean certain = height >= certainFrom && signed.isCertain(at.get());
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

    /** Counts the commits in a row that lack the vote of one key, and warns once when there are several. */
    static final class MissedVotes {
        static final int IN_A_ROW = 3;

        private static final Logger LOG = LoggerFactory.getLogger(MissedVotes.class);

        private final String chainId;
        private final String address;
        private long late;
        private long missing;
        private long upTo;

        MissedVotes(String chainId, String address) {
            this.chainId = chainId;
            this.address = address;
        }

        void add(long height, CommitResult result) {
            switch (result) {
                case LATE -> {
                    late++;
                    missed(height);
                }
                case MISSING -> {
                    missing++;
                    missed(height);
                }
                case IN_TIME -> {
                    warning().ifPresent(before -> LOG.info("{}; the commit of block {} has it again", before, height));
                    forget();
                }
                case FOREIGN, UNKNOWN -> {}
            }
        }

        private void missed(long height) {
            upTo = height;
            if (late + missing == IN_A_ROW) {
                warning().ifPresent(LOG::warn);
            }
        }

        /** Begins anew, when this member stops or begins to read commits. */
        void forget() {
            late = 0;
            missing = 0;
        }

        /** A sentence while votes are missing. */
        Optional<String> warning() {
            if (late + missing < IN_A_ROW) {
                return Optional.empty();
            }
            return Optional.of("chain " + chainId + ": " + (late + missing) + " commits in a row, up to block " + upTo
                    + ", lack the vote of " + address + " (signed here, but too late: " + late + "; not signed here: "
                    + missing + ")");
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
