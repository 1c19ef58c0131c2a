package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries that an earlier run applied, according to this member's own files. The entries applied now must
 * belong to the same log: the same index has the same term, and terms never decrease from one entry to the next.
 */
public final class KnownLog {
    /** The text for operators when a majority of the members lost entries that this member still knows. */
    public static final String OTHERS_RESTORED =
            "The other members have an older log than this member, which means that they were restored from a "
                    + "copy. Never restore a member. Stop all members and find out which of them were restored. This "
                    + "member has the newest state.";

    private final TreeMap<Long, Long> terms = new TreeMap<>();

    KnownLog(Collection<LogPosition> applied) {
        applied.forEach(position -> terms.put(position.index(), position.term()));
    }

    /** The highest index that an earlier run applied; -1 if there is none. */
    public long lastIndex() {
        return terms.isEmpty() ? -1 : terms.lastKey();
    }

    /**
     * Checks that an entry, or a snapshot that ends at that entry, is consistent with the log that this member applied
     * earlier.
     *
     * @throws MemberFaultException {@link MessageCode#WATERMARK_REGRESSION}
     */
    public void require(LogPosition entry) throws MemberFaultException {
        Map.Entry<Long, Long> before = terms.floorEntry(entry.index());
        Map.Entry<Long, Long> after = terms.ceilingEntry(entry.index());
        if (before != null && entry.term() < before.getValue()) {
            throw otherLog(entry, before);
        }
        if (after != null && entry.term() > after.getValue()) {
            throw otherLog(entry, after);
        }
    }

    private static MemberFaultException otherLog(LogPosition entry, Map.Entry<Long, Long> known) {
        return new MemberFaultException(
                MessageCode.WATERMARK_REGRESSION,
                "The cluster's log contains entry " + entry + ", but this member has already applied entry "
                        + new LogPosition(known.getValue(), known.getKey()) + ": the two logs differ. "
                        + OTHERS_RESTORED);
    }
}
