package io.raftkms.signer.signing.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.threshold.KeyShare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** An opened file of {@code [[providers.threshold]]}: a member's share of a key. Thread-safe. */
public final class ShareKeyFile {

    private final SecretFile files;
    private final Path path;
    private final Optional<ShareLock> lock;

    /** The real path at the time when the file was opened, and the device of its file system. */
    private final Path target;

    private final Object device;

    private volatile ShareFile content;
    private volatile List<KeyShare> shares;

    private ShareKeyFile(
            SecretFile files, Path path, Optional<ShareLock> lock, ShareFile content, List<KeyShare> shares)
            throws IOException {
        this.target = path.toRealPath();
        this.device = device(target.getParent());
        this.files = files;
        this.path = path;
        this.lock = lock;
        this.content = content;
        this.shares = shares;
    }

    /** Reads a share file to which only this process may have access. */
    public static ShareKeyFile open(SecretFile files, Path path, ShareUnlocker unlocker, Optional<Path> passphraseFile)
            throws KeyFaultException {
        ShareFile content = files.read(path, FileKind.KEY_SHARE, ShareFile::parse);
        Optional<ShareLock> lock = content.salt().isPresent()
                ? Optional.of(unlocker.unlock(path, content, passphraseFile))
                : Optional.empty();
        try {
            return new ShareKeyFile(files, path, lock, content, content.shares(lock));
        } catch (FileFormatException e) {
            throw KeyFaultException.of(path, e);
        } catch (IOException e) {
            throw new KeyFaultException(MessageCode.FILE_UNREADABLE, path + " cannot be read: " + e.getMessage());
        }
    }

    /** Writes a new share file with mode 0600, and makes it durable; never overwrites. */
    public static void create(SecretFile files, Path path, ShareFile content) throws KeyFaultException {
        byte[] bytes = content.encode();
        try {
            files.create(path, bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /** Replaces a share file durably. If the path is a symbolic link, replaces its target. */
    public static void replace(Path path, ShareFile content) throws IOException {
        write(path.toRealPath(), content);
    }

    private static void write(Path target, ShareFile content) throws IOException {
        byte[] bytes = content.encode();
        try {
            if (bytes.length > FileKind.KEY_SHARE.maxBytes()) {
                throw new IOException("the file would contain too many share generations and exceed its size limit");
            }
            DurableFiles.replace(target, bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    public Path path() {
        return path;
    }

    public ConsensusPublicKey publicKey() {
        return content.publicKey();
    }

    /** Returns the threshold of the newest generation. */
    public int threshold() {
        return content.threshold();
    }

    /**
     * Returns the shares, newest generation first. The list is empty while the member waits for a repair, and has
     * several entries during a resharing.
     */
    public List<KeyShare> shares() {
        return shares;
    }

    /**
     * Replaces the shares in the file durably, encrypted as before.
     *
     * @param next the shares, newest generation first
     * @return the content that was written
     * @throws KeyFaultException if the write fails, or if the file has been replaced since it was opened
     */
    public synchronized ShareFile store(List<KeyShare> next, SecureRandom random) throws KeyFaultException {
        if (!files.read(path, FileKind.KEY_SHARE, ShareFile::parse).equals(content)) {
            throw new KeyFaultException(
                    MessageCode.FILE_NOT_WRITTEN,
                    path + " has changed since the member read it; run " + Remedy.named("reload")
                            + " on that member first");
        }
        int threshold = next.isEmpty() ? threshold() : next.getFirst().threshold();
        ShareFile written = ShareFile.of(publicKey(), threshold, next, lock, random);
        try {
            replace(path, written);
        } catch (IOException e) {
            throw new KeyFaultException(MessageCode.FILE_NOT_WRITTEN, path + " cannot be replaced: " + e.getMessage());
        }
        content = written;
        shares = List.copyOf(next);
        return written;
    }

    /**
     * Ensures that these shares will be on disk after a restart. Never overwrites a file that has different content.
     *
     * @return whether the file was missing or empty, and has been written back
     * @throws KeyFaultException if the shares are only in memory
     */
    public synchronized boolean keepOnDisk() throws KeyFaultException {
        try {
            if (isLost(path)) {
                writeBack();
                return true;
            }
        } catch (IOException e) {
            throw new KeyFaultException(
                    MessageCode.SHARE_UNSAVED,
                    path + " is missing and cannot be restored from memory: " + e.getMessage());
        }
        files.requirePrivate(path);
        if (!isOnDisk(content)) {
            throw new KeyFaultException(
                    MessageCode.SHARE_UNSAVED,
                    path
                            + " has changed since the member read it. If you replaced the file on purpose, run"
                            + " " + Remedy.named("reload")
                            + ". Otherwise move the file elsewhere, and the member will restore its"
                            + " key share from memory");
        }
        return false;
    }

    private static boolean isLost(Path file) throws IOException {
        return Files.notExists(file) || Files.size(file) == 0;
    }

    private void writeBack() throws IOException {
        if (isLost(target)) {
            createDirectories(target.getParent());
            // The directory under an unmounted volume may be on a disk that is not encrypted.
            if (!device(target.getParent()).equals(device)) {
                throw new IOException("its file system is no longer mounted");
            }
            write(target, content);
        }
        if (isLost(path)) {
            Path directory = path.toAbsolutePath().getParent();
            createDirectories(directory);
            Files.createSymbolicLink(path, target);
            DurableFiles.forceDirectory(directory);
        }
    }

    private static void createDirectories(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            createDirectories(directory.getParent());
            DurableFiles.createDirectory(directory);
        }
    }

    private static Object device(Path directory) throws IOException {
        return Files.getAttribute(directory, "unix:dev");
    }

    /** Whether the file has the content that this object has read or written last. */
    public synchronized boolean isOnDisk() {
        return isOnDisk(content);
    }

    private boolean isOnDisk(ShareFile expected) {
        try {
            return files.read(path, FileKind.KEY_SHARE, ShareFile::parse).equals(expected);
        } catch (KeyFaultException _) {
            return false;
        }
    }

    /**
     * Adopts the content that this member wrote through an earlier instance, if that content is on disk. This is needed
     * because a reload can open the file just before a resharing rewrites it.
     */
    public synchronized void follow(ShareFile written) {
        if (!written.equals(content) && written.salt().equals(content.salt()) && isOnDisk(written)) {
            try {
                shares = written.shares(lock);
                content = written;
            } catch (FileFormatException e) {
                throw new IllegalStateException("the member cannot open a share file that it wrote itself", e);
            }
        }
    }
}
