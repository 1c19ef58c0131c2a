package io.raftkms.signer.service.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.KeyGift;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The keys and shares that were pushed to this member: {@code pushed-keys/ADDRESS.key} and {@code ADDRESS.share} in its home.
 * They are ordinary key and share files. They are not in {@code data/}, because a recovery brings the data directories of all
 * members to one host. A push never replaces or deletes a key or share. {@code ADDRESS.split} has the
 * id of the split that a share came from, which is no secret. Thread-safe.
 *
 * <p>With a passphrase, all keys have one salt and all shares another, so that opening them needs two slow derivations.
 */
public final class PushedKeys {
    /** The systemd credential with the passphrase, if the configuration names no file. */
    public static final String CREDENTIAL = "pushed-keys.pass";

    private static final String DIRECTORY = "pushed-keys";
    private static final String KEY = ".key";
    private static final String SHARE = ".share";
    private static final String SPLIT = ".split";
    private static final int SALT_BYTES = 16;
    /** A broken member must not fill the disks of the others. */
    private static final int MOST_FILES = 5000;

    private final Supplier<Configuration> configuration;
    private final SecretFile secrets;
    private final Passphrases passphrases;
    private final SecureRandom random;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** @param configuration the one in use, which a reload changes */
    public PushedKeys(Supplier<Configuration> configuration, SecretFile secrets, SecureRandom random) {
        this.configuration = configuration;
        this.secrets = secrets;
        this.passphrases = Passphrases.stored(secrets);
        this.random = random;
    }

