package io.raftkms.consensus.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Snapshot;
import io.raftkms.consensus.ledger.SnapshotCodec;
import io.raftkms.consensus.ledger.SnapshotFormatException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DiskFault;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.SnapshotInstallation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/** The snapshot directory. Old snapshots are deleted by the thread that writes new ones, not by the applying thread. */
public final class LedgerSnapshots extends SimpleStateMachineStorage {
    /**
     * The number of snapshots to keep: the newest to start from, and older ones that may be in transfer to another
     * member.
     */
    private static final int KEPT = 3;

    private volatile File discarded;

    /** Whether the directory has had no snapshot since the start. */
    private volatile boolean empty;

    @Override
    public void init(RaftStorage storage) throws IOException {
        super.init(storage);
        discarded = new File(storage.getStorageDir().getRoot(), SnapshotInstallation.DISCARDED);
        empty = getLatestSnapshot() == null;
    }

    /**
     * Skips the lookup while the directory is known to be empty. Ratis calls this twice per append, and would list the
     * directory every time until it finds a snapshot.
     */
    @Override
    public SingleFileSnapshotInfo getLatestSnapshot() {
        return empty ? null : super.getLatestSnapshot();
    }

    @Override
    public SingleFileSnapshotInfo updateLatestSnapshot(SingleFileSnapshotInfo found) {
        SingleFileSnapshotInfo latest = super.updateLatestSnapshot(found);
        if (latest != null) {
            empty = false;
        }
        return latest;
    }

    /**
     * Requires that the newest known snapshot reaches this index; -1 requires none. Ratis takes a directory that it
     * cannot read for an empty one, and the ledger would then miss the snapshot's entries.
     */
    void requireLoaded(long index) throws IOException {
        SingleFileSnapshotInfo newest = getLatestSnapshot();
        if ((newest == null ? RaftLog.INVALID_LOG_INDEX : newest.getIndex()) < index) {
            throw new IOException("cannot read the directory of the snapshot up to entry " + index);
        }
    }

    /**
     * The directory that Ratis replaces with a received one. It is not the real directory, because Ratis does so in two
     * renames without an fsync, and deletes the old directory if the first rename fails. {@link SnapshotInstallation}
     * has put the snapshot in place by then.
     */
    @Override
    public File getSnapshotDir() {
        return discarded;
    }

    /** Does nothing. While a snapshot is being written, Ratis calls this after every entry. */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}

    void removeOld() throws IOException {
        super.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
            @Override
            public int getNumSnapshotsRetained() {
                return KEPT;
            }
        });
    }

    /**
     * Reads and writes snapshot files so that they survive a power failure at any moment. Ratis requires the MD5 file
     * next to each snapshot; we rely on the checksum inside the snapshot.
     */
    public static final class SnapshotFiles {
        private SnapshotFiles() {}

        public static SingleFileSnapshotInfo write(File target, LedgerState state, TermIndex last) throws IOException {
            Path file = target.toPath();
            byte[] content = SnapshotCodec.encode(state, last.getTerm(), last.getIndex());
            MD5Hash md5 = MD5Hash.newInstance(MD5FileUtil.newMD5().digest(content));
            DurableFiles.replace(file, content);
            // Ratis's own writer would put an empty file in place after a failed write.
            DurableFiles.replace(
                    MD5FileUtil.getDigestFileForFile(target).toPath(),
                    (md5 + " *" + target.getName() + "\n").getBytes(UTF_8));
            return new SingleFileSnapshotInfo(new FileInfo(file, md5), last.getTerm(), last.getIndex());
        }

        public static Snapshot read(SingleFileSnapshotInfo info) throws MemberFaultException {
            Path file = info.getFile().getPath();
            try {
                if (Files.size(file) > SnapshotCodec.MAX_SNAPSHOT_BYTES) {
                    throw damaged(file, "is too large", null);
                }
                Snapshot snapshot = SnapshotCodec.decode(Files.readAllBytes(file));
                if (snapshot.term() != info.getTerm() || snapshot.index() != info.getIndex()) {
                    throw damaged(file, "ends at a different log entry than its file name says", null);
                }
                return snapshot;
            } catch (SnapshotFormatException | IOException e) {
                throw damaged(file, "cannot be read: " + e.getMessage(), e);
            }
        }

        private static MemberFaultException damaged(Path file, String what, Exception cause) {
            return new MemberFaultException(
                    MessageCode.SNAPSHOT_DAMAGED,
                    "The snapshot " + file + " " + what + ". Replace this member.",
                    cause);
        }
    }

    /**
     * Writes snapshots in the background while further entries are applied. It uses the immutable state after one
     * entry, so no signature waits for the encoding and fsync of all keys. Writes one snapshot at a time. Ratis purges
     * the log only up to the index that {@link #take} returns, and every snapshot up to that index is durable.
     */
    static final class SnapshotWriter {
        private final LedgerSnapshots snapshots;
        private final Executor executor;
        private final FailStop failStop;
        private CompletableFuture<Void> underWay = CompletableFuture.completedFuture(null);
        private boolean paused;
        private volatile long written = RaftLog.INVALID_LOG_INDEX;

        /** @param executor writes the snapshots; must not be an executor that applies entries or answers calls */
        SnapshotWriter(LedgerSnapshots snapshots, Executor executor, FailStop failStop) {
            this.snapshots = snapshots;
            this.executor = executor;
            this.failStop = failStop;
        }

        /**
         * Called by Ratis whenever a snapshot is due. Begins a snapshot, or reports that the previous one is complete.
         *
         * @param last the last entry applied to this state
         * @return the index of the last entry in a snapshot that was completed since the last call or that already
         *     contains this state; {@link RaftLog#INVALID_LOG_INDEX} if there is none yet, in which case Ratis calls
         *     again
         */
        synchronized long take(LedgerState state, TermIndex last) {
            if (paused || last.getIndex() < 0 || !underWay.isDone()) {
                return RaftLog.INVALID_LOG_INDEX;
            }
            if (written != RaftLog.INVALID_LOG_INDEX) {
                long complete = written;
                written = RaftLog.INVALID_LOG_INDEX;
                return complete;
            }
            SingleFileSnapshotInfo newest = snapshots.getLatestSnapshot();
            if (newest != null && newest.getIndex() >= last.getIndex()) {
                return newest.getIndex();
            }
            underWay = CompletableFuture.runAsync(() -> write(state, last), executor);
            return RaftLog.INVALID_LOG_INDEX;
        }

        private void write(LedgerState state, TermIndex last) {
            try {
                snapshots.updateLatestSnapshot(
                        SnapshotFiles.write(snapshots.getSnapshotFile(last.getTerm(), last.getIndex()), state, last));
                snapshots.removeOld();
                written = last.getIndex();
            } catch (IOException | RuntimeException | Error e) {
                failStop.halt(
                        DiskFault.kind(e),
                        "The snapshot at " + last + " could not be written: " + DiskFault.rootReason(e),
                        e);
            }
        }

        /**
         * Waits until no snapshot is being written, and prevents new ones until {@link #resume}, so that a received
         * snapshot can be added.
         */
        void pause() {
            CompletableFuture<Void> last;
            synchronized (this) {
                paused = true;
                last = underWay;
            }
            last.join();
        }

        /** Allows new snapshots again. Forgets the one written before the pause, because a newer one was installed. */
        synchronized void resume() {
            written = RaftLog.INVALID_LOG_INDEX;
            paused = false;
        }
    }
}
