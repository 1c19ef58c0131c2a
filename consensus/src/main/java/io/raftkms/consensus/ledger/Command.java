package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Objects;

/**
 * A ledger command, carried in a log entry. The number of each kind is part of the log format: never change or reuse
 * it.
 */
public sealed interface Command {
    /** The first version of entries that can hold this command. */
    int firstVersion();

    /** A command that neither takes a mark from outside nor lets a key sign. All others need a check first. */
    sealed interface Ungated extends Command {}

    /** A command on one key. */
    sealed interface OnKey extends Command {
        KeyId key();
    }

    /** A command on selected keys. */
    sealed interface OnKeys extends Command {
        KeySelection keys();
    }

    /** The first version that supports the key's type and, if {@code doubt} is set, unconfirmed marks. */
    private static int versionFor(KeyId key, boolean doubt) {
        int ofKey = KnownVersions.firstWith(key.publicKey().type());
        return doubt ? Math.max(ofKey, KnownVersions.firstWithUnconfirmedMarks()) : ofKey;
    }

    private static int versionFor(KeySelection keys) {
        return switch (keys) {
            case KeySelection.One(KeyId key) -> versionFor(key, false);
            case KeySelection.Chain _, KeySelection.Every _ -> 1;
        };
    }

    private static boolean isBare(Enrolment enrolment) {
        return enrolment instanceof Enrolment.Floor floor && floor.signBytes().isEmpty();
    }

    /** Changes nothing. Used to prove that a majority accepts writes. */
    record Noop() implements Command {
        @Override
        public int firstVersion() {
            return 1;
        }
    }

    /**
     * Asks for the right to sign.
     *
     * @param connection identifies the node's connection on which the request arrived, for
     *     {@link io.raftkms.consensus.rule.NodeEvidence}; 0 if it is not known, or if the request must not count as
     *     evidence
     */
    record Reserve(KeyId key, Reservation reservation, long connection) implements OnKey {
        public Reserve {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(reservation, "reservation");
        }

        public Reserve(KeyId key, Reservation reservation) {
            this(key, reservation, 0);
        }

        @Override
        public int firstVersion() {
            return versionFor(key, connection != 0);
        }
    }

    /**
     * Reserves bytes that a validator node will probably ask for.
     *
     * @param signBytes the guessed sign bytes at the position of the guess
     */
    record Guess(KeyId key, io.raftkms.consensus.rule.Guess guess, ByteString signBytes) implements OnKey {
        public Guess {
            Objects.requireNonNull(key, "key");
            new Reservation(guess.at(), signBytes); // throws if the bytes are too long to be reserved
        }

        /** The guessed bytes with their position. */
        public Reservation reservation() {
            return new Reservation(guess.at(), signBytes);
        }

        @Override
        public int firstVersion() {
            return KnownVersions.firstWithGuesses();
        }
    }

    /** Withdraws this exact guess. The sender guarantees that the guessed bytes were not signed and never will be. */
    record Return(KeyId key, io.raftkms.consensus.rule.Guess guess) implements OnKey, Ungated {
        public Return {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(guess, "guess");
        }

        @Override
        public int firstVersion() {
            return KnownVersions.firstWithGuesses();
        }
    }

    /**
     * Allows a key to sign on a chain, above a first mark. Repeating it with equal values has no effect; with different
     * values it is refused.
     *
     * @param paused whether the key starts out paused at every height. A separate pause command would leave a gap in
     *     which the key could sign. Does not change the pause of a key that is already enrolled
     * @param withoutFile whether the floor comes from the chain's height instead of a state file. Until a state file is
     *     imported, only {@link Confirm} can confirm such a mark. Together with {@code paused}, it denotes a recovered key
     */
    record Enrol(KeyId key, Enrolment enrolment, boolean paused, boolean withoutFile) implements OnKey {
        public Enrol {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(enrolment, "enrolment");
            if (withoutFile && !isBare(enrolment)) {
                throw new IllegalArgumentException(
                        "enrollment without a state file requires a floor without sign bytes");
            }
        }

