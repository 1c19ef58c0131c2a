package io.raftkms.signer.cli.chain;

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
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.operator.chain.BackupLock;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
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
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * The backup of a key that {@code chain rotate} generates. The key is first written to {@code FILE.ID.unfinished}, and gets
 * the name {@code FILE} when the chain's definition names it. So a repeated command finds its own key, and never takes a
 * file that the operator already had for it. A run holds the {@link BackupLock} throughout. Every method
 * fails with {@link CommandException}.
 */
final class KeyBackup {
    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "Write the new key to this file (mode 0600). An existing file is never overwritten. Without a"
                    + " passphrase, the file has the format of a priv_validator_key.json.")
    private Path file;

    @Option(
            names = "--backup-passphrase-file",
            paramLabel = "FILE",
            description = "Encrypt the backup with the passphrase in this file.")
    private Path passphraseFile;

    @Option(names = "--no-backup", description = "Do not write a backup. The new key then exists only on the members.")
    private boolean declined;

    /** Whether this run's key is in the unfinished file. A file that holds another key must never get the backup's name. */
    private boolean keyIsUnfinished;

    /** @param generates whether the command line lets the command generate a key */
    void check(BaseCommand command, boolean generates) {
        command.require(file == null || !declined, "give --backup or --no-backup, not both");
        command.require(file != null || passphraseFile == null, "--backup-passphrase-file needs --backup");
        command.require(
                generates || (file == null && !declined),
                "--backup and --no-backup are only for a key that this command generates");
    }

    /** The backup; empty without {@code --backup}. */
    Optional<Path> file(Environment environment) {
        return Optional.ofNullable(environment.path(file));
    }

    /** Keeps other runs away from the backup. Empty if this run cannot write it. */
    Optional<BackupLock> lock(Environment environment, boolean dryRun) {
        return file(environment)
                .filter(target -> !dryRun && isInWritableDirectory(target))
                .map(BackupLock::acquire);
    }

    private static boolean isInWritableDirectory(Path target) {
        Path directory = target.getParent();
        return directory != null && Files.isDirectory(directory) && Files.isWritable(directory);
    }

    /** The key of an interrupted run, or else a new one, which is fsynced before it is returned. The caller closes it. */
    SecretSeed newKey(Environment environment, String id, KeyType type, boolean dryRun, Consumer<String> say) {
        if (file == null) {
            requireDeclined(dryRun, say);
            return SecretSeed.random(type, environment.random());
        }
        Path target = environment.path(file);
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw exists(target);
        }
        if (!isInWritableDirectory(target)) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "the backup cannot be written to " + target + "; nothing was changed",
                    "Give --backup with a file in a directory that this user can write to.");
        }
        Path unfinished = unfinished(environment, id);
        keyIsUnfinished = !dryRun;
        if (Files.exists(unfinished)) {
            say.accept("Continuing with the key that an earlier run wrote to " + unfinished + ".");
            return read(environment, unfinished);
        }
        SecretSeed seed = SecretSeed.random(type, environment.random());
        try {
            write(environment, seed, unfinished, dryRun);
        } catch (CommandException e) {
            seed.destroy();
            throw e;
        }
        if (!dryRun) {
            say.accept("Generated a key. Until the members have it, its backup is " + unfinished + ".");
        }
        return seed;
    }

    /** The key of a pending rotation from its backup, which the caller closes; empty without {@code --backup}. */
    Optional<SecretSeed> pendingKey(Environment environment, KeyId pending) {
        if (file == null) {
            return Optional.empty();
        }
        Path target = environment.path(file);
        Optional<SecretSeed> seed = keyIn(environment, target, pending);
        if (seed.isEmpty()) {
            seed = keyIn(environment, unfinished(environment, pending.chainId()), pending);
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

    private Optional<SecretSeed> keyIn(Environment environment, Path from, KeyId wanted) {
        if (Files.exists(from)) {
            SecretSeed seed = read(environment, from);
            if (seed.publicKey().equals(wanted.publicKey())) {
                return Optional.of(seed);
            }
            seed.destroy();
        }
        return Optional.empty();
    }

    /** Gives the backup its name if the run that wrote it was interrupted, and the chain has switched to its key since. */
    void finishAfterSwitch(Environment environment, KeyId key, Consumer<String> say) {
        if (file == null) {
            return;
        }
        keyIn(environment, unfinished(environment, key.chainId()), key).ifPresent(seed -> {
            seed.destroy();
            keyIsUnfinished = true;
            finish(environment, key.chainId());
            say.accept("The backup is " + environment.path(file) + ". Move it off this host.");
        });
    }

    /** Gives the backup its name. Call it when the chain's definition names the key. */
    void finish(Environment environment, String id) {
        if (!keyIsUnfinished) {
            return;
        }
        Path target = environment.path(file);
        try {
            Files.move(unfinished(environment, id), target);
            DurableFiles.forceDirectory(target.getParent());
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS,
                    "the backup of the new key is still " + unfinished(environment, id) + ", because " + target
                            + " already exists",
                    "Move " + target + " to another place, and repeat the command.");
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    unfinished(environment, id) + " cannot be renamed to " + target + ": " + Text.reason(e),
                    "Fix this, and repeat the command.");
        }
    }

    private void requireDeclined(boolean dryRun, Consumer<String> say) {
        if (declined) {
            return;
        }
        if (dryRun) {
            say.accept("note: without --backup or --no-backup, the command asks whether to continue without a"
                    + " backup");
            return;
        }
        new TerminalQuestion(MessageCode.ROTATION_REFUSED, "--backup or --no-backup")
                .require(
                        "no backup",
                        "Without a backup, the new key is lost if the members' disks are lost."
                                + " Repeat the command with --backup FILE, or type \"no backup\" to continue: ",
                        "\"no backup\"; nothing was changed");
    }

    /** A dry run only checks the passphrase file. */
    private void write(Environment environment, SecretSeed seed, Path to, boolean dryRun) {
        byte[] content = encode(environment, seed);
        try {
            if (!dryRun) {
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

    private byte[] encode(Environment environment, SecretSeed seed) {
        if (passphraseFile == null) {
            return new PrivValidatorKeyFile(seed.publicKey(), seed).encode();
        }
        try (Passphrase passphrase =
                Passphrases.stored(SecretFile.ofThisProcess()).read(environment.path(passphraseFile))) {
            return EncryptedKeyFile.of(seed, passphrase, environment.random()).encode();
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
    }

    /** A plain file must not pass for the encrypted backup that the operator asks for now. */
    private SecretSeed read(Environment environment, Path from) {
        SecretFile secrets = SecretFile.ofThisProcess();
        SoftsignKeyFile files = new SoftsignKeyFile(secrets, Passphrases.storedOrTyped(secrets));
        try {
            return passphraseFile == null
                    ? files.readAnyForm(from)
                    : files.readEncrypted(from, Optional.of(environment.path(passphraseFile)));
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
    }

    private Path unfinished(Environment environment, String id) {
        Path target = environment.path(file);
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
