package io.raftkms.signer.daemon.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.signer.admin.api.KeyEncryptionReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.home.keys.InventoryRecord;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.KeyOrigin;
import io.raftkms.signer.home.keys.PushedKeyWriter;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Encrypts the key files and share files of a home in place, each with the passphrase that a start would use for it. An
 * encrypted draft is opened and compared before it takes the name of its file, so every name has a usable file at every
 * moment. The caller keeps pushes, reloads and resharings away. For one run.
 */
public final class KeyEncryption {
    private static final int SALT_BYTES = 16;

    /** Files of one group have one salt, so that a start needs one slow derivation for all of them. */
    private record Group(Path passphraseFile, boolean share) {}

    private final Configuration configuration;
    private final PushedKeys pushed;
    private final SecretFile secrets;
    private final SecureRandom random;
    private final Passphrases passphrases;
    private final Map<Group, ByteString> salts = new HashMap<>();
    private PushedKeyWriter writer;

    /** @param configuration the one that a start would read now */
    public KeyEncryption(Configuration configuration, SecretFile secrets, SecureRandom random) {
        this.configuration = configuration;
        this.pushed = new PushedKeys(() -> configuration, secrets, random);
        this.secrets = secrets;
        this.random = random;
        this.passphrases = Passphrases.stored(secrets);
    }

    /**
     * A file that fails is reported, and stays as it was.
     *
     * @param done hears of each file that was encrypted
     * @throws CommandException if a file has no usable passphrase, or the passphrase cannot be fsynced; nothing has
     *     changed then
     */
    public KeyEncryptionReport run(Consumer<StoredKey> done) {
        KeyInventory inventory = pushed.inventory();
        List<String> problems = new ArrayList<>();
        inventory.unlisted().ifPresent(failure -> problems.add(failure.detail()));
        List<String> already = new ArrayList<>();
        List<StoredKey> plain = new ArrayList<>();
        for (StoredKey file : inventory.files()) {
            if (file.encrypted()) {
                already.add(file.path().toString());
            } else if (!file.isMissing()) {
                obstacle(file).ifPresentOrElse(problems::add, () -> plain.add(file));
            }
        }
        requirePassphrases(plain);

        List<String> encrypted = new ArrayList<>();
        Set<Path> targets = new HashSet<>();
        for (StoredKey file : plain) {
            try {
                if (targets.add(file.path().toRealPath())) {
                    encrypt(file);
                    done.accept(file);
                    encrypted.add(file.path().toString());
                }
            } catch (KeyFaultException e) {
                problems.add(e.getMessage());
            } catch (IOException e) {
                problems.add(file.path() + " cannot be replaced: " + PlainCause.of(e));
            }
        }
        return new KeyEncryptionReport(encrypted, already, problems);
    }

    private Optional<String> obstacle(StoredKey file) {
        if (file.fault().isPresent()) {
            return file.fault().map(Failure::detail);
        }
        if (KeyFileRemoval.isIdentity(file.path(), configuration)) {
            return Optional.of(file.path() + " is also the secret_key of a link, which cannot be encrypted");
        }
        if (file.origin() != KeyOrigin.PUSHED
                && !KeyFileRemoval.real(file.path()).startsWith(KeyFileRemoval.real(configuration.home()))) {
            return Optional.of(file.path() + " was left alone: it is outside the home, so another program may need it");
        }
        return Optional.empty();
    }

    private void requirePassphrases(List<StoredKey> plain) {
        Set<Failure> failures = new LinkedHashSet<>();
        for (StoredKey file : plain) {
            try {
                lockOf(file);
                // A power failure must not leave an encrypted key without its passphrase.
                force(passphraseOf(file));
                force(configuration.file());
            } catch (KeyFaultException e) {
                failures.add(e.failure());
            }
        }
        if (!failures.isEmpty()) {
            throw new CommandException(List.copyOf(failures));
        }
    }

    private static void force(Path file) throws KeyFaultException {
        try {
            DurableFiles.forceWithName(file);
        } catch (IOException e) {
            throw new KeyFaultException(
                    MessageCode.FILE_NOT_WRITTEN,
                    file + " cannot be fsynced, so nothing was encrypted: " + PlainCause.of(e),
                    "Check the disk of that file, and that the member's user can read its directory. Then write the"
                            + " file again, and repeat the command.");
        }
    }

