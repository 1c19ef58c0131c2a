package io.raftkms.consensus.storage;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One member's record of another member. Its values never decrease, because data that was durable on a disk must still
 * be there later.
 *
 * @param firstStartId the id of the first start ever on the other member's data directory; a different id means a
 *     different disk
 * @param startNumber the number of the newest start that this member accepted
 * @param startId the id of that start
 * @param formed whether it reported that it is formed
 * @param listed whether a committed membership ever contained it, as voter or listener; if the current one does not, it
 *     was removed
 * @param voteTerm the highest term that it reported as durable in its Raft vote file
 * @param forced the last entry (ordered by term, then index) that it acknowledged or reported as durable; empty if
 *     there is none
 */
public record PeerRecord(
        String firstStartId,
        long startNumber,
        String startId,
        boolean formed,
        boolean listed,
        long voteTerm,
        Optional<LogPosition> forced) {
    private static final Pattern START_ID = Pattern.compile("[0-9a-f]{32}");

    public PeerRecord {
        if (startNumber < 1 || voteTerm < 0 || !isStartId(startId) || !isStartId(firstStartId)) {
            throw new IllegalArgumentException(
                    "the start number must be at least 1, the Raft vote term must not be negative, and start "
                            + "ids must be 32 hex digits");
        }
    }

    /** True if the text is 32 lowercase hex digits. */
    public static boolean isStartId(String text) {
        return START_ID.matcher(text).matches();
    }

    /** The same record, raised to this term and position if they are later. */
    public PeerRecord with(long term, Optional<LogPosition> position) {
        return new PeerRecord(
                firstStartId, startNumber, startId, formed, listed, Math.max(voteTerm, term), later(forced, position));
    }

    /** The later of two log ends: the one with the higher term, or with the higher index in the same term. */
    private static Optional<LogPosition> later(Optional<LogPosition> one, Optional<LogPosition> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.or(() -> other);
        }
        return one.get().compareTo(other.get()) >= 0 ? one : other;
    }
}
