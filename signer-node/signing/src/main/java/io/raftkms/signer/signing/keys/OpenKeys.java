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
 * The keys that a member has decrypted. They stay in memory while the member uses them, so a reload needs no passphrase
 * for an unchanged file. Thread-safe.
 */
public final class OpenKeys implements AutoCloseable {
    private final Map<EncryptedKeyFile, SecretSeed> open = new HashMap<>();
    /** Indexed by salt, which does not change when a member stores a refreshed share. */
    private final Map<ByteString, ShareLock> locks = new HashMap<>();

    /**
     * Returns an unlocker that caches locks, and calls {@code other} for share files that have not been unlocked yet.
     */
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

    /** Returns an opener that caches keys, and calls {@code other} for keys that have not been decrypted yet. */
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
