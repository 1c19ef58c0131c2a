package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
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
import java.util.function.Predicate;

/**
 * All enrolled keys with their marks, and the definitions of chains and relays. Immutable, so any thread may read a
 * state while entries are applied. Two states are equal if and only if their hashes are.
 */
public final class LedgerState {
    /** Nothing is enrolled. */
    public static final LedgerState EMPTY = new LedgerState(1, List.of(), Collections.emptySortedMap());

    /** The maximum number of keys that a ledger can hold; this limits the size of snapshots. */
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
     * @param version the version of new entries
     * @param ascending one state per key, sorted by key
     * @throws IllegalArgumentException if the states are not in ascending order, if there are more than
     *     {@link #MAX_KEYS}, if the version is unknown, or if a key uses a feature that this version does not support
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
            if (key.pause().filter(Pause::recovery).isPresent() && version < KnownVersions.firstWithRecoveryPauses()) {
                throw new IllegalArgumentException(
                        "a ledger of version " + version + " does not support the pause of a recovery");
            }
            if (key.doubt()
                            .filter(doubt -> doubt.trust() == MarkTrust.NEXT_VOTE)
                            .isPresent()
                    && version < KnownVersions.firstWithLaggingNodes()) {
                throw new IllegalArgumentException(
                        "a ledger of version " + version + " does not support the trust level for a lagging node");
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

    /** The version of new entries: the newest version that all members support, as confirmed by an operator. */
    public int version() {
        return version;
    }

    /** The state of a key, if it is enrolled. */
    public Optional<KeyState> key(KeyId key) {
        int place = place(key);
        return place < 0 ? Optional.empty() : Optional.of(ascending.get(place));
    }

    /**
     * Whether the key is sealed and the successor is enrolled on the same chain, as is the case after a
     * {@link Command.Rotate}.
     */
    public boolean hasRotated(KeyId key, ConsensusPublicKey successor) {
        return key(key).filter(KeyState::sealed).isPresent()
                && key(new KeyId(key.chainId(), successor)).isPresent();
    }

    /** All enrolled keys, sorted by chain id and then by key. */
    public List<KeyState> keys() {
        return ascending;
    }

    /** The enrolled keys of one chain, sorted by key. */
    public List<KeyState> keysOf(String chainId) {
        int first = firstWhere(key -> key.chainId().compareTo(chainId) >= 0);
        return List.copyOf(
                ascending.subList(first, firstWhere(key -> key.chainId().compareTo(chainId) > 0)));
    }

    /** The definitions of chains and relays, by name. The same object is returned until one of them changes. */
    public SortedMap<String, Definition> definitions() {
        return definitions;
    }

    /**
     * Applies a committed entry to this state. The only other way to obtain a new state is to load a snapshot.
     *
     * @param index the entry's index in the log, starting at 1
     */
    public Transition apply(Entry entry, long index) {
        return LedgerApply.apply(this, entry, index);
    }

    /**
     * Tries to answer a request from the applied state, without a log entry. This is possible if the request can reuse
     * reserved bytes, conflicts with reserved bytes, or is malformed.
     *
     * <p>Returns empty if the request needs a log entry. That is the case if the request would be reserved, or if its
     * refusal could be overturned by an entry that this member has not applied yet. For example, a request that is a
     * regression now would be reserved after a lowering.
     *
     * <p>Uses the rule version of new entries, not the newest version that this program supports. Until an upgrade is
     * finalized, members that still run the previous release must give the same answers.
     *
     * <p>An unapplied entry can also remove a conflict, if it is a lowering that forgets reservations. Conflicts are
     * answered here anyway, so that two nodes using the same key are detected even while nothing can be committed.
     */
    public Optional<Decision> preview(KeyId key, Reservation request) {
        Decision decision = DoubleSignRule.decide(version, key(key), request);
        return switch (decision) {
            case Decision.Reserve _ -> Optional.empty();
            case Decision.Reuse _ -> Optional.of(decision);
            case Decision.Refuse refuse ->
                switch (refuse.reason()) {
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
        };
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

    /** Whether this ledger's version supports confirm commands and jumps. */
    public boolean hasConfirmations() {
        return version >= KnownVersions.firstWithConfirmations();
    }

    /** The value of {@link Doubt#since} for a mark that becomes unconfirmed at the given log index. */
    long since(long index) {
        return hasConfirmations() ? index : 0;
    }

    /** This state with a different version for new entries. */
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
     * @throws IllegalArgumentException if the ledger's version does not support definitions, or there are too many
     *     definitions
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

    /** The key's index, or -1 minus the index at which it belongs. */
    private int place(KeyId key) {
        int at = firstWhere(other -> other.compareTo(key) >= 0);
        return at < ascending.size() && ascending.get(at).key().compareTo(key) == 0 ? at : -at - 1;
    }

    /** A binary search, for a condition that also holds for all later keys. Returns the number of keys if it never holds. */
    private int firstWhere(Predicate<KeyId> reached) {
        int low = 0;
        int high = ascending.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (reached.test(ascending.get(middle).key())) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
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
