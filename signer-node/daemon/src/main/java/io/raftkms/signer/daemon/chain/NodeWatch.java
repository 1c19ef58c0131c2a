package io.raftkms.signer.daemon.chain;

import io.raftkms.signer.marks.rpc.NodeStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Follows the validator's own nodes while nothing is signed: are they catching up, or stuck? Not thread-safe. */
@NullMarked
final class NodeWatch {
    private static final long LOOK_NANOS = Duration.ofSeconds(4).toNanos();

    /** Several looks must agree, because an answer is as old as the last look. */
    private static final long STUCK_NANOS = 3 * LOOK_NANOS;

    private final LongSupplier nanoTime;
    private Optional<NodeStatus> best = Optional.empty();
    private long signedHeight;
    private long lookedNanos;
    private long movedNanos;
    private long chainWhenMoved;
    private boolean stuck;
    private boolean hasAnswered;

    NodeWatch(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lookedNanos = nanoTime.getAsLong();
    }

    /** True every few seconds while the signed height stays the same. A node that signs needs no look. */
    boolean isDue(long nowSigned) {
        long now = nanoTime.getAsLong();
        boolean signs = nowSigned != signedHeight;
        boolean due = !signs && now - lookedNanos >= LOOK_NANOS;
        signedHeight = nowSigned;
        lookedNanos = signs || due ? now : lookedNanos;
        movedNanos = signs ? now : movedNanos;
        chainWhenMoved = signs ? nowSigned : chainWhenMoved;
        return due;
    }

    /** @param own the last answers of the validator's nodes */
    void saw(Stream<NodeStatus> own, long chainHeight) {
        Optional<Long> before = best.map(NodeStatus::height);
        best = own.min(NodeStatus.NEWEST_FIRST);
        hasAnswered |= best.isPresent();
        if (!best.map(NodeStatus::height).equals(before)) {
            movedNanos = nanoTime.getAsLong();
            chainWhenMoved = chainHeight;
        }
        stuck = nanoTime.getAsLong() - movedNanos >= STUCK_NANOS
                && best.filter(node -> chainHeight - Math.max(node.height(), chainWhenMoved) > Attendance.IN_A_ROW)
                        .isPresent();
    }

    boolean answers() {
        return best.isPresent();
    }

    boolean hasAnswered() {
        return hasAnswered;
    }

    Optional<Long> syncingAt() {
        return best.filter(NodeStatus::catchingUp).map(NodeStatus::height);
    }

    Optional<Long> stuckAt() {
        return best.filter(node -> stuck && !node.catchingUp()).map(NodeStatus::height);
    }
}
