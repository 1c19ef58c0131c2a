package io.raftkms.consensus.memory;

import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.memory.DiskFault.Remedy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

    /** Ratis' storage directory: one directory per Raft group in it. */
    public Path raft() {
        return root.resolve("raft");
    }

    /** The watermark: the marks, recorded separately from Raft's files. */
    public Path watermark() {
        return root.resolve("watermark");
    }

    /** Exists from the first start after a restore until the ledger distrusts its marks: see {@link RestoreMark}. */
    public Path restored() {
        return root.resolve("restored");
    }

    /** The last guesses from which this member has signed. */
    public Path guesses() {
        return root.resolve("guesses");
    }

    /** The directory with the positions below which this member gives no new signature shares. */
    public Path givenShares() {
        return root.resolve("given-shares");
    }

    public Path drained() {
        return root.resolve("drained");
    }

    /** The names of relays that may not ask for anything. */
    public Path revokedRelays() {
        return root.resolve("revoked-relays");
    }

    public Path lockFile() {
        return root.resolve("lock");
    }

    /**
     * Creates the directory with mode 0700 if it is missing; its parent must exist.
     *
     * @throws IOException if it cannot be created, or a file has its name
     */
    public void create() throws IOException {
        if (!Files.isDirectory(root)) {
            DurableFiles.createDirectory(root);
        }
    }

    /**
     * Locks the directory for this process, until the lock is closed or the process ends.
     *
     * @throws MemberFaultException {@link MessageCode#DATA_DIRECTORY_IN_USE} if another process has locked it, {@link
     *     MessageCode#DATA_DIRECTORY_UNUSABLE} if it is missing or cannot be locked
     */
    public DataLock lock() throws MemberFaultException {
        if (!Files.isDirectory(root)) {
            throw new MemberFaultException(
                    MessageCode.DATA_DIRECTORY_UNUSABLE,
                    "There is no data directory " + root
                            + ". If a volume is not mounted or the path is wrong, fix that."
                            + " Only init creates the directory, for a new member; start never does.");
        }
        try {
            return DataLock.take(this);
        } catch (IOException e) {
            throw new MemberFaultException(
                    MessageCode.DATA_DIRECTORY_UNUSABLE,
                    "Cannot lock " + lockFile() + ": " + DiskFault.reason(e) + ". " + Remedy.ACCESS,
                    e);
        }
    }

    /** An operating system lock on {@code data/lock}. Two processes on one data directory could sign twice. */
    public static final class DataLock implements AutoCloseable {
        private final FileChannel channel;

        private DataLock(FileChannel channel) {
            this.channel = channel;
        }

        private static DataLock take(DataDirectory directory) throws IOException, MemberFaultException {
            FileChannel channel = FileChannel.open(
                    directory.lockFile(), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            FileLock lock;
            try {
                lock = channel.tryLock();
            } catch (OverlappingFileLockException e) {
                // This process already holds the lock. Do not close the channel: POSIX releases all locks of a process
                // on a
                // file as soon as the process closes any descriptor of that file.
                throw locked(directory, "this process", e);
            } catch (IOException e) {
                channel.close();
                throw e;
            }
            if (lock == null) {
                String holder = holder(channel);
                channel.close();
                throw locked(directory, holder, null);
            }
            byte[] pid = ("process " + ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII);
            channel.truncate(0);
            channel.write(ByteBuffer.wrap(pid), 0);
            return new DataLock(channel);
        }

        private static MemberFaultException locked(DataDirectory directory, String holder, Throwable cause) {
            return new MemberFaultException(
                    MessageCode.DATA_DIRECTORY_IN_USE,
                    "The data directory " + directory.root() + " is in use by " + holder + ". Only one member may use a"
                            + " directory: stop that process first, or give this member its own home.",
                    cause);
        }

        private static String holder(FileChannel channel) {
            ByteBuffer text = ByteBuffer.allocate(64);
            try {
                channel.read(text, 0);
            } catch (IOException e) {
                return "another process";
            }
            String holder = new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII).trim();
            return holder.matches("process \\d+") ? holder : "another process";
        }

        /** Releases the lock. */
        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /**
     * Finds the process that has locked a data directory. Does not try to lock it, because that could briefly prevent a
     * member from starting. Linux lists its locks in {@code /proc/locks}; on other systems the holder is unknown.
     */
    static final class LockHolder {
        private static final Path LOCKS = Path.of("/proc/locks");

        private LockHolder() {}

        /** The process id of the holder; empty if the kernel lists none, which proves little inside a container. */
        static Optional<Long> of(DataDirectory directory) {
            try {
                Object inode = Files.getAttribute(directory.lockFile(), "unix:ino");
                for (String line :
                        Files.readString(LOCKS, StandardCharsets.US_ASCII).split("\n")) {
                    // 1: POSIX  ADVISORY  WRITE 4711 08:01:131 0 EOF
                    String[] words = line.trim().split("\\s+");
                    if (words.length >= 6 && words[5].endsWith(":" + inode)) {
                        return Optional.of(Long.parseLong(words[4]));
                    }
                }
            } catch (IOException | UnsupportedOperationException | IllegalArgumentException unknown) {
                return Optional.empty();
            }
            return Optional.empty();
        }
    }

    /**
     * Checks that the data directory is still in place. Raft would keep writing to deleted files, and fsyncs of them
     * would succeed, but everything acknowledged that way is lost when the process ends. The process therefore ends as
     * soon as a directory or the identity file is missing or replaced, for example after an unmount.
     */
    public static final class DirectoryWatch implements Runnable {
        private final Map<Path, Object> keys;
        private final FailStop failStop;
        private boolean halted;

        private DirectoryWatch(Map<Path, Object> keys, FailStop failStop) {
            this.keys = keys;
            this.failStop = failStop;
        }

        /**
         * Records which directories exist now. Raft must already have created its own.
         *
         * @param group name of the Raft group's directory
         * @throws MemberFaultException {@link MessageCode#DATA_DIRECTORY_GONE} if something is already missing
         */
        public static DirectoryWatch of(DataDirectory data, String group, FailStop failStop)
                throws MemberFaultException {
            Path current = data.raft().resolve(group).resolve("current");
            Map<Path, Object> keys = new LinkedHashMap<>();
            for (Path path : List.of(data.root(), data.identity(), current)) {
                try {
                    keys.put(path, key(path));
                } catch (IOException e) {
                    throw new MemberFaultException(MessageCode.DATA_DIRECTORY_GONE, gone(path, DiskFault.reason(e)), e);
                }
            }
            return new DirectoryWatch(keys, failStop);
        }

        @Override
        public void run() {
            for (Map.Entry<Path, Object> one : keys.entrySet()) {
                if (!halted) {
                    check(one.getKey(), one.getValue());
                }
            }
        }

        private void check(Path path, Object before) {
            try {
                if (!key(path).equals(before)) {
                    halt(gone(path, "another one is in its place"), null);
                }
            } catch (IOException e) {
                halt(gone(path, DiskFault.reason(e)), e);
            }
        }

        private void halt(String detail, IOException cause) {
            halted = true;
            failStop.halt(MessageCode.DATA_DIRECTORY_GONE, detail, cause);
        }

        /** Device and inode number, because a new file could have the same name. */
        private static Object key(Path path) throws IOException {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        }

        static String gone(Path path, String what) {
            return path + " is not the directory that this member started with: " + what
                    + ". What Raft has written since may be lost. " + Remedy.MOUNT_OR_REPLACE;
        }
    }

    /**
     * The file {@code data/drained}. While it exists, this member does not stand for election, even after a restart. It
     * is a file and not a log entry, so that a drain needs neither a leader nor a majority.
     */
    public static final class DrainMark {
        private static final String TEXT = "drained: does not stand for election until `raftkms cluster undrain`\n";

        private final Path file;

        public DrainMark(DataDirectory directory) {
            this.file = directory.drained();
        }

        public boolean isSet() {
            return Files.exists(file);
        }

        /** Creates the file and makes it durable. Does nothing if it exists. */
        public void set() throws IOException {
            if (!isSet()) {
                DurableFiles.create(file, TEXT.getBytes(StandardCharsets.US_ASCII));
            }
        }

        /** Deletes the file and makes that durable. Does nothing if it does not exist. */
        public void clear() throws IOException {
            if (Files.deleteIfExists(file)) {
                DurableFiles.forceDirectory(file.getParent());
            }
        }
    }
}
