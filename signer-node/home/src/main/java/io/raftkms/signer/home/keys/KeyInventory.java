package io.raftkms.signer.home.keys;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.home.keys.InventoryRecord.Seen;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Every key file and share file of a home, whether a chain uses its key or not. Reading needs no passphrase, changes
/// nothing, and works beside a running member. Immutable.
///
/// | File                                 | How long it is listed           |
/// |--------------------------------------|---------------------------------|
/// | a table under `[providers]` names it | as long as the table exists     |
/// | its table was deleted                | as long as the file has the key |
/// | it is in `pushed-keys/`              | until `key delete`              |
///
/// If a pushed file disappears, it is listed as missing, unless the member has the key in another place.
public final class KeyInventory {
    private static final Pattern PUSHED_NAME = Pattern.compile("([0-9A-F]{40})(?:-compressed)?\\.(key|share)");

    private final Configuration configuration;
    private final InventoryRecord record;
    private final List<StoredKey> files;
    private final Optional<Failure> unlisted;

    private KeyInventory(
            Configuration configuration, InventoryRecord record, List<StoredKey> files, Optional<Failure> unlisted) {
        this.configuration = configuration;
        this.record = record;
        this.files = List.copyOf(files);
        this.unlisted = unlisted;
    }

    /** Reads every file. A file that cannot be read is listed with its fault. */
    public static KeyInventory read(Configuration configuration, SecretFile secrets) {
        InventoryRecord record = InventoryRecord.read(configuration);
        Path home = configuration.home();
        Map<Path, Seen> seen = new TreeMap<>();
        record.files().forEach(one -> seen.put(home.resolve(one.path()), one));

        Map<Path, StoredKey> found = new LinkedHashMap<>();
        for (SoftsignSettings key : configuration.keyFiles()) {
            found.put(key.path(), configured(key, seen.get(key.path()), secrets));
        }
        for (ThresholdSettings share : configuration.shareFiles()) {
            found.put(share.path(), configured(share, seen.get(share.path()), secrets));
        }

        Set<Path> pushed = new TreeSet<>(seen.keySet());
        pushed.removeIf(file -> !seen.get(file).pushed());
        Optional<Failure> unlisted = Optional.empty();
        try {
            pushed.addAll(PushedKeys.filesIn(configuration));
        } catch (KeyFaultException e) {
            unlisted = Optional.of(e.failure());
        }
        Optional<Path> passphrase = PushedKeys.passphraseFile(configuration, secrets);
        pushed.forEach(file -> pushed(file, passphrase, secrets).ifPresent(key -> found.putIfAbsent(file, key)));

        seen.forEach((file, one) -> {
            if (!one.pushed() && found.keySet().stream().noneMatch(other -> isSameFile(file, other))) {
                StoredKey left = StoredKey.read(
                        KeyOrigin.FORMERLY_CONFIGURED, one.settings(home), Optional.of(one.address()), secrets);
                // The path may have been used for something else since.
                boolean unknown = left.fault()
                        .filter(fault -> fault.code() == MessageCode.FILE_UNREADABLE)
                        .isPresent();
                if (left.isOf(one.address()) && (left.publicKey().isPresent() || unknown)) {
                    found.put(file, left);
                }
            }
        });

        Set<String> present = new HashSet<>();
        found.values().stream()
                .filter(key -> !key.isMissing())
                .forEach(key -> key.address().ifPresent(present::add));
        return new KeyInventory(configuration, record, List.copyOf(found.values()), unlisted).heldElsewhere(present);
    }

    private static StoredKey configured(KeySettings settings, Seen before, SecretFile secrets) {
        return StoredKey.read(
                KeyOrigin.CONFIGURED, settings, Optional.ofNullable(before).map(Seen::address), secrets);
    }

