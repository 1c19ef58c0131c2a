package io.raftkms.signer.daemon.member;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the garbage collections of the serial collector into the pauses between requests. A collection stops all threads for
 * some milliseconds. It begins when eden, the space for new objects, is full, and mostly a request fills it. So when a pause
 * begins and eden is two thirds full, this class fills the rest. {@code System.gc()} would collect the whole heap, which takes
 * eight times as long.
 *
 * <p>A pause begins for the leader when it has answered a precommit, and for a follower when it has forced an entry to disk.
 */
final class QuietCollections {
    private static final Logger LOG = LoggerFactory.getLogger(QuietCollections.class);

    /** By then the answer has reached the node, and the next request has come if the node asks back to back. */
    private static final long QUIET_MILLIS = 8;

    private final Eden eden;
    private final BooleanSupplier idle;
    private final ScheduledExecutorService scheduler;
    private final AtomicLong pauses = new AtomicLong();

    /** The space for new objects. */
    interface Eden {
        /** Bytes; too few until the first collection. */
        long size();

        /** Bytes; fewer after a collection. */
        long used();

        /** Allocates garbage of this size. */
        void fill(int bytes);

        /** Empty with other collectors, which give their spaces other names. */
        static Optional<Eden> ofThisProcess() {
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equalsIgnoreCase("eden space"))
                    .findFirst()
                    .map(SerialEden::new);
        }
    }

    /** @param idle whether no link of this member waits for a signature */
    QuietCollections(Eden eden, BooleanSupplier idle, ScheduledExecutorService scheduler) {
        this.eden = eden;
        this.idle = idle;
        this.scheduler = scheduler;
    }

    /** Probably no request comes for a while. Returns at once. */
    void pauseBegins() {
        long pause = pauses.incrementAndGet();
        if (!isFillingUp()) {
            return;
        }
        try {
            Future<?> unused = scheduler.schedule(() -> collectIn(pause), QUIET_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.debug("an idle period began while the member was stopping");
        }
    }

    private void collectIn(long pause) {
        if (pauses.get() == pause && idle.getAsBoolean() && isFillingUp()) {
            fillUntilCollected();
        }
    }

    private boolean isFillingUp() {
        return 3 * eden.used() >= 2 * eden.size();
    }

    /** In small pieces: the collector keeps large arrays apart, and asks the system for new memory for each. */
    private void fillUntilCollected() {
        int piece = 32 * 1024;
        long before = eden.used();
        long most = eden.size();
        for (long filled = 0; eden.used() >= before && filled < most; filled += piece) {
            eden.fill(piece);
        }
    }

    private static final class SerialEden implements Eden {
        private final MemoryPoolMXBean pool;

        /** Keeps the compiler from leaving the allocation out. */
        @SuppressWarnings("unused")
        private volatile byte[] garbage;

        SerialEden(MemoryPoolMXBean pool) {
            this.pool = pool;
        }

        /** The pool does not tell its size. But it is fixed, and was reached before every collection. */
        @Override
        public long size() {
            return pool.getPeakUsage().getUsed();
        }

        @Override
        public long used() {
            return pool.getUsage().getUsed();
        }

        @Override
        public void fill(int bytes) {
            garbage = new byte[bytes];
        }
    }
}
