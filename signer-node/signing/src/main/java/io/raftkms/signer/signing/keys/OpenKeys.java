package io.raftkms.signer.signing.keys;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.signer.signing.keys.SoftsignKeyFile.KeyOpener;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The encrypted keys that a member has opened. They stay open while it uses them, so a reload needs no passphrase for a
 * file that has not changed. Safe for several threads.
 */
public final class OpenKeys implements AutoCloseable {
    private final Map<EncryptedKeyFile, SecretSeed> open = new HashMap<>();
    /** By salt, which stays when a member stores a refreshed share. */
    private final Map<ByteString, ShareLock> locks = new HashMap<>();

    /** Unlocks share files that were not open before with the other unlocker, and keeps their locks. */
    public ShareUnlocker sharesOrElse(ShareUnlocker other) {
        return (file, content, passphraseFile) -> lockOf(file, content, passphraseFile, other);
    }

    private synchronized ShareLock lockOf(
            Path file, ShareFile content, Optional<Path> passphraseFile, ShareUnlocker other) throws KeyFaultException {
        ShareLock lock = locks.get(content.salt().orElseThrow());
        if (lock == null) {
            lock = other.unlock(file, content, passphraseFile);
            locks.put(lock.salt(), lock);
        }
        return lock;
    }

    /** Opens keys that are not open yet with the other opener, and keeps them. */
    public KeyOpener orElse(KeyOpener other) {
        return (file, key, passphraseFile) -> copyOf(file, key, passphraseFile, other);
    }

    private synchronized SecretSeed copyOf(
            Path file, EncryptedKeyFile key, Optional<Path> passphraseFile, KeyOpener other) throws KeyFaultException {
        SecretSeed seed = open.get(key);
        if (seed == null) {
            seed = other.open(file, key, passphraseFile);
            open.put(key, seed);
        }
        return seed.duplicate();
    }

    /** Wipes all keys but these. */
    public synchronized void keepOnly(Collection<ConsensusPublicKey> used) {
        open.values().removeIf(seed -> {
            boolean unused = !used.contains(seed.publicKey());
            if (unused) {
                seed.destroy();
            }
            return unused;
        });
    }

    /** Wipes all keys. */
    @Override
    public synchronized void close() {
        open.values().forEach(SecretSeed::destroy);
        open.clear();
        locks.clear();
    }
}
