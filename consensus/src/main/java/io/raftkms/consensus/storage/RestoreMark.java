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
 * Notices that the data directory of a single member was put back from a backup, and remembers that in
 * {@code data/restored} until the ledger does. In a larger cluster, the other members notice it.
 *
 * <p>The member replaces {@code run.json} with a new file at each start, and within a second of each signature. So a
 * restore that undoes a signature has to write this file too. A file that the member wrote was created before it was
 * modified. After a restore it is the other way round: the file has the modification time of the backup, but it was
 * created by the restore, or, if it was overwritten, by the member after the backup. No tool can set the creation time,
 * and {@code chown}, {@code chmod} and {@code mv} change neither time. Nothing has to be recorded beforehand, so a
 * crash raises no alarm, and backups of older releases are noticed too.
 *
 * <p>Where the file system or Java tells no creation time, the time of the last change of the inode counts instead. A
 * new owner or mode then looks like a restore.
 */
public final class RestoreMark {
    /** The member's own rename changes the inode one fsync after the content. */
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

        /** @param directory has changed since it was created, so it shows whether creation times are known */
        boolean showRestore(Times directory) {
            if (directory.created.equals(directory.modified) || directory.created.equals(Instant.EPOCH)) {
                return changed.isAfter(modified.plus(RENAMED_WITHIN));
            }
            // Some file systems keep only the seconds of a modification.
            return modified.isBefore(modified.getNano() == 0 ? created.truncatedTo(ChronoUnit.SECONDS) : created);
        }
    }

    /**
     * Sets the mark if the directory was restored. Must run before a start replaces {@code run.json}.
     *
     * @throws MemberFaultException if the mark cannot be written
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

    /** Whether the directory was restored, and the ledger does not know yet. Works whether the member runs or not. */
    public boolean isSet() {
        return isRunRecordRestored() || Files.exists(directory.restored());
    }

    private boolean isRunRecordRestored() {
        try {
            return Times.of(directory.run())
                    .showRestore(Times.of(directory.run().getParent()));
        } catch (IOException unreadable) {
            // There is none before the first start. Otherwise the start checks fail on it, and say why.
            return false;
        }
    }

    /** Call it when every mark in the ledger is unconfirmed. */
    public void clear() throws IOException {
        if (Files.deleteIfExists(directory.restored())) {
            DurableFiles.forceDirectory(directory.restored().getParent());
        }
    }
}