    private static Optional<StoredKey> pushed(Path file, Optional<Path> passphrase, SecretFile secrets) {
        Matcher name = PUSHED_NAME.matcher(file.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        KeySettings settings = name.group(2).equals("share")
                ? new ThresholdSettings(file.toString(), List.of(), file, passphrase)
                : new SoftsignSettings(
                        file.toString(), List.of(), SoftsignFormat.BASE64, file, passphrase, Optional.empty());
        return Optional.of(StoredKey.read(KeyOrigin.PUSHED, settings, Optional.of(name.group(1)), secrets));
    }

    private static boolean isSameFile(Path one, Path other) {
        try {
            return one.equals(other) || one.toRealPath().equals(other.toRealPath());
        } catch (IOException _) {
            return false;
        }
    }

    /** The configured files first, then the pushed ones, then those whose table was deleted. */
    public List<StoredKey> files() {
        return files;
    }

    /** The files of one key, in the order of {@link #files}. */
    public List<StoredKey> of(String address) {
        return files.stream().filter(file -> file.isOf(address)).toList();
    }

    /** One file for each key: the first that exists, and a share before a whole key. */
    public List<StoredKey> keys() {
        Map<String, StoredKey> byAddress = new LinkedHashMap<>();
        for (StoredKey file : files) {
            file.address()
                    .ifPresent(address -> byAddress.merge(
                            address,
                            file,
                            (first, later) ->
                                    first.isMissing() || (later.isShare() && !first.isShare()) ? later : first));
        }
        return List.copyOf(byAddress.values());
    }

    /** Why {@code pushed-keys/} cannot be listed; empty if it can, or does not exist. */
    public Optional<Failure> unlisted() {
        return unlisted;
    }

    /** Addresses of the keys that the operator has deleted here, and has not given to this member again. */
    public Set<String> deleted() {
        Set<String> deleted = new TreeSet<>(record.deleted());
        files.forEach(file -> file.address().ifPresent(deleted::remove));
        return deleted;
    }

    /** No longer misses the pushed files of these keys, which the member has in another file or in a device. */
    public KeyInventory heldElsewhere(Set<String> addresses) {
        List<StoredKey> left = files.stream()
                .filter(file -> !(file.origin() == KeyOrigin.PUSHED
                        && file.isMissing()
                        && addresses.contains(file.address().orElseThrow())))
                .toList();
        return new KeyInventory(configuration, record, left, unlisted);
    }

    /** Remembers these files for later readings. Only the member that has locked {@code data/} may call it. */
    public void save() throws IOException {
        save(files, deleted());
    }

    /** Remembers that the operator has deleted a key, so that it is neither missed nor pushed here again. */
    public void saveWithout(String address) throws IOException {
        Set<String> deleted = deleted();
        deleted.add(address);
        save(files.stream().filter(file -> !file.isOf(address)).toList(), deleted);
    }

    private void save(List<StoredKey> kept, Set<String> deleted) throws IOException {
        Path home = configuration.home();
        Stream<Seen> listed = kept.stream()
                .filter(file -> file.address().isPresent())
                .filter(file -> file.hasSecret() || file.fault().isPresent() || file.origin() != KeyOrigin.PUSHED)
                .map(file -> Seen.of(file, home));
        // A file without a table may be on a volume that is not mounted now.
        Stream<Seen> absent = record.files().stream()
                .filter(one -> !one.pushed() && !deleted.contains(one.address()))
                .filter(one -> files.stream().noneMatch(file -> file.path().equals(home.resolve(one.path()))))
                .filter(one -> Files.notExists(home.resolve(one.path())));
        InventoryRecord next = new InventoryRecord(Stream.concat(listed, absent).toList(), List.copyOf(deleted));
        if (!next.equals(record)) {
            next.write(configuration);
        }
    }

    /** The fault of a file that no table names, with the way to get the file back. */
    public static Optional<Failure> trouble(StoredKey file) {
        if (file.origin() == KeyOrigin.CONFIGURED) {
            return file.fault();
        }
        String address = file.address().orElseThrow();
        return file.fault()
                .map(fault -> fault.code() != MessageCode.KEY_MISSING && fault.code() != MessageCode.KEY_DAMAGED
                        ? fault
                        : Failure.of(
                                fault.code(),
                                fault.detail(),
                                (file.isMissing() ? "Restore" : "Move the file out of the home. Then restore")
                                        + " it with " + Remedy.named("chain push") + " on a member that has the key,"
                                        + " or from your backup with " + Remedy.named("chain add --key")
                                        + ". If no chain needs the key, run " + Remedy.named("key delete " + address)));
    }
}