        public Enrol(KeyId key, Enrolment enrolment, boolean paused) {
            this(key, enrolment, paused, false);
        }

        @Override
        public int firstVersion() {
            return withoutFile ? KnownVersions.firstWithConfirmations() : versionFor(key, false);
        }

        /** Enrolls a key at the chain's height. Only a confirmation or a late state file lets it sign. */
        public static Enrol withoutFile(KeyId key, Enrolment.Floor floor) {
            return new Enrol(key, floor, false, true);
        }

        /** Enrolls a key without pausing it. */
        public Enrol(KeyId key, Enrolment enrolment) {
            this(key, enrolment, false);
        }
    }

    /**
     * Raises the mark of an enrolled key. The reservations are kept.
     *
     * @param floor the new mark, with the bytes signed there if a signature proves them
     * @param chainWaits whether an operator confirmed that the chain is halted and waiting for this validator just
     *     above the mark
     * @param lateFile whether the floor is from the state file that was missing when the key was taken over
     */
    record Raise(KeyId key, Enrolment.Floor floor, boolean chainWaits, boolean lateFile) implements OnKey {
        /**
         * The maximum distance of a late state file below the mark, in heights. The old signer was stopped at about the
         * height of the mark.
         */
        public static final long LATE_FILE_BELOW = 10;

        public Raise {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(floor, "floor");
            if (chainWaits && lateFile) {
                throw new IllegalArgumentException(
                        "a raise cannot both import a late state file and declare that the chain is waiting");
            }
        }

        public Raise(KeyId key, Enrolment.Floor floor, boolean chainWaits) {
            this(key, floor, chainWaits, false);
        }

        public static Raise fromLateFile(KeyId key, Enrolment.Floor floor) {
            return new Raise(key, floor, false, true);
        }

        public static Raise forWaitingChain(KeyId key, Enrolment.Floor floor) {
            return new Raise(key, floor, true, false);
        }

        public Raise(KeyId key, Enrolment.Floor floor) {
            this(key, floor, false);
        }

        @Override
        public int firstVersion() {
            return lateFile ? KnownVersions.firstWithConfirmations() : versionFor(key, chainWaits);
        }
    }

    /**
     * Lowers the mark of a paused key, for a chain that was restarted at a lower height.
     *
     * @param forgetRecent whether to forget the reservations; otherwise those above the new mark stay binding
     * @param reason the reason as the operator typed it; it stays in the log
     */
    record Lower(KeyId key, HeightRoundStep to, boolean forgetRecent, String reason) implements OnKey {
        public Lower {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(to, "to");
            Lowering.requireReason(reason);
        }

        @Override
        public int firstVersion() {
            return versionFor(key, false);
        }
    }

    /**
     * Confirms an unconfirmed mark or a jump. The command reports a height that the chain has committed. That height is
     * at or above every height that another signer could have signed before log entry {@code since}. The leader
     * determines this by reading the chain; the ledger itself has no access to the chain or to a clock.
     *
     * @param since identifies the mark or jump to confirm: the value that
     *     {@link io.raftkms.consensus.rule.KeyState#awaitsConfirmation} returned before the leader read the chain
     * @param height the committed height, at least 1
     */
    record Confirm(KeyId key, long since, long height) implements OnKey {
        public Confirm {
            Objects.requireNonNull(key, "key");
            if (since < 0 || height < 1) {
                throw new IllegalArgumentException(
                        "a confirmation requires a log index of at least 0 and a height of at least 1");
            }
        }

        @Override
        public int firstVersion() {
            return KnownVersions.firstWithConfirmations();
        }
    }

    /** Makes a mark unconfirmed without moving it, because the ledger may be an old copy. */
    record Distrust(KeyId key) implements OnKey {
        public Distrust {
            Objects.requireNonNull(key, "key");
        }

        @Override
        public int firstVersion() {
            return KnownVersions.firstWithConfirmations();
        }
    }

