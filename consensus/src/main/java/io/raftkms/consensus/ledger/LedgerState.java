package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Sha256;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All enrolled keys with their marks, and the definitions of chains and relays. Immutable, so any thread may read a
 * state while entries are applied. Two states are equal if and only if their hashes are.
 */
public final class LedgerState {
    /** Nothing is enrolled. */
    public static final LedgerState EMPTY = new LedgerState(1, List.of(), Collections.emptySortedMap());

    /** The most keys that a ledger can hold; this limits the size of snapshots. */
    public static final int MAX_KEYS = 1024;

    private final int version;
    private final List<KeyState> ascending;
    private final SortedMap<String, Definition> definitions;

    private LedgerState(int version, List<KeyState> ascending, SortedMap<String, Definition> definitions) {
        this.definitions = definitions;
        this.version = version;
        this.ascending = ascending;
    }

    /**
     * @param version of new entries
     * @param ascending states of different keys, ascending by key
     * @throws IllegalArgumentException if they are not in ascending order, if there are more than {@link #MAX_KEYS}, if
     *     the version is unknown, or if a key has something that this version does not have
     */
    static LedgerState of(int version, List<KeyState> ascending) {
        Entry.requireKnown(version);
        if (ascending.size() > MAX_KEYS) {
            throw new IllegalArgumentException(
                    "at most " + MAX_KEYS + " keys can be enrolled, not " + ascending.size());
        }
        for (KeyState key : ascending) {
            KeyType type = key.key().publicKey().type();
            if (KnownVersions.firstWith(type) > version) {
                throw new IllegalArgumentException(
                        "a ledger of version " + version + " does not support " + type + " keys");
            }
            boolean doubted = key.doubt().isPresent()
                    || key.pause().filter(Pause::copiedKey).isPresent();
            if (doubted && version < KnownVersions.firstWithUnconfirmedMarks()) {
                throw new IllegalArgumentException(
                        "a ledger of version " + version + " does not support unconfirmed marks");
            }
            if (!key.guesses().isEmpty() && version < KnownVersions.firstWithGuesses()) {
                throw new IllegalArgumentException("a ledger of version " + version + " does not support guesses");
            }
            if (key.awaitsConfirmation().orElse(0L) != 0 && version < KnownVersions.firstWithConfirmations()) {
                throw new IllegalArgumentException(
                        "a ledger of version " + version + " does not support confirmations");
            }
        }
        for (int i = 1; i < ascending.size(); i++) {
            if (ascending.get(i - 1).key().compareTo(ascending.get(i).key()) >= 0) {
                throw new IllegalArgumentException("keys must be unique and in ascending order");
            }
        }
        return new LedgerState(version, List.copyOf(ascending), Collections.emptySortedMap());
    }

    /** The version of new entries: the newest one that all members know, as confirmed by an operator. */
    public int version() {
        return version;
    }

    /** The state of a key, if it is enrolled. */
    public Optional<KeyState> key(KeyId key) {
        int place = place(key);
        return place < 0 ? Optional.empty() : Optional.of(ascending.get(place));
    }

    /** Whether a key is sealed, and this other key is enrolled on its chain, as after a {@link Command.Rotate}. */
    public boolean hasRotated(KeyId key, ConsensusPublicKey successor) {
        return key(key).filter(KeyState::sealed).isPresent()
                && key(new KeyId(key.chainId(), successor)).isPresent();
    }

    /** All enrolled keys, ascending by chain id, then key. */
    public List<KeyState> keys() {
        return ascending;
    }

    /** The definitions of chains and relays, by name. The same object is returned until one of them changes. */
    public SortedMap<String, Definition> definitions() {
        return definitions;
    }

    /**
     * Applies a committed entry to this state. Only this and loading a snapshot lead to a new state.
     *
     * @param index the entry's index in the log, from 1
     */
    public Transition apply(Entry entry, long index) {
        return LedgerApply.apply(this, entry, index);
    }

