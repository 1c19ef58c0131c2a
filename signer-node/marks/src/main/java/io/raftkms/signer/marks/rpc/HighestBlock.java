package io.raftkms.signer.marks.rpc;

import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/// The highest block that one address has shown, and how many answers to `/status` it takes to believe the address.
/// Thread-safe.
///
/// The first row that applies decides:
///
/// | # | condition                      | answers                                                                 |
/// |---|--------------------------------|-------------------------------------------------------------------------|
/// | 1 | the address has never answered | three, since nothing else would reveal a stuck node or a cache          |
/// | 2 | all answers are below the      | as many as possible; after three such reads in a row the lower block is |
/// |   | highest block, or catching up  | believed, since a chain can be restarted and a node can be restored     |
/// | 3 | every fourth read without a    | three, since a cache may keep the status                                |
/// |   | new block                      |                                                                         |
/// | 4 | anything else                  | one                                                                     |
final class HighestBlock {
    /** How many answers are compared if none of them can be known to be current. */
    static final int SAMPLE = 3;

    private static final int LOWER_UNTIL_BELIEVED = 3;
    private static final int SAME_UNTIL_DOUBTED = 4;
    private static final long UNKNOWN = -1;

    private long height = UNKNOWN;
    private int lowerInARow;
    private int sameInARow;

    /** Whether a node at the address has shown this block or a later one. */
    synchronized boolean has(long block) {
        return block <= height;
    }

    synchronized void note(long block) {
        height = height == UNKNOWN ? UNKNOWN : Math.max(height, block);
    }

    /** When the answers of a read that begins now are enough. */
    synchronized Predicate<List<NodeStatus>> enough() {
        long known = height;
        boolean believesLower = lowerInARow >= LOWER_UNTIL_BELIEVED;
        boolean doubtsSame = (sameInARow + 1) % SAME_UNTIL_DOUBTED == 0;
        return answers -> {
            NodeStatus best = Collections.min(answers, NodeStatus.NEWEST_FIRST);
            if (known != UNKNOWN && isBelow(best, known)) {
                return believesLower;
            }
            boolean doubted = known == UNKNOWN || (doubtsSame && best.height() == known);
            return !doubted || answers.size() >= SAMPLE;
        };
    }

    /** Takes note of the answers of one read, and returns the newest. */
    synchronized NodeStatus newestOf(List<NodeStatus> answers) {
        NodeStatus best = Collections.min(answers, NodeStatus.NEWEST_FIRST);
        sameInARow = best.height() == height ? sameInARow + 1 : 0;
        lowerInARow = isBelow(best, height) ? lowerInARow + 1 : 0;
        if (lowerInARow == 0 || lowerInARow >= LOWER_UNTIL_BELIEVED || height == UNKNOWN) {
            height = best.height();
        }
        return best;
    }

    private static boolean isBelow(NodeStatus status, long known) {
        return status.catchingUp() || status.height() < known;
    }
}
