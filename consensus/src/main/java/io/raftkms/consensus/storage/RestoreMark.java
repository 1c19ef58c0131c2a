package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/**
 * Detects that the data directory of a single-member cluster was restored from a backup. The marker file
 * {@code data/restored} records this until the ledger has recorded it. In a larger cluster, the other members detect a
 * restore.
 *
 * <p>The member replaces {@code run.json} with a new file at each start, and within a second of each signature. A
 * restore that undoes a signature must therefore write this file too. When the member writes the file, its creation
 * time is not later than its modification time. A restore reverses that order. The file gets the modification time from
 * the backup, but it was created later: either by the restore or, if the restore overwrote it in place, by the member
 * after the backup.
 *
 * <p>No tool can set the creation time, and {@code chown}, {@code chmod} and {@code mv} change neither time. Nothing
 * has to be recorded in advance, so a crash causes no false alarm, and backups from older releases are detected too.
 *
 * <p>If the file system or Java does not report creation times, the inode change time is used instead. A change of
 * owner or mode then looks like a restore.
 */
public final class RestoreMark {
    /** The tolerance for the member's own rename, which changes the inode one fsync after the content was written. */
    private static final Duration RENAMED_WITHIN = Duration.ofSeconds(2);

    private final DataDirectory directory;

    public RestoreMark(DataDirectory directory) {
        this.directory = directory;
    }

    /** The times of a file. Without a creation time, Java reports the modification time or the epoch. */
    record Times(Instant created, Instant modified, Instant changed) {
        static Times of(Path file) throws IOException {
            Map<String, Object> times = Files.readAttributes(file, "unix:creationTime,lastModifiedTime,ctime");
            return new Times(
                    ((FileTime) times.get("creationTime")).toInstant(),
                    ((FileTime) times.get("lastModifiedTime")).toInstant(),
                    ((FileTime) times.get("ctime")).toInstant());
        }

        /**
         * @param directory the times of the parent directory. It has been modified since its creation, so it shows
         *     whether creation times are available
         */
        boolean showRestore(Times directory) {
            if (directory.created.equals(directory.modified) || directory.created.equals(Instant.EPOCH)) {
                return changed.isAfter(modified.plus(RENAMED_WITHIN));
            }
            // Some file systems store the modification time in whole seconds.
            return modified.isBefore(modified.getNano() == 0 ? created.truncatedTo(ChronoUnit.SECONDS) : created);
        }
    }

    /**
     * Creates the marker file if the directory was restored. Must run before startup replaces {@code run.json}.
     *
     * @throws MemberFaultException if the marker file cannot be written
     */
    public void setIfRestored() throws MemberFaultException {
        try {
            if (!Files.exists(directory.restored()) && isRunRecordRestored()) {
                DurableFiles.replace(directory.restored(), new byte[0]);
            }
        } catch (IOException e) {
            throw DiskFault.writing(directory.restored(), e);
        }
    }

    /**
     * Whether the directory was restored and the ledger has not recorded that yet. Works whether or not the member is
     * running.
     */
    public boolean isSet() {
        return isRunRecordRestored() || Files.exists(directory.restored());
    }

    private boolean isRunRecordRestored() {
        try {
            return Times.of(directory.run())
                    .showRestore(Times.of(directory.run().getParent()));
        } catch (IOException _) {
            // run.json does not exist before the first start. The start checks report any other read error.
            return false;
        }
    }

    /** Deletes the marker file. Call this once every mark in the ledger is unconfirmed. */
    public void clear() throws IOException {
        if (Files.deleteIfExists(directory.restored())) {
            DurableFiles.forceDirectory(directory.restored().getParent());
        }
    }
}
