package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.RecentReservations;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records, for each key, the highest position that this member's ledger has ever reached and the hashes of its latest
 * reservations. The record is stored in {@code data/given-shares/}. It only advances, unless the operator accepts a
 * lowering.
 *
 * <p>Raft trusts its leader. A compromised leader could send a forged snapshot or lower a mark, and then request
 * different bytes at an old position. This record ensures that the member still refuses them. It is written before a
 * signature share is computed, so it survives a process crash. A second copy in the same file is fsynced every few
 * seconds, and is used if a power failure has corrupted the first copy. If neither copy is intact, the record is
 * rebuilt from the ledger.
 */
final class GivenShares implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GivenShares.class);

    /**
     * Larger than the ledger's capacity, so that a member can sign every reservation that the ledger allows to be
     * reused.
     */
    static final int CAPACITY = 2 * RecentReservations.CAPACITY;

    private static final int POSITION_BYTES = Long.BYTES + Integer.BYTES + 1;
    /** A checksum, the accepted lowering, the floor, a count, and the positions with their hashes. */
    private static final int COPY_BYTES =
            2 * Long.BYTES + POSITION_BYTES + 1 + CAPACITY * (POSITION_BYTES + Sha256.BYTES);

    /** The offset of the second copy, which is in a separate page. */
    static final int SECOND_COPY = 4096;

    /** The placeholder hash for a position at which two members have recorded different bytes. */
    private static final ByteString NO_BYTES = ByteString.copyFrom(new byte[Sha256.BYTES]);

    private final Path directory;
    private final Map<KeyId, OfKey> keys = new HashMap<>();
    private boolean closed;

    /** Held during {@link #force}, so that no caller returns while another one is still writing its changes. */
    private final Object forcing = new Object();

    private static final class OfKey {
        final RandomAccessFile file;
        final NavigableMap<HeightRoundStep, ByteString> hashes = new TreeMap<>();
        /** At or below this position, only reservations whose hashes are recorded may be signed. */
        HeightRoundStep floor = HeightRoundStep.ZERO;
        /** The highest position at which a signature share was provided without being recorded. Kept only in memory. */
        HeightRoundStep unrecorded = HeightRoundStep.ZERO;
        /** The log index of the last lowering that the operator has accepted here. */
        long acceptedLowering;

        boolean written = true;
        boolean forced = true;
        /** Whether this process has fsynced the name of the file. Guarded by {@link #forcing}. */
        boolean named;

        OfKey(RandomAccessFile file) {
            this.file = file;
        }
    }

    GivenShares(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns whether a signature share may be provided for the reservation with this hash, which must be in the state.
     * If so, the reservation has been recorded.
     */
    synchronized boolean allows(KeyState state, HeightRoundStep at, ByteString sha256) throws IOException {
        return sha256.equals(follow(state).hashes.get(at));
    }

    /**
     * Returns whether a signature share may be provided for an entry that can still change, because it is not applied
     * yet or is a guess.
     *
     * @param state the applied state
     * @param binding whether to record the hash, which permanently rules out different bytes at this position. Only for
     *     a committed guess that will never be returned
     */
    synchronized boolean allowsEarly(KeyState state, HeightRoundStep at, ByteString sha256, boolean binding)
            throws IOException {
        OfKey given = follow(state);
        if (given.hashes.containsKey(at) || at.compareTo(given.floor) <= 0) {
            return sha256.equals(given.hashes.get(at));
        }
        if (binding) {
            given.hashes.put(at, sha256);
            given.written = false;
            raised(given, given.floor);
        } else {
            given.unrecorded = Collections.max(List.of(given.unrecorded, at));
        }
        return true;
    }

    /** Returns whether the record covers every signature share that this process provided at this position. */
    synchronized boolean isCompleteAt(KeyId key, HeightRoundStep at) {
        return !keys.containsKey(key) || at.compareTo(keys.get(key).unrecorded) > 0;
    }

    /**
     * Records new reservations from the ledger, even if other members signed them. The leader chooses its partners, so
     * it could otherwise keep a member's record empty.
     *
     * @return the highest position that this member knows of
     */
    synchronized HeightRoundStep keepUp(KeyState state) throws IOException {
        return follow(state).floor;
    }

    /**
     * Returns whether this member has neither a share of the key nor a record. Its record must stay empty until it has
     * copied those of the holders, because the log that it replays can contain marks that have been lowered since.
     */
    synchronized boolean awaitsFirstShare(KeyId key, VerifiedKey own) throws IOException {
        return own.share().filter(file -> file.shares().isEmpty()).isPresent()
                && of(key).floor.equals(HeightRoundStep.ZERO);
    }

    private OfKey follow(KeyState state) throws IOException {
        OfKey given = of(state.key());
        for (Reservation one : state.recent().ascending()) {
            if (one.at().compareTo(given.floor) > 0
                    && state.guessAt(one.at()).isEmpty()
                    && !given.hashes.containsKey(one.at())) {
                given.hashes.put(one.at(), sha256(one.signBytes()));
                given.written = false;
            }
        }
        return raised(given, state.mark());
    }

    /**
     * The record of one key. At or below the floor, and at any position with a recorded hash, bytes are signed only if
     * they match the recorded hash.
     */
    record Positions(HeightRoundStep floor, Map<HeightRoundStep, ByteString> hashes) {}

    synchronized Positions positions(KeyId key) throws IOException {
        OfKey given = of(key);
        return new Positions(given.floor, Map.copyOf(given.hashes));
    }

    /** Merges another member's record, so that this member also refuses everything that the other record refuses. */
    synchronized void takeOver(KeyId key, Positions other) throws IOException {
        OfKey given = of(key);
        given.hashes.headMap(other.floor, true).keySet().retainAll(other.hashes.keySet());
        other.hashes.forEach((at, hash) -> {
            if (at.compareTo(given.floor) > 0 || given.hashes.containsKey(at)) {
                given.hashes.merge(at, hash, (own, theirs) -> own.equals(theirs) ? own : NO_BYTES);
            }
        });
        given.written = false;
        raised(given, other.floor);
    }

    private static OfKey raised(OfKey given, HeightRoundStep to) throws IOException {
        HeightRoundStep floor = Collections.max(List.of(given.floor, to));
        while (given.hashes.size() > CAPACITY) {
            floor = Collections.max(List.of(floor, given.hashes.pollFirstEntry().getKey()));
        }
        if (!given.written || !floor.equals(given.floor)) {
            given.floor = floor;
            given.written = false;
            write(given, 0);
            given.written = true;
            given.forced = false;
        }
        return given;
    }

    /** Writes the second copy of every record that has changed, and fsyncs it. Signing does not wait for the fsync. */
    void force() throws IOException {
        synchronized (forcing) {
            List<OfKey> changed = new ArrayList<>();
            try {
                writeSecondCopies(changed);
                for (OfKey given : changed) {
                    given.file.getFD().sync();
                }
                if (changed.stream().anyMatch(given -> !given.named)) {
                    DurableFiles.forceDirectory(directory);
                    changed.forEach(given -> given.named = true);
                }
            } catch (IOException e) {
                // The next call writes them again, because a failed fsync can leave clean pages that the disk lacks.
                synchronized (this) {
                    changed.forEach(given -> given.forced = false);
                }
                throw e;
            }
        }
    }

    private synchronized void writeSecondCopies(List<OfKey> written) throws IOException {
        for (OfKey given : keys.values()) {
            if (!given.forced) {
                write(given, SECOND_COPY);
                given.forced = true;
                written.add(given);
            }
        }
    }

    /**
     * Returns whether this record refuses positions that the ledger allows, because the mark was lowered below the
     * record.
     */
    synchronized boolean standsAgainstLowering(KeyState state) throws IOException {
        OfKey given = follow(state);
        return state.lowering()
                        .filter(lowering -> lowering.index() > given.acceptedLowering)
                        .isPresent()
                && (given.floor.compareTo(state.mark()) > 0
                        || !hashAt(state, state.mark()).equals(Optional.ofNullable(given.hashes.get(state.mark()))));
    }

    private static Optional<ByteString> hashAt(KeyState state, HeightRoundStep at) {
        return state.recent().at(at).map(reserved -> sha256(reserved.signBytes()));
    }

    static ByteString sha256(ByteString bytes) {
        return ByteString.copyFrom(Sha256.of(bytes.toByteArray()));
    }

    /**
     * Resets the record to the lowered mark at the request of this member's operator. Does nothing if no reset is
     * needed.
     */
    synchronized void acceptLowering(KeyState state) throws IOException {
        if (standsAgainstLowering(state)) {
            Lowering lowering = state.lowering().orElseThrow();
            OfKey given = of(state.key());
            given.hashes.tailMap(lowering.to(), false).clear();
            given.floor = Collections.min(List.of(given.floor, lowering.to()));
            given.acceptedLowering = lowering.index();
            given.written = false;
            follow(state);
        }
    }

    private OfKey of(KeyId key) throws IOException {
        OfKey given = keys.get(key);
        if (given == null) {
            // A request that is under way at shutdown must not create a file after the data directory is released.
            if (closed) {
                throw new ClosedChannelException();
            }
            if (!Files.isDirectory(directory)) {
                DurableFiles.createDirectory(directory);
            }
            Path path = directory.resolve(
                    Sha256.hex((key.publicKey().hex() + key.chainId()).getBytes(StandardCharsets.UTF_8)));
            if (Files.notExists(path)) {
                // An fsync here would delay the votes of all chains.
                DurableFiles.createPrivate(path);
            }
            byte[] content = Files.readAllBytes(path);
            given = new OfKey(new RandomAccessFile(path.toFile(), "rw"));
            if (content.length > 0 && !read(content, 0, given) && !read(content, SECOND_COPY, given)) {
                LOG.warn("{} is damaged and will be rebuilt from the ledger", path);
            }
            keys.put(key, given);
        }
        return given;
    }

    /** Loads one copy of a record. Returns false, and changes nothing, if that copy is damaged. */
    private static boolean read(byte[] file, int offset, OfKey given) {
        byte[] content = Arrays.copyOfRange(Arrays.copyOf(file, SECOND_COPY + COPY_BYTES), offset, offset + COPY_BYTES);
        ByteBuffer bytes = ByteBuffer.wrap(content);
        if (bytes.getLong() != checksum(content)) {
            return false;
        }
        long acceptedLowering = bytes.getLong();
        HeightRoundStep floor;
        Map<HeightRoundStep, ByteString> hashes = new HashMap<>();
        try {
            floor = position(bytes);
            int count = Byte.toUnsignedInt(bytes.get());
            if (count > CAPACITY) {
                return false;
            }
            for (int read = 0; read < count; read++) {
                hashes.put(position(bytes), ByteString.copyFrom(bytes, Sha256.BYTES));
            }
        } catch (IllegalArgumentException _) {
            return false;
        }
        given.acceptedLowering = acceptedLowering;
        given.floor = floor;
        given.hashes.putAll(hashes);
        return true;
    }

    private static void write(OfKey given, int offset) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(COPY_BYTES).putLong(0).putLong(given.acceptedLowering);
        put(bytes, given.floor).put((byte) given.hashes.size());
        given.hashes.forEach((at, hash) -> hash.copyTo(put(bytes, at)));
        bytes.putLong(0, checksum(bytes.array()));
        given.file.seek(offset);
        given.file.write(bytes.array());
    }

    private static HeightRoundStep position(ByteBuffer bytes) {
        return new HeightRoundStep(bytes.getLong(), bytes.getInt(), Step.ofNumber(bytes.get()));
    }

    private static ByteBuffer put(ByteBuffer bytes, HeightRoundStep at) {
        return bytes.putLong(at.height()).putInt(at.round()).put((byte)
                at.step().number());
    }

    private static long checksum(byte[] content) {
        CRC32 crc = new CRC32();
        crc.update(content, Long.BYTES, content.length - Long.BYTES);
        return crc.getValue();
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        for (OfKey given : keys.values()) {
            given.file.close();
        }
    }
}
