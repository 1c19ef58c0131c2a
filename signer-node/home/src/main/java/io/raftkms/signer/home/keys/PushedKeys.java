package io.raftkms.signer.home.keys;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.KeyFiles;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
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
    static final String KEY = ".key";
    static final String SHARE = ".share";
    private static final String SPLIT = ".split";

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

    public void tellListeners() {
        listeners.forEach(Runnable::run);
    }

    public Path keyFile(ConsensusPublicKey key) {
        return file(configuration.get(), key, KEY);
    }

    public Path shareFile(ConsensusPublicKey key) {
        return shareFile(configuration.get(), key);
    }

    Path splitFile(ConsensusPublicKey key) {
        return file(configuration.get(), key, SPLIT);
    }

    static Path shareFile(Configuration configuration, ConsensusPublicKey key) {
        return file(configuration, key, SHARE);
    }

    /** Everything that this member stores, also outside this directory. Reads from the disk. */
    public KeyInventory inventory() {
        return KeyInventory.read(configuration.get(), secrets);
    }

    /** Opens a whole key of the inventory, which the caller destroys. */
    public SecretSeed readKey(StoredKey file) throws KeyFaultException {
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
    public String splitId(ConsensusPublicKey key) {
        try {
            return secrets.readUnchecked(splitFile(key), FileKind.KEY_SHARE, KeyPayload::splitIdIn);
        } catch (KeyFaultException _) {
            return null;
        }
    }

    public ShareKeyFile readShare(StoredKey file) throws KeyFaultException {
        requireIntact(file);
        return ShareKeyFile.open(secrets, file.path(), passphrases, file.passphraseFile());
    }

    /**
     * Decides how new files are encrypted. The caller holds the monitor of this object while it writes.
     *
     * @throws KeyFaultException if this member must not store plain keys and has no passphrase, or if its passphrase does
     *     not open the files that are there
     */
    public PushedKeyWriter writer() throws KeyFaultException {
        List<Path> stored = filesIn(configuration.get());
        Optional<Path> passphrase = passphraseFile();
        if (passphrase.isPresent()) {
            passphrases.read(passphrase.get()).destroy();
        } else {
            requireNothingEncrypted();
        }
        return new PushedKeyWriter(this, secrets, passphrases, random, stored, passphrase);
    }

    private void requireNothingEncrypted() throws KeyFaultException {
        Configuration now = configuration.get();
        List<StoredKey> files = inventory().files().stream()
                .filter(file -> file.origin() != KeyOrigin.FORMERLY_CONFIGURED)
                .toList();
        Optional<Path> encrypted = files.stream()
                .filter(file -> file.encrypted() || file.passphraseFile().isPresent())
                .map(StoredKey::path)
                .findFirst();
        for (StoredKey file : encrypted.isEmpty() ? files : List.<StoredKey>of()) {
            // A new member has tables for key files that it never got. Any other fault leaves the question open.
            Optional<Failure> open = file.fault()
                    .filter(fault -> !file.isMissing() && fault.code() != MessageCode.KEY_PERMISSIONS)
                    .filter(fault -> file.origin() != KeyOrigin.PUSHED || fault.code() == MessageCode.FILE_UNREADABLE);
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

    boolean isEncrypted(Path file) throws KeyFaultException {
        return secrets.readUnchecked(file, FileKind.CONSENSUS_KEY, KeyFiles::isEncrypted);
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

    public static Optional<Path> passphraseFile(Configuration configuration, SecretFile secrets) {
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
