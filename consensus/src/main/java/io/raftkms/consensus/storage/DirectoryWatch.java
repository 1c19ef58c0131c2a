package io.raftkms.consensus.storage;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DiskFault.Repair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that the data directory is still in place. Raft would keep writing to deleted files, and fsyncs of them would
 * succeed, but everything acknowledged that way is lost when the process exits. The process therefore exits as soon as
 * a directory or the identity file is missing or replaced, for example after an unmount.
 */
public final class DirectoryWatch implements Runnable {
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
    public static DirectoryWatch of(DataDirectory data, String group, FailStop failStop) throws MemberFaultException {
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
                halt(gone(path, "it has been replaced"), null);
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
                + ". Data that Raft has written since the directory changed may be lost. " + Repair.MOUNT_OR_REPLACE;
    }
}