    /**
     * The pushed key or share of a chain, as if the configuration named it. Opens no file, and works beside a running member.
     *
     * @return empty if this member has no such file
     */
    public static Optional<KeySettings> settingsOf(
            Configuration configuration, SecretFile secrets, ChainDefinition chain) {
        ConsensusPublicKey key = chain.key().publicKey();
        Path file = file(configuration, key, chain.threshold() == null ? KEY : SHARE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        List<String> ids = List.of(chain.id());
        Optional<Path> passphrase = passphraseFile(configuration, secrets);
        return Optional.of(
                chain.threshold() == null
                        ? new SoftsignSettings(
                                file.toString(),
                                ids,
                                SoftsignKey.formatOf(key.type()),
                                file,
                                passphrase,
                                Optional.of(key))
                        : new ThresholdSettings(file.toString(), ids, file, passphrase));
    }

    public static Path directory(Configuration configuration) {
        return configuration.home().resolve(DIRECTORY);
    }

    /** Where a home keeps this pushed key, or its share of the key. */
    public static Path fileIn(Path home, ConsensusPublicKey key, boolean share) {
        return file(home, key, share ? SHARE : KEY);
    }

    /** The listener runs when new files are durable, and before the push is answered. It may block. */
    public void onStored(Runnable listener) {
        listeners.add(listener);
    }

    void tellListeners() {
        listeners.forEach(Runnable::run);
    }

    Path keyFile(ConsensusPublicKey key) {
        return file(configuration.get(), key, KEY);
    }

    Path shareFile(ConsensusPublicKey key) {
        return shareFile(configuration.get(), key);
    }

    static Path shareFile(Configuration configuration, ConsensusPublicKey key) {
        return file(configuration, key, SHARE);
    }

    /** Everything that this member stores, also outside this directory. Reads from the disk. */
    public KeyInventory inventory() {
        return KeyInventory.read(configuration.get(), secrets);
    }

    /** Opens a whole key of the inventory, which the caller destroys. */
    SecretSeed readKey(StoredKey file) throws KeyFaultException {
        requireIntact(file);
        SecretSeed seed = new SoftsignKeyFile(secrets, passphrases)
                .read(file.path(), ((SoftsignSettings) file.settings()).format(), file.passphraseFile());
        if (!file.isOf(ConsensusAddress.of(seed.publicKey()).hex())) {
            seed.destroy();
            throw new KeyFaultException(
                    MessageCode.KEY_DAMAGED, "the key in " + file.path() + " does not match the file name");
        }
        return seed;
    }

    private static void requireIntact(StoredKey file) throws KeyFaultException {
        if (file.fault().isPresent()) {
            throw new KeyFaultException(
                    file.fault().get().code(), file.fault().get().detail());
        }
    }

    /** Null if the share was not pushed by a split. */
    String splitId(ConsensusPublicKey key) {
        try {
            String id = secrets.readUnchecked(
                    file(configuration.get(), key, SPLIT),
                    FileKind.KEY_SHARE,
                    bytes -> new String(bytes, StandardCharsets.US_ASCII));
            return id.matches(KeyGift.SPLIT_ID) ? id : null;
        } catch (KeyFaultException none) {
            return null;
        }
    }

    ShareKeyFile readShare(StoredKey file) throws KeyFaultException {
        requireIntact(file);
        return ShareKeyFile.open(secrets, file.path(), passphrases, file.passphraseFile());
    }

    /**
     * Decides how new files are encrypted. The caller holds the monitor of this object while it writes.
     *
     * @throws KeyFaultException if this member must not store plain keys and has no passphrase, or if its passphrase does
     *     not open the files that are there
     */
    Writer writer() throws KeyFaultException {
        List<Path> stored = filesIn(configuration.get());
        Optional<Path> passphrase = passphraseFile();
        if (passphrase.isPresent()) {
            passphrases.read(passphrase.get()).destroy();
        } else {
            requireNothingEncrypted();
        }
        return new Writer(stored, passphrase);
    }

    /** Writes the files of one push. */
    final class Writer {
        private final List<Path> before;
        private final Optional<Path> passphrase;
        private Optional<ShareLock> keyLock = Optional.empty();
        private Optional<ShareLock> shareLock = Optional.empty();
        private int count;

        private Writer(List<Path> before, Optional<Path> passphrase) {
            this.before = before;
            this.passphrase = passphrase;
            this.count = before.size();
        }

        boolean encrypts() {
            return passphrase.isPresent();
        }

        /** @param seed stays the caller's */
        void store(SecretSeed seed) throws KeyFaultException {
            create(
                    keyFile(seed.publicKey()),
                    encrypts()
                            ? EncryptedKeyFile.of(seed, lockOf(false), random).encode()
                            : SoftsignKey.encode(seed),
                    false);
        }

        /** Call it before the share is stored. */
        void noteSplit(ConsensusPublicKey key, String id) throws KeyFaultException {
            create(file(configuration.get(), key, SPLIT), id.getBytes(StandardCharsets.US_ASCII), true);
        }

        /**
         * @param shares none for a member that waits for a repair
         * @param fills whether the caller has seen that the file exists and has no share
         */
        void store(ConsensusPublicKey key, int threshold, List<KeyShare> shares, boolean fills)
                throws KeyFaultException {
            Optional<ShareLock> lock = encrypts() ? Optional.of(lockOf(true)) : Optional.empty();
            create(
                    shareFile(key),
                    ShareFile.of(key, threshold, shares, lock, random).encode(),
                    fills);
        }

        /** For a member with a passphrase: the lock of its pushed shares, or of its pushed whole keys. */
        ShareLock lockOf(boolean share) throws KeyFaultException {
            if (share && shareLock.isEmpty()) {
                shareLock = Optional.of(lock(SHARE));
            } else if (!share && keyLock.isEmpty()) {
                keyLock = Optional.of(lock(KEY));
            }
            return (share ? shareLock : keyLock).orElseThrow();
        }

        /** Takes the salt from a file of this kind that the passphrase opens, so a member never has two passphrases. */
        private ShareLock lock(String suffix) throws KeyFaultException {
            Optional<ByteString> salt = Optional.empty();
            for (String kind : List.of(KEY, SHARE)) {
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
            if (!isEncrypted(file)) {
                return Optional.empty();
            }
            if (file.toString().endsWith(SHARE)) {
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
                if (!Files.isDirectory(file.getParent())) {
                    DurableFiles.createDirectory(file.getParent());
                }
                DurableFiles.replace(file, content);
            } catch (IOException e) {
                throw new KeyFaultException(
                        MessageCode.FILE_NOT_WRITTEN, file + " cannot be written: " + PlainCause.of(e));
            } finally {
                Arrays.fill(content, (byte) 0);
            }
        }
    }

    private void requireNothingEncrypted() throws KeyFaultException {
        Configuration now = configuration.get();
        List<StoredKey> files = inventory().files().stream()
                .filter(file -> file.origin() != StoredKey.Origin.FORMERLY_CONFIGURED)
                .toList();
        Optional<Path> encrypted = files.stream()
                .filter(file -> file.encrypted() || file.passphraseFile().isPresent())
                .map(StoredKey::path)
                .findFirst();
        for (StoredKey file : encrypted.isEmpty() ? files : List.<StoredKey>of()) {
            // A new member has tables for key files that it never got. Any other fault leaves the question open.
            Optional<Failure> open = file.fault()
                    .filter(fault -> !file.isMissing() && fault.code() != MessageCode.KEY_PERMISSIONS)
                    .filter(fault ->
                            file.origin() != StoredKey.Origin.PUSHED || fault.code() == MessageCode.FILE_UNREADABLE);
            if (open.isPresent()) {
                throw new KeyFaultException(
                        open.get().code(),
                        open.get().detail() + ". That file may be encrypted, so this member will not store an"
                                + " unencrypted key");
            }
        }
        if (encrypted.isPresent()) {
            throw new KeyFaultException(
                    MessageCode.KEY_PASSPHRASE_MISSING,
                    encrypted.get() + " is encrypted or has a passphrase, so this member will not store an"
                            + " unencrypted key. Set passphrase_file under [pushed_keys] in " + now.file()
                            + " and run " + Remedy.named("reload")
                            + ". Alternatively, give the member's systemd service the"
                            + " credential " + CREDENTIAL);
        }
    }

    private boolean isEncrypted(Path file) throws KeyFaultException {
        return secrets.readUnchecked(file, FileKind.CONSENSUS_KEY, PushedKeys::isEncrypted);
    }

    private static boolean isEncrypted(byte[] content) throws FileFormatException {
        return ShareFile.isShareFile(content)
                ? ShareFile.parse(content).salt().isPresent()
                : EncryptedKeyFile.isEncryptedKey(content);
    }

    /** Everything in the directory, also the ids of splits. */
    static List<Path> filesIn(Configuration configuration) throws KeyFaultException {
        Path directory = directory(configuration);
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw new KeyFaultException(
                    MessageCode.FILE_UNREADABLE, directory + " cannot be read: " + PlainCause.of(e));
        }
    }

    private Optional<Path> passphraseFile() {
        return passphraseFile(configuration.get(), secrets);
    }

    static Optional<Path> passphraseFile(Configuration configuration, SecretFile secrets) {
        return configuration.pushedKeys().passphraseFile().or(() -> secrets.credential(CREDENTIAL));
    }

    private static Path file(Configuration configuration, ConsensusPublicKey key, String suffix) {
        return file(configuration.home(), key, suffix);
    }

    private static Path file(Path home, ConsensusPublicKey key, String suffix) {
        // Both forms of a secp256k1eth key have the same address.
        String form = key.type() == KeyType.SECP256K1_ETH ? "-compressed" : "";
        return home.resolve(DIRECTORY).resolve(ConsensusAddress.of(key).hex() + form + suffix);
    }
}
