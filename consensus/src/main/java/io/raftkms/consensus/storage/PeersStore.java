package io.raftkms.consensus.storage;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * A running member's peer records: the current version in memory, and the durable version in {@code peers.json}. The
 * monitor is held while the file is written, so {@link #current} and {@link #update} do not take the monitor: a hung
 * disk must not block their callers. A change function may be called more than once and must have no side effects.
 */
public final class PeersStore implements AutoCloseable {
    private final DataDirectory directory;
    private final FailStop failStop;
    private final AtomicReference<PeersFile> now;
    private PeersFile written;
    private boolean closed;

    private PeersStore(DataDirectory directory, PeersFile read, FailStop failStop) {
        this.directory = directory;
        this.now = new AtomicReference<>(read);
        this.written = read;
        this.failStop = failStop;
    }

    /**
     * @param run the record of this start
     * @param failStop terminates the process after later failures
     * @throws MemberFaultException see {@link PeersFile#open}
     */
    public static PeersStore open(DataDirectory directory, RunRecord run, FailStop failStop)
            throws MemberFaultException {
        return new PeersStore(directory, PeersFile.open(directory, run), failStop);
    }

    public PeersFile current() {
        return now.get();
    }

    /** Applies a change in memory. A crash within the next second may lose it. */
    public void update(UnaryOperator<PeersFile> change) {
        now.updateAndGet(change);
    }

    /**
     * Applies a change that must not be lost. It is durable before {@link #current} shows it; otherwise the process
     * exits.
     */
    public synchronized void updateDurably(UnaryOperator<PeersFile> change) {
        write(change.apply(current()));
        update(change);
    }

    /** Makes all changes durable. Must be called every second. Terminates the process if it fails. */
    public synchronized void force() {
        write(current());
    }

    private void write(PeersFile next) {
        if (closed || next.equals(written)) {
            return;
        }
        try {
            next.write(directory);
            written = next;
        } catch (IOException | RuntimeException e) {
            throw DiskFault.halt(failStop, directory.peers(), e);
        }
    }

    /** Makes all changes durable and ignores later ones, because the directory is about to be released. */
    @Override
    public synchronized void close() {
        force();
        closed = true;
    }
}
