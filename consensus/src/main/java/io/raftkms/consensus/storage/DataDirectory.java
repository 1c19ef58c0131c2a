package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DiskFault.Repair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The member's {@code data/} directory and the paths of the files in it.
 *
 * @param root the directory itself
 */
public record DataDirectory(Path root) {
    public DataDirectory {
        root = root.toAbsolutePath().normalize();
    }

    public Path identity() {
        return root.resolve("identity.json");
    }

    /** The number and id of the current start, and the last applied entry. */
    public Path run() {
        return root.resolve("run.json");
    }

    /** This member's records of the other members, and the state of its own formation. */
    public Path peers() {
        return root.resolve("peers.json");
    }

    /** The membership for the next start, if it differs from raftkms.toml. */
    public Path members() {
        return root.resolve("members.json");
    }

    /** The removed members and the renewed certificates that this member knows. */
    public Path trust() {
        return root.resolve(TrustFile.NAME);
    }

    /** Ratis's storage directory: one directory per Raft group in it. */
    public Path raft() {
        return root.resolve("raft");
    }

    /** The watermark: the marks, recorded separately from Raft's files. */
    public Path watermark() {
        return root.resolve("watermark");
    }

    /**
     * Exists from the first start after a restore until all marks in the ledger have been made unconfirmed; see
     * {@link RestoreMark}.
     */
    public Path restored() {
        return root.resolve("restored");
    }

    /** Exists after the member has exited because the cluster had removed it; see {@link RemovalMark}. */
    public Path removed() {
        return root.resolve("removed");
    }

    /** The last guesses from which this member has signed. */
    public Path guesses() {
        return root.resolve("guesses");
    }

    /** The directory that records the positions below which this member produces no new signature shares. */
    public Path givenShares() {
        return root.resolve("given-shares");
    }

    /** The directory that records which members received a share of each generation of a threshold key. */
    public Path shareHolders() {
        return root.resolve("share-holders");
    }

    public Path drained() {
        return root.resolve("drained");
    }

    /** The definitions of chains and relays that this member has verified. */
    public Path definitions() {
        return root.resolve("definitions");
    }

    /** The names of revoked relays, whose calls are refused. */
    public Path revokedRelays() {
        return root.resolve("revoked-relays");
    }

    /** The record of missed blocks. Signing does not depend on it. */
    public Path missed() {
        return root.resolve("missed");
    }

    public Path lockFile() {
        return root.resolve("lock");
    }

    /**
     * Creates the directory with mode 0700 if it is missing; its parent must exist.
     *
     * @throws IOException if it cannot be created, or a file with that name exists
     */
    public void create() throws IOException {
        if (!Files.isDirectory(root)) {
            DurableFiles.createDirectory(root);
        }
    }

    /**
     * Locks the directory for this process, until the lock is closed or the process exits.
     *
     * @throws MemberFaultException {@link MessageCode#DATA_DIRECTORY_IN_USE} if another process has locked it,
     *     {@link MessageCode#DISK_FULL} if there is no space to create the lock file,
     *     {@link MessageCode#DATA_DIRECTORY_UNUSABLE} if it is missing or cannot be locked
     */
    public DataLock lock() throws MemberFaultException {
        if (!Files.isDirectory(root)) {
            throw new MemberFaultException(
                    MessageCode.DATA_DIRECTORY_UNUSABLE,
                    "There is no data directory " + root
                            + ". If a volume is not mounted, mount it. If the path is wrong, correct it. The"
                            + " directory is created together with a new member's home. `" + Remedy.named("start")
                            + "` never creates"
                            + " the directory.");
        }
        try {
            return DataLock.take(this);
        } catch (IOException e) {
            if (DiskFault.kind(e) == MessageCode.DISK_FULL) {
                throw DiskFault.writing(lockFile(), e);
            }
            throw new MemberFaultException(
                    MessageCode.DATA_DIRECTORY_UNUSABLE,
                    "Cannot lock " + lockFile() + ": " + DiskFault.reason(e) + ". " + Repair.ACCESS,
                    e);
        }
    }

    /** Names the process that has locked the directory last. */
    public ProcessFile process() {
        return new ProcessFile(lockFile());
    }

    /**
     * Whether a process is known to hold the lock, also one in a container. The test takes the lock for a moment, which can
     * make a start fail. So it is only for commands that need the member to be stopped.
     */
    public boolean isLocked() {
        return DataLock.isHeld(this);
    }
}