    /** Every table that names the file must be able to open it afterward. */
    private Path passphraseOf(StoredKey file) throws KeyFaultException {
        Path target = KeyFileRemoval.real(file.path());
        Set<Optional<Path>> sources = new HashSet<>();
        BiConsumer<Path, Optional<Path>> table = (path, passphraseFile) -> {
            if (KeyFileRemoval.real(path).equals(target)) {
                sources.add(passphraseFile.or(() -> secrets.credential(path.getFileName() + ".pass")));
            }
        };
        configuration.keyFiles().forEach(key -> table.accept(key.path(), key.passphraseFile()));
        configuration.shareFiles().forEach(share -> table.accept(share.path(), share.passphraseFile()));
        if (sources.isEmpty()) {
            return PushedKeys.passphraseFile(configuration, secrets)
                    .orElseThrow(() -> new KeyFaultException(
                            MessageCode.KEY_PASSPHRASE_MISSING,
                            "the member has no passphrase for the keys that no table names; nothing was encrypted",
                            "Set passphrase_file under [pushed_keys] in " + configuration.file()
                                    + ", or give the member's service the credential " + PushedKeys.CREDENTIAL + "."));
        }
        if (sources.size() > 1 || sources.contains(Optional.<Path>empty())) {
            throw new KeyFaultException(
                    MessageCode.KEY_PASSPHRASE_MISSING,
                    "the member has no passphrase for " + file.path() + "; nothing was encrypted",
                    "Set the same passphrase_file in each table with that path in " + configuration.file()
                            + ", or give the member's service the credential "
                            + file.path().getFileName() + ".pass.");
        }
        return sources.iterator().next().orElseThrow();
    }

    private ShareLock lockOf(StoredKey file) throws KeyFaultException {
        Path passphraseFile = passphraseOf(file);
        if (PushedKeys.passphraseFile(configuration, secrets).equals(Optional.of(passphraseFile))) {
            // The writer checks that the passphrase opens the pushed files that are encrypted already.
            writer = writer == null ? pushed.writer() : writer;
            return writer.lockOf(file.isShare());
        }
        return passphrases.lock(passphraseFile, salts.computeIfAbsent(new Group(passphraseFile, file.isShare()), _ -> {
            byte[] salt = new byte[SALT_BYTES];
            random.nextBytes(salt);
            return ByteString.copyFrom(salt);
        }));
    }

    private void encrypt(StoredKey file) throws KeyFaultException, IOException {
        Path target = file.path().toRealPath();
        Path draft = KeyFileRemoval.draftOf(target);
        KeyFileRemoval.deleteDrafts(target);
        try {
            if (file.isShare()) {
                draftShare(file, draft);
            } else {
                draftKey(file, draft);
            }
            if (file.origin() == KeyOrigin.FORMERLY_CONFIGURED) {
                notePassphrase(file);
            }
            KeyFileRemoval.replaceWithDraft(target);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private void draftKey(StoredKey file, Path draft) throws KeyFaultException {
        SoftsignKeyFile files = new SoftsignKeyFile(secrets, passphrases);
        try (SecretSeed seed = files.read(file.path(), ((SoftsignSettings) file.settings()).format())) {
            secrets.create(
                    draft, EncryptedKeyFile.of(seed, lockOf(file), random).encode());
            try (SecretSeed again = files.readEncrypted(draft, Optional.of(passphraseOf(file)))) {
                requireSame(file, again.publicKey().equals(seed.publicKey()));
            }
        }
    }

    /** Keeps every generation, so an unfinished resharing loses nothing. */
    private void draftShare(StoredKey file, Path draft) throws KeyFaultException {
        ShareKeyFile before = ShareKeyFile.open(secrets, file.path(), passphrases, Optional.empty());
        ShareKeyFile.create(secrets, draft, contentOf(before, Optional.of(lockOf(file))));
        ShareKeyFile again = ShareKeyFile.open(secrets, draft, passphrases, Optional.of(passphraseOf(file)));
        requireSame(
                file,
                contentOf(again, Optional.empty()).equals(contentOf(before, Optional.empty())) && before.isOnDisk());
    }

    private ShareFile contentOf(ShareKeyFile file, Optional<ShareLock> lock) {
        return ShareFile.of(file.publicKey(), file.threshold(), file.shares(), lock, random);
    }

    private static void requireSame(StoredKey file, boolean same) throws KeyFaultException {
        if (!same) {
            throw new KeyFaultException(
                    MessageCode.FILE_NOT_WRITTEN, file.path() + " differs from its encrypted copy, and was kept");
        }
    }

    /** A file without a table has its passphrase in the record. That does no harm while the file is unencrypted. */
    private void notePassphrase(StoredKey file) throws KeyFaultException, IOException {
        Path home = configuration.home();
        Path source = passphraseOf(file);
        String text = (source.startsWith(home) ? home.relativize(source) : source).toString();
        InventoryRecord record = InventoryRecord.read(configuration);
        List<InventoryRecord.Seen> files = record.files().stream()
                .map(one -> home.resolve(one.path()).equals(file.path())
                        ? new InventoryRecord.Seen(one.address(), one.path(), false, one.share(), one.json(), text)
                        : one)
                .toList();
        new InventoryRecord(files, record.deleted()).write(configuration);
    }
}