    /**
     * Answers a request from applied state, without a log entry, where that is possible: the same bytes were already
     * reserved, the request conflicts with reserved bytes, or its bytes are malformed. Returns empty if the request
     * needs a log entry: if it would be reserved, or if it would be refused for a reason that an entry not yet applied
     * here may have removed. A regression is such a reason, because after a lowering the same request is reserved. Uses
     * the rule version of new entries, not the newest version that this program knows: until an upgrade is finalized,
     * members that still run the previous release must give the same answers.
     *
     * <p>An entry that is not yet applied can remove a conflict too, if it is a lowering that forgets reservations.
     * Conflicts are nevertheless answered here: they show that two nodes use one key, even while nothing can be
     * committed.
     */
    public Optional<Decision> preview(KeyId key, Reservation request) {
        Decision decision = DoubleSignRule.decide(version, key(key), request);
        if (decision instanceof Decision.Reuse) {
            return Optional.of(decision);
        }
        if (decision instanceof Decision.Refuse refuse) {
            return switch (refuse.reason()) {
                case CONFLICT, MALFORMED -> Optional.of(decision);
                case NOT_ENROLLED,
                        SEALED,
                        PAUSED,
                        HEIGHT_REGRESSION,
                        ROUND_REGRESSION,
                        STEP_REGRESSION,
                        BEYOND_JUMP_LIMIT,
                        UNCONFIRMED,
                        GUESSED -> Optional.empty();
            };
        }
        return Optional.empty();
    }

    /** SHA-256 over the state's encoding, 32 bytes: equal on all members that applied the same entries. */
    public byte[] hash() {
        return Sha256.of(StateCodec.encode(this));
    }

    /**
     * The canonical encoding of this state, over which {@link #hash} is calculated. Equal states have equal encodings.
     */
    public byte[] encoded() {
        return StateCodec.encode(this);
    }

    /**
     * Decodes the bytes that {@link #encoded} returned.
     *
     * @throws IllegalArgumentException if the bytes are not such an encoding
     */
    public static LedgerState decode(byte[] encoded) {
        return StateCodec.decode(encoded);
    }

    /** Whether this ledger has confirm commands and jumps. */
    public boolean hasConfirmations() {
        return version >= KnownVersions.firstWithConfirmations();
    }

    /** What an unconfirmed mark records of the entry at this index: see {@link Doubt#since}. */
    long since(long index) {
        return hasConfirmations() ? index : 0;
    }

    /** This state with another version for new entries. */
    LedgerState withVersion(int next) {
        return of(next, ascending).withDefinitions(definitions.values());
    }

    /** This state with one key's state added or replaced. */
    LedgerState with(KeyState changed) {
        int place = place(changed.key());
        List<KeyState> next = new ArrayList<>(ascending);
        if (place >= 0) {
            next.set(place, changed);
        } else {
            next.add(-place - 1, changed);
        }
        return new LedgerState(version, List.copyOf(next), definitions);
    }

    /**
     * This state with definitions added or replaced.
     *
     * @throws IllegalArgumentException if its version has none, or there are too many
     */
    LedgerState withDefinitions(Collection<Definition> changed) {
        if (changed.isEmpty()) {
            return this;
        }
        SortedMap<String, Definition> next = new TreeMap<>(definitions);
        changed.forEach(one -> next.put(one.name(), one));
        if (version < KnownVersions.firstWithDefinitions() || next.size() > Definition.MAX_COUNT) {
            throw new IllegalArgumentException(
                    "a ledger of version " + version + " cannot hold " + next.size() + " definitions");
        }
        return new LedgerState(version, ascending, Collections.unmodifiableSortedMap(next));
    }

    private int place(KeyId key) {
        int low = 0;
        int high = ascending.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = ascending.get(middle).key().compareTo(key);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LedgerState state
                && version == state.version
                && ascending.equals(state.ascending)
                && definitions.equals(state.definitions);
    }

    @Override
    public int hashCode() {
        return Objects.hash(version, ascending, definitions);
    }

    @Override
    public String toString() {
        return "ledger of " + ascending.size() + " keys";
    }
}
