package io.raftkms.signer.signing.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.threshold.KeyShare;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** An opened file of {@code [[providers.threshold]]}: a member's share of a key. Safe for several threads. */
public final class ShareKeyFile {

    private final SecretFile files;
    private final Path path;
    private final Optional<ShareLock> lock;
    private volatile ShareFile content;
    private volatile List<KeyShare> shares;

    private ShareKeyFile(
            SecretFile files, Path path, Optional<ShareLock> lock, ShareFile content, List<KeyShare> shares) {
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

    /** Replaces a share file durably; if the path is a link, its target. */
    public static void replace(Path path, ShareFile content) throws IOException {
        byte[] bytes = content.encode();
        try {
            DurableFiles.replace(path.toRealPath(), bytes);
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

    public int threshold() {
        return content.threshold();
    }

    /** The newest generation first. Empty if the member waits for a repair; several during a refresh. */
    public List<KeyShare> shares() {
        return shares;
    }

    /**
     * Replaces the shares in the file durably, encrypted as before.
     *
     * @param next the newest generation first
     * @throws KeyFaultException also if somebody has put another file there since it was opened
     */
    public synchronized void store(List<KeyShare> next, SecureRandom random) throws KeyFaultException {
        if (!files.read(path, FileKind.KEY_SHARE, ShareFile::parse).equals(content)) {
            throw new KeyFaultException(
                    MessageCode.FILE_NOT_WRITTEN,
                    path + " has changed since the member read it; run raftkms reload on that member first");
        }
        ShareFile written = ShareFile.of(publicKey(), threshold(), next, lock, random);
        try {
            replace(path, written);
        } catch (IOException e) {
            throw new KeyFaultException(MessageCode.FILE_NOT_WRITTEN, path + " cannot be replaced: " + e.getMessage());
        }
        content = written;
        shares = List.copyOf(next);
    }
}
