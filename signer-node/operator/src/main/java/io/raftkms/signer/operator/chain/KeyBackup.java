package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The backup of a key that {@code chain rotate} generates. The key is first written to {@code FILE.ID.unfinished}, and gets
 * the name {@code FILE} when the chain's definition names it. So a repeated command finds its own key, and never takes a
 * file that the operator already had for it. A run holds the {@link BackupLock} throughout. Every method
 * fails with {@link CommandException}.
 */
@NullMarked
public final class KeyBackup {
    private final CommandRun run;
    private final String id;
    private final Optional<Path> file;
    private final Optional<Path> passphraseFile;
    private final Runnable confirmNone;

    /** Whether this run's key is in the unfinished file. A file that holds another key must never get the backup's name. */
    private boolean keyIsUnfinished;

    /**
     * @param file null for no backup
     * @param passphraseFile null for a backup that is not encrypted
     * @param confirmNone fails unless the operator accepts that a new key has no backup
     */
    public KeyBackup(
            CommandRun run, String id, @Nullable Path file, @Nullable Path passphraseFile, Runnable confirmNone) {
        this.run = run;
        this.id = id;
        this.file = Optional.ofNullable(run.environment().path(file));
        this.passphraseFile = Optional.ofNullable(run.environment().path(passphraseFile));
        this.confirmNone = confirmNone;
    }

    @Nullable
    String name() {
        return file.map(Path::toString).orElse(null);
    }

    /** Keeps other runs away from the backup. Empty if this run cannot write it. */
    Optional<BackupLock> lock() {
        return file.filter(target -> !run.dryRun() && isInWritableDirectory(target))
                .map(BackupLock::acquire);
    }

    private static boolean isInWritableDirectory(Path target) {
        Path directory = target.getParent();
        return directory != null && Files.isDirectory(directory) && Files.isWritable(directory);
    }

    /** The key of an interrupted run, or else a new one, which is fsynced before it is returned. The caller closes it. */
    SecretSeed newKey(KeyType type) {
        if (file.isEmpty()) {
            confirmNone.run();
            return SecretSeed.random(type, run.environment().random());
        }
        Path target = file.orElseThrow();
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw exists(target);
        }
        if (!isInWritableDirectory(target)) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "the backup cannot be written to " + target + "; nothing was changed",
                    "Give --backup with a file in a directory that this user can write to.");
        }
        Path unfinished = unfinished();
        keyIsUnfinished = !run.dryRun();
        if (Files.exists(unfinished)) {
            run.say("Continuing with the key that an earlier run wrote to " + unfinished + ".");
            return read(unfinished);
        }
        SecretSeed seed = SecretSeed.random(type, run.environment().random());
        try {
            write(seed, unfinished);
        } catch (CommandException e) {
            seed.destroy();
            throw e;
        }
        if (!run.dryRun()) {
            run.say("Generated a key. Until the members have it, its backup is " + unfinished + ".");
        }
        return seed;
    }

    /** The key of a pending rotation from its backup, which the caller closes; empty without {@code --backup}. */
    Optional<SecretSeed> pendingKey(KeyId pending) {
        if (file.isEmpty()) {
            return Optional.empty();
        }
        Path target = file.orElseThrow();
        Optional<SecretSeed> seed = keyIn(target, pending);
        if (seed.isEmpty()) {
            seed = keyIn(unfinished(), pending);
            keyIsUnfinished = seed.isPresent();
        }
        if (seed.isPresent()) {
            return seed;
        }
        throw new CommandException(
                MessageCode.ROTATION_REFUSED,
                pending.chainId() + " already has a pending rotation to key "
                        + ConsensusAddress.of(pending.publicKey()) + ", and " + target
                        + " is not its backup. Only the run that generates a key can back it up",
                "To continue that rotation, omit --backup. To use a different key, first cancel"
                        + " the rotation with --cancel.");
    }

    private Optional<SecretSeed> keyIn(Path from, KeyId wanted) {
        if (Files.exists(from)) {
            SecretSeed seed = read(from);
            if (seed.publicKey().equals(wanted.publicKey())) {
                return Optional.of(seed);
            }
            seed.destroy();
        }
        return Optional.empty();
    }

    /** Gives the backup its name if the run that wrote it was interrupted, and the chain has switched to its key since. */
    void finishAfterSwitch(KeyId key) {
        if (file.isEmpty()) {
            return;
        }
        keyIn(unfinished(), key).ifPresent(seed -> {
            seed.destroy();
            keyIsUnfinished = true;
            finish();
            run.say("The backup is " + file.orElseThrow() + ". Move it off this host.");
        });
    }

    /** Gives the backup its name. Call it when the chain's definition names the key. */
    void finish() {
        if (!keyIsUnfinished) {
            return;
        }
        Path target = file.orElseThrow();
        try {
            Files.move(unfinished(), target);
            DurableFiles.forceDirectory(target.getParent());
        } catch (FileAlreadyExistsException _) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS,
                    "the backup of the new key is still " + unfinished() + ", because " + target + " already exists",
                    "Move " + target + " to another place, and repeat the command.");
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    unfinished() + " cannot be renamed to " + target + ": " + Text.reason(e),
                    "Fix this, and repeat the command.");
        }
    }

    /** A dry run only checks the passphrase file. */
    private void write(SecretSeed seed, Path to) {
        byte[] content = encode(seed);
        try {
            if (!run.dryRun()) {
                DurableFiles.replace(to, content);
            }
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    to + " cannot be written: " + Text.reason(e) + "; no key was sent",
                    e);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private byte[] encode(SecretSeed seed) {
        if (passphraseFile.isEmpty()) {
            return new PrivValidatorKeyFile(seed.publicKey(), seed).encode();
        }
        try (Passphrase passphrase =
                Passphrases.stored(SecretFile.ofThisProcess()).read(passphraseFile.get())) {
            return EncryptedKeyFile.of(seed, passphrase, run.environment().random())
                    .encode();
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
    }

    /** A plain file must not pass for the encrypted backup that the operator asks for now. */
    private SecretSeed read(Path from) {
        SecretFile secrets = SecretFile.ofThisProcess();
        SoftsignKeyFile files = new SoftsignKeyFile(secrets, Passphrases.storedOrTyped(secrets));
        try {
            return passphraseFile.isEmpty() ? files.readAnyForm(from) : files.readEncrypted(from, passphraseFile);
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
    }

    private Path unfinished() {
        Path target = file.orElseThrow();
        return target.resolveSibling(target.getFileName() + "." + id + ".unfinished");
    }

    private static CommandException exists(Path target) {
        return new CommandException(
                MessageCode.FILE_EXISTS,
                target + " already exists and will not be overwritten, and no rotation is pending",
                "For a new rotation, choose a different file with --backup. To rotate to the key"
                        + " in this file, give it with --key.");
    }
}
