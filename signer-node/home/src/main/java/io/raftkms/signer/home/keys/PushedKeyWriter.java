package io.raftkms.signer.home.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Writes the files of one push. */
@NullMarked
public final class PushedKeyWriter {
    private static final int SALT_BYTES = 16;
    /** A broken member must not fill the disks of the others. */
    private static final int MOST_FILES = 5000;

    private final PushedKeys store;
    private final SecretFile secrets;
    private final Passphrases passphrases;
    private final SecureRandom random;
    private final List<Path> before;
    private final Optional<Path> passphrase;
    private Optional<ShareLock> keyLock = Optional.empty();
    private Optional<ShareLock> shareLock = Optional.empty();
    private int count;

    PushedKeyWriter(
            PushedKeys store,
            SecretFile secrets,
            Passphrases passphrases,
            SecureRandom random,
            List<Path> before,
            Optional<Path> passphrase) {
        this.store = store;
        this.secrets = secrets;
        this.passphrases = passphrases;
        this.random = random;
        this.before = before;
        this.passphrase = passphrase;
        this.count = before.size();
    }

    public boolean encrypts() {
        return passphrase.isPresent();
    }

    /** @param seed stays the caller's */
    public void store(SecretSeed seed) throws KeyFaultException {
        create(
                store.keyFile(seed.publicKey()),
                encrypts() ? EncryptedKeyFile.of(seed, lockOf(false), random).encode() : SoftsignKey.encode(seed),
                false);
    }

    /** Call it before the share is stored. */
    public void noteSplit(ConsensusPublicKey key, String id) throws KeyFaultException {
        create(store.splitFile(key), id.getBytes(StandardCharsets.US_ASCII), true);
    }

    /**
     * @param shares none for a member that waits for a repair
     * @param fills whether the caller has seen that the file exists and has no share
     */
    public void store(ConsensusPublicKey key, int threshold, List<KeyShare> shares, boolean fills)
            throws KeyFaultException {
        Optional<ShareLock> lock = encrypts() ? Optional.of(lockOf(true)) : Optional.empty();
        create(
                store.shareFile(key),
                ShareFile.of(key, threshold, shares, lock, random).encode(),
                fills);
    }

    /** For a member with a passphrase: the lock of its pushed shares, or of its pushed whole keys. */
    public ShareLock lockOf(boolean share) throws KeyFaultException {
        if (share && shareLock.isEmpty()) {
            shareLock = Optional.of(lock(PushedKeys.SHARE));
        } else if (!share && keyLock.isEmpty()) {
            keyLock = Optional.of(lock(PushedKeys.KEY));
        }
        return (share ? shareLock : keyLock).orElseThrow();
    }

    /** Takes the salt from a file of this kind that the passphrase opens, so a member never has two passphrases. */
    private ShareLock lock(String suffix) throws KeyFaultException {
        Optional<ByteString> salt = Optional.empty();
        for (String kind : List.of(PushedKeys.KEY, PushedKeys.SHARE)) {
            Optional<ByteString> found = checkedSalt(kind);
            salt = kind.equals(suffix) ? found : salt;
        }
        return passphrases.lock(passphrase.orElseThrow(), salt.orElseGet(() -> {
            byte[] bytes = new byte[SALT_BYTES];
            random.nextBytes(bytes);
            return ByteString.copyFrom(bytes);
        }));
    }

    /** One damaged file must not keep other keys out, so this fails only if the passphrase opens none. */
    private Optional<ByteString> checkedSalt(String suffix) throws KeyFaultException {
        KeyFaultException wrong = null;
        for (Path file : before) {
            try {
                Optional<ByteString> salt = file.toString().endsWith(suffix) ? openedSalt(file) : Optional.empty();
                if (salt.isPresent()) {
                    return salt;
                }
            } catch (KeyFaultException e) {
                wrong = e.fault() == MessageCode.KEY_PASSPHRASE_WRONG ? e : wrong;
            }
        }
        if (wrong != null) {
            throw wrong;
        }
        return Optional.empty();
    }

    private Optional<ByteString> openedSalt(Path file) throws KeyFaultException {
        if (!store.isEncrypted(file)) {
            return Optional.empty();
        }
        if (file.toString().endsWith(PushedKeys.SHARE)) {
            ShareFile share = secrets.read(file, FileKind.KEY_SHARE, ShareFile::parse);
            return Optional.of(passphrases.unlock(file, share, passphrase).salt());
        }
        EncryptedKeyFile key = secrets.read(file, FileKind.ENCRYPTED_KEY, EncryptedKeyFile::parse);
        passphrases.open(file, key, passphrase).destroy();
        return key.lockSalt();
    }

    /** The file appears under its name only when it is complete, so a push can be repeated after a crash. */
    private void create(Path file, byte[] content, boolean mayReplace) throws KeyFaultException {
        try {
            if (!mayReplace && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new KeyFaultException(
                        MessageCode.FILE_EXISTS, file + " already exists, and a key is never overwritten");
            }
            if (++count > MOST_FILES) {
                throw new KeyFaultException(
                        MessageCode.FILE_NOT_WRITTEN,
                        file.getParent() + " already contains " + MOST_FILES + " files; delete unused keys with "
                                + Remedy.named("key delete"));
            }
            Path directory = Objects.requireNonNull(file.getParent());
            if (!Files.isDirectory(directory)) {
                DurableFiles.createDirectory(directory);
            }
            DurableFiles.replace(file, content);
        } catch (IOException e) {
            throw new KeyFaultException(MessageCode.FILE_NOT_WRITTEN, file + " cannot be written: " + PlainCause.of(e));
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }
}
