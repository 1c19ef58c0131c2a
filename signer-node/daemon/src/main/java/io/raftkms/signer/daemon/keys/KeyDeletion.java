package io.raftkms.signer.daemon.keys;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.signer.admin.api.KeyDeletionReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.KeyOrigin;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The files that the deletion of one key removes from a home. The caller checks that no chain needs them, and keeps
 * pushes, reloads and resharings away. Every method fails with {@link CommandException}.
 *
 * <p>A file outside the home is kept: it may be the node's own key file, or the backup.
 */
public final class KeyDeletion {
    private final KeyInventory inventory;
    private final String address;
    private final Set<Path> doomed = new LinkedHashSet<>();
    private final Set<Path> kept = new LinkedHashSet<>();

    private final Predicate<StoredKey> chosen;
    private final boolean inUse;

    private KeyDeletion(KeyInventory inventory, String address, Predicate<StoredKey> chosen, boolean inUse) {
        this.inventory = inventory;
        this.address = address;
        this.chosen = chosen;
        this.inUse = inUse;
    }

    /**
     * Finds the files, and changes nothing.
     *
     * @param running the configuration in use
     * @param next the configuration that a start would read now
     */
    public static KeyDeletion of(String address, Configuration running, Configuration next, SecretFile secrets) {
        return new KeyDeletion(KeyInventory.read(running, secrets), address, _ -> true, false)
                .find(running, next, secrets);
    }

    /** As {@link #of}, for only the share or only the whole key, while chains sign with the other. */
    public static KeyDeletion ofUnusedForm(
            String address, boolean share, Configuration running, Configuration next, SecretFile secrets) {
        return new KeyDeletion(KeyInventory.read(running, secrets), address, file -> file.isShare() == share, true)
                .find(running, next, secrets);
    }

    private List<StoredKey> filesIn(KeyInventory listed) {
        return listed.of(address).stream().filter(chosen).toList();
    }

    private KeyDeletion find(Configuration running, Configuration next, SecretFile secrets) {
        inventory.unlisted().ifPresent(failure -> {
            throw new CommandException(List.of(failure));
        });
        requireNoTable(inventory, running);
        requireNoTable(KeyInventory.read(next, secrets), next);
        for (StoredKey file : filesIn(inventory)) {
            requireNoOtherKey(file, address, secrets);
            add(file, running.home());
        }
        return this;
    }

    /** A member does not start without a file that its configuration names. */
    private void requireNoTable(KeyInventory listed, Configuration configuration) {
        for (StoredKey file : filesIn(listed)) {
            if (file.origin() == KeyOrigin.CONFIGURED || KeyFileRemoval.isIdentity(file.path(), configuration)) {
                throw new CommandException(
                        MessageCode.KEY_DELETION_REFUSED,
                        "the member's configuration still names " + file.path(),
                        Advice.of(
                                "Delete the table with that path from " + configuration.file() + ", and run: ",
                                Remedy.run("reload")));
            }
        }
    }

    /** The operator's statement covers one key, and a damaged file is listed under its name alone. */
    private static void requireNoOtherKey(StoredKey file, String address, SecretFile secrets) {
        if (file.fault().isEmpty()) {
            return;
        }
        if (file.fault().get().code() == MessageCode.FILE_UNREADABLE) {
            throw new CommandException(List.of(file.fault().get()));
        }
        addressIn(file.path(), secrets).filter(other -> !other.equals(address)).ifPresent(other -> {
            throw new CommandException(
                    MessageCode.KEY_DELETION_REFUSED,
                    file.path() + " contains another key, with address " + other,
                    "Move the file out of the home, and run the command again.");
        });
    }

    private static Optional<String> addressIn(Path file, SecretFile secrets) {
        Stream<KeySettings> whole = Stream.of(SoftsignFormat.values())
                .map(format -> new SoftsignSettings("", List.of(), format, file, Optional.empty(), Optional.empty()));
        return Stream.concat(whole, Stream.of(new ThresholdSettings("", List.of(), file, Optional.empty())))
                .map(form -> StoredKey.read(KeyOrigin.FORMERLY_CONFIGURED, form, Optional.empty(), secrets))
                .flatMap(read -> read.address().stream())
                .findFirst();
    }

    private void add(StoredKey stored, Path home) {
        Path file = stored.path();
        // The directory of the pushed keys is the member's own, even if it is a link to another volume.
        if (stored.origin() != KeyOrigin.PUSHED
                && !KeyFileRemoval.real(file.getParent()).startsWith(KeyFileRemoval.real(home))) {
            kept.add(file);
            return;
        }
        if (Files.isSymbolicLink(file) && Files.exists(file)) {
            Path target = KeyFileRemoval.real(file);
            (target.startsWith(KeyFileRemoval.real(home)) ? doomed : kept).add(target);
        }
        doomed.add(file);
    }

    /** Whether the member has the key, misses it, or has deleted it before. */
    public boolean isKnown() {
        return !inventory.of(address).isEmpty() || inventory.deleted().contains(address);
    }

    /** Empty if no file shows it. */
    public Optional<ConsensusPublicKey> publicKey() {
        return inventory.of(address).stream()
                .flatMap(file -> file.publicKey().stream())
                .findFirst();
    }

    /** Call it before {@link #carryOut}. */
    public KeyDeletionReport report(boolean dryRun) {
        return new KeyDeletionReport(address, dryRun, existing(doomed), existing(kept), inUse);
    }

    private static List<String> existing(Set<Path> files) {
        return files.stream().filter(Files::exists).map(Path::toString).toList();
    }

    /** The files go first. After a crash, the inventory still lists those that are left. */
    public void carryOut() {
        try {
            for (Path file : doomed) {
                KeyFileRemoval.deleteDrafts(file);
                KeyFileRemoval.delete(file);
            }
            for (StoredKey file : filesIn(inventory)) {
                if (file.origin() == KeyOrigin.PUSHED && file.isShare()) {
                    KeyFileRemoval.delete(file.path().resolveSibling(address + ".split"));
                }
            }
            inventory.saveWithout(address);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "key " + address + " cannot be deleted completely: " + PlainCause.of(e),
                    "Fix the cause, and run the command again.");
        }
    }
}