    /**
     * Writes a {@link Definition}, unless the definition has changed since the sender read the ledger.
     *
     * @param replaces {@link Definition#index} of the current definition with this name; 0 if there is none
     */
    record Define(String name, long replaces, ByteString signed) implements Command {
        public Define {
            Definition.requireValid(name, signed);
            if (replaces < 0) {
                throw new IllegalArgumentException("the log index must not be negative");
            }
        }

        @Override
        public int firstVersion() {
            return KnownVersions.firstWithDefinitions();
        }

        @Override
        public String toString() {
            return "Define[name=" + name + ", replaces=" + replaces + "]";
        }
    }

    /**
     * Follows a key rotation on the chain: seals the old key and enrolls its successor.
     *
     * @param usedElsewhere whether a commit on the chain already contains a signature by the successor. If so, the
     *     successor's mark starts out unconfirmed
     */
    record Rotate(KeyId key, ConsensusPublicKey successor, boolean usedElsewhere) implements OnKey {
        public Rotate {
            Objects.requireNonNull(successor, "successor");
            if (key.publicKey().equals(successor)) {
                throw new IllegalArgumentException("a key cannot be its own successor");
            }
        }

        public KeyId successorId() {
            return new KeyId(key.chainId(), successor);
        }

        @Override
        public int firstVersion() {
            return KnownVersions.firstWithDefinitions();
        }
    }

    /** Stops a key from signing here, because another signer takes it over. */
    record Seal(KeyId key) implements OnKey, Ungated {
        public Seal {
            Objects.requireNonNull(key, "key");
        }

        @Override
        public int firstVersion() {
            return versionFor(key, false);
        }
    }

    /**
     * Allows a sealed key to sign here again.
     *
     * @param floor the last position that the other signer signed in the meantime; must be above the seal
     * @param neverUsedElsewhere whether the operator confirmed that no other signer ever used the key. If so, a floor
     *     exactly at the seal is enough
     * @param withoutFile see {@link Enrol}. If set, the floor may be below the seal, and the higher of the two becomes
     *     the mark
     */
    record Unseal(KeyId key, Enrolment.Floor floor, boolean neverUsedElsewhere, boolean withoutFile) implements OnKey {
        public Unseal {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(floor, "floor");
            if (withoutFile && (neverUsedElsewhere || !isBare(floor))) {
                throw new IllegalArgumentException(
                        "unsealing without a state file requires a floor without sign bytes, and cannot declare"
                                + " that the key was never used elsewhere");
            }
        }

        public static Unseal withoutFile(KeyId key, Enrolment.Floor floor) {
            return new Unseal(key, floor, false, true);
        }

        public Unseal(KeyId key, Enrolment.Floor floor, boolean neverUsedElsewhere) {
            this(key, floor, neverUsedElsewhere, false);
        }

        @Override
        public int firstVersion() {
            return withoutFile ? KnownVersions.firstWithConfirmations() : versionFor(key, false);
        }
    }

    /** Stops keys from signing until they are resumed. */
    record Pause(KeySelection keys, io.raftkms.consensus.rule.Pause pause) implements OnKeys, Ungated {
        public Pause {
            Objects.requireNonNull(keys, "keys");
            if (pause.recovery()) {
                throw new IllegalArgumentException("only an enrollment can pause a key for a recovery");
            }
        }

        @Override
        public int firstVersion() {
            int ofKeys = versionFor(keys);
            return pause.copiedKey() ? Math.max(ofKeys, KnownVersions.firstWithUnconfirmedMarks()) : ofKeys;
        }
    }

    /** Ends every pause of these keys. */
    record Resume(KeySelection keys) implements OnKeys {
        public Resume {
            Objects.requireNonNull(keys, "keys");
        }

        @Override
        public int firstVersion() {
            return versionFor(keys);
        }
    }

    /**
     * Sets the version of all new entries.
     *
     * @param version a version that this program supports; a member that does not support it exits
     */
    record FinalizeUpgrade(int version) implements Ungated {
        public FinalizeUpgrade {
            Entry.requireKnown(version);
        }

        @Override
        public int firstVersion() {
            return 1;
        }
    }
}
