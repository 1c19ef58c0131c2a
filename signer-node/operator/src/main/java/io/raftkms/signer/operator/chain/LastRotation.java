package io.raftkms.signer.operator.chain;

import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.operator.text.Text;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The last change of a chain's key. The ledger has no times, but a rotation seals the old key at the mark of the switch. */
@NullMarked
record LastRotation(KeyReport old, KeyReport present) {
    /** About an hour on the fastest chains, and most of a day on a chain with 6-second blocks. */
    static final long RECENT_BLOCKS = 10_000;

    /** Empty unless the present key has followed another within {@link #RECENT_BLOCKS}. */
    static Optional<LastRotation> recent(List<KeyReport> ledger, KeyReport present) {
        return ledger.stream()
                .filter(key -> key.chainId().equals(present.chainId()) && KeyHolders.isSealed(key))
                .map(old -> new LastRotation(old, present))
                .filter(last -> last.blocksAgo() >= 0 && last.blocksAgo() <= RECENT_BLOCKS)
                .min(Comparator.comparingLong(LastRotation::blocksAgo));
    }

    long blocksAgo() {
        return present.mark().height() - old.mark().height();
    }

    String sentence() {
        return "a rotation of " + present.chainId() + " has just finished: key " + present.address() + " replaced key "
                + old.address() + " after height " + old.mark().height() + ", "
                + Text.counted((int) blocksAgo(), "block") + " ago.";
    }
}
