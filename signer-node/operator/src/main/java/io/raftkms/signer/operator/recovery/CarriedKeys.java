package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Finds the key files of the new members in the survivors' inventories and among the backups. Closing wipes them.
///
/// The first row that applies:
///
/// | key                                        | each new member with keys gets                                    |
/// |--------------------------------------------|-------------------------------------------------------------------|
/// | in a device, or in a file outside the home | only its settings                                                 |
/// | whole, and a survivor has it               | a copy of that file, encrypted or not                             |
/// | in the backups                             | the key, or a share of a new split                                |
/// | the survivors have enough shares to sign   | one of those shares, or an empty file for a repair                |
/// | any other                                  | nothing; a single share would only be in the way of a later split |
final class CarriedKeys implements AutoCloseable {
    /** A survivor's file. An encrypted key may not show its public key. */
    private record OldFile(
            byte[] content, Optional<ConsensusPublicKey> key, Optional<ShareFile> share, boolean encrypted) {}

    private final List<Configuration> survivors;
    private final KeyBackups backups;
    private final int members;
    private final Consumer<String> say;
    private final List<OldFile> read = new ArrayList<>();
    private final Map<Path, List<byte[]>> files = new LinkedHashMap<>();
    private final Set<ConsensusPublicKey> provided = new HashSet<>();
    private final Set<String> missing = new TreeSet<>();
    private final List<KeySettings> unusable = new ArrayList<>();
    private boolean wroteNewFile;

    /**
     * @param survivors those with keys; the new homes get the settings of the first
     * @param members the number of new members with keys
     */
    CarriedKeys(List<Configuration> survivors, KeyBackups backups, int members, Consumer<String> say) {
        this.survivors = survivors;
        this.backups = backups;
        this.members = members;
        this.say = say;
    }

    /**
     * @param signing the keys that are not sealed
     * @param givenSeparately keys that the new homes get in another way
     */
    void find(List<KeyId> signing, List<ChainDefinition> chains, Set<ConsensusPublicKey> givenSeparately)
            throws KeyFaultException {
        for (KeySettings provider : providers()) {
            List<ConsensusPublicKey> candidates = signing.stream()
                    .filter(key -> provider.chainIds().contains(key.chainId()))
                    .map(KeyId::publicKey)
                    .distinct()
                    .toList();
            if (!carry(provider, candidates.size() == 1 ? Optional.of(candidates.getFirst()) : Optional.empty())) {
                unusable.add(provider);
            }
        }
        signing.stream().map(KeyId::chainId).forEach(missing::add);
        providers().forEach(provider -> provider.chainIds().forEach(missing::remove));
        unusable.forEach(provider -> missing.addAll(provider.chainIds()));
        for (ChainDefinition chain :
                chains.stream().filter(defined -> !defined.removed()).toList()) {
            boolean hasNext =
                    chain.rotated().isPresent() && carry(chain.rotated().get());
            if (carry(chain) || hasNext) {
                missing.remove(chain.id());
            } else {
                missing.add(chain.id());
            }
        }
        carryUnused(chains, givenSeparately);
        if (wroteNewFile && !backups.encrypts() && read.stream().anyMatch(OldFile::encrypted)) {
            throw KeyBackups.needsPassphrase("the survivor's key files are encrypted, so the new ones must be too");
        }
    }

    /** By its path in a home, the content of a file for each member with keys. */
    Map<Path, List<byte[]>> files() {
        return files;
    }

    /** The chains for which the new homes have no key. */
    Set<String> missing() {
        return missing;
    }

    /** The tables under {@code [providers]} whose file the new homes lack. */
    List<KeySettings> unusable() {
        return unusable;
    }

    private List<KeySettings> providers() {
        return survivors.isEmpty() ? List.of() : survivors.getFirst().keys();
    }

    /** @param enrolled the key of the provider's chains, if they have only one */
    private boolean carry(KeySettings provider, Optional<ConsensusPublicKey> enrolled) throws KeyFaultException {
        return switch (provider) {
            case SoftsignSettings whole -> carryFile(whole.path(), whole.format(), /* isWhole= */ true, enrolled);
            case ThresholdSettings share ->
                carryFile(share.path(), SoftsignFormat.BASE64, /* isWhole= */ false, enrolled);
            case DeviceSettings device -> {
                device.use().publicKey().or(() -> enrolled).ifPresent(provided::add);
                yield true;
            }
        };
    }

    private boolean carryFile(Path file, SoftsignFormat format, boolean isWhole, Optional<ConsensusPublicKey> enrolled)
            throws KeyFaultException {
        Path home = survivors.getFirst().home();
        if (!file.startsWith(home)) {
            say.accept(
                    "warning: " + file + " is outside the survivor's home, so it is not copied. Each new member needs"
                            + " its own file at that path.");
            enrolled.ifPresent(provided::add);
            return true;
        }
        Path place = home.relativize(file);
        List<OldFile> old = oldFiles(place, format);
        Optional<ConsensusPublicKey> key =
                old.stream().flatMap(found -> found.key().stream()).findFirst().or(() -> enrolled);
        boolean carried = isWhole
                ? whole(place, old, key, format)
                : key.isPresent() && shared(place, old, key.get(), Optional.empty());
        key.filter(_ -> carried).ifPresent(provided::add);
        return carried;
    }

    private boolean carry(ChainDefinition chain) throws KeyFaultException {
        ConsensusPublicKey key = chain.key().publicKey();
        if (provided.contains(key)) {
            return true;
        }
        Path place = PushedKeys.fileIn(Path.of(""), key, chain.threshold() != null);
        SoftsignFormat format = SoftsignKey.formatOf(key.type());
        List<OldFile> old = oldFiles(place, format);
        if (chain.threshold() == null && old.isEmpty() && hasDeviceOfUnknownKey()) {
            // A backup must not turn a key in a device into a key in a file.
            say.accept("note: the key of " + chain.id() + " is expected in a device of the survivor's configuration");
            return true;
        }
        return (chain.threshold() == null
                        ? whole(place, old, Optional.of(key), format)
                        : shared(place, old, key, Optional.of(chain.threshold())))
                && provided.add(key);
    }

    /** Carries the stored keys that no chain uses. The new members get them as pushed keys. */
    private void carryUnused(List<ChainDefinition> chains, Set<ConsensusPublicKey> givenSeparately)
            throws KeyFaultException {
        Map<ConsensusPublicKey, List<StoredKey>> byKey = new LinkedHashMap<>();
        for (Configuration survivor : survivors) {
            for (StoredKey file :
                    KeyInventory.read(survivor, SecretFile.ofThisProcess()).keys()) {
                if (hasOwnPassphrase(file, survivor)) {
                    say.accept("warning: not copied: " + file.path() + ", which no chain uses, has a passphrase of"
                            + " its own. If you need the key, keep that file and its passphrase.");
                } else if (!file.isConfigured() && file.publicKey().isPresent()) {
                    byKey.computeIfAbsent(file.publicKey().get(), _ -> new ArrayList<>())
                            .add(file);
                } else if (!file.isConfigured()) {
                    file.fault().ifPresent(fault -> say.accept("warning: not copied: " + fault.detail()));
                }
            }
        }
        for (ChainDefinition chain : chains) {
            if (!chain.removed()) {
                byKey.remove(chain.key().publicKey());
                chain.rotated().ifPresent(after -> byKey.remove(after.key().publicKey()));
            }
        }
        byKey.keySet().removeAll(provided);
        byKey.keySet().removeAll(givenSeparately);
        for (Map.Entry<ConsensusPublicKey, List<StoredKey>> stored : byKey.entrySet()) {
            carryUnused(stored.getKey(), stored.getValue());
        }
    }

    /** Among the pushed keys, a file that their passphrase does not open would block every later push. */
    private static boolean hasOwnPassphrase(StoredKey file, Configuration survivor) {
        Optional<Path> ofPushedKeys = survivor.pushedKeys().passphraseFile();
        return !file.isConfigured()
                && !file.isPushed()
                && file.encrypted()
                && (ofPushedKeys.isEmpty() || !ofPushedKeys.equals(file.passphraseFile()));
    }

    private void carryUnused(ConsensusPublicKey key, List<StoredKey> stored) throws KeyFaultException {
        boolean split = stored.stream().anyMatch(StoredKey::isShare);
        Path place = PushedKeys.fileIn(Path.of(""), key, split);
        List<OldFile> old = new ArrayList<>();
        for (StoredKey file : stored) {
            SoftsignFormat format = switch (file.settings()) {
                case SoftsignSettings whole -> whole.format();
                case ThresholdSettings _, DeviceSettings _ -> SoftsignFormat.BASE64;
            };
            Optional<OldFile> found = oldFile(file.path(), format);
            if (found.isPresent()) {
                old.add(file.isShare() || file.encrypted() ? found.get() : asPushed(found.get(), format, file.path()));
            }
        }
        boolean carried = split
                ? shared(place, old, key, Optional.empty())
                : whole(place, old, Optional.of(key), SoftsignKey.formatOf(key.type()));
        if (!carried) {
            say.accept(
                    "warning: key " + ConsensusAddress.of(key) + ", which no chain uses, is not carried over, because"
                            + " the survivors have too few shares. If you need the key, keep "
                            + stored.getFirst().path() + " or add its backup to --keys.");
        }
    }

    /** A pushed key has the format of its type, whatever its table has said. */
    private OldFile asPushed(OldFile plain, SoftsignFormat format, Path path) throws KeyFaultException {
        try (SecretSeed seed = SoftsignKey.parse(format, plain.content())) {
            OldFile pushed = new OldFile(SoftsignKey.encode(seed), plain.key(), Optional.empty(), false);
            read.add(pushed);
            return pushed;
        } catch (FileFormatException e) {
            throw KeyFaultException.of(path, e);
        }
    }

    private boolean hasDeviceOfUnknownKey() {
        return providers().stream()
                .anyMatch(provider -> provider instanceof DeviceSettings device
                        && device.use().publicKey().isEmpty()
                        && device.chainIds().isEmpty());
    }

    private boolean whole(Path place, List<OldFile> old, Optional<ConsensusPublicKey> key, SoftsignFormat format)
            throws KeyFaultException {
        Optional<OldFile> copy = old.stream()
                .filter(file -> file.share().isEmpty()
                        && (file.key().isEmpty() || file.key().equals(key)))
                .findFirst();
        if (copy.isPresent()) {
            files.put(place, Collections.nCopies(members, copy.get().content()));
        } else if (key.filter(backups::has).isPresent()) {
            files.put(place, backups.copies(key.get(), format, members));
            wroteNewFile = true;
        }
        return files.containsKey(place);
    }

    /** @param defined the definition's threshold, which a resharing does not update */
    private boolean shared(Path place, List<OldFile> old, ConsensusPublicKey key, Optional<Integer> defined)
            throws KeyFaultException {
        Map<Integer, OldFile> byIndex = new LinkedHashMap<>();
        old.forEach(file -> file.share()
                .filter(share -> share.publicKey().equals(key) && share.index() > 0)
                .ifPresent(share -> byIndex.putIfAbsent(share.index(), file)));
        int threshold = old.stream()
                .flatMap(file -> file.share().stream())
                .map(ShareFile::threshold)
                .max(Comparator.naturalOrder())
                .or(() -> defined)
                .orElse(Integer.MAX_VALUE);
        if (threshold > members || (!backups.has(key) && byIndex.size() < threshold)) {
            return false;
        }
        List<byte[]> shares = new ArrayList<>(
                backups.has(key)
                        ? backups.shares(key, threshold, members)
                        : byIndex.values().stream()
                                .limit(members)
                                .map(OldFile::content)
                                .toList());
        wroteNewFile |= backups.has(key) || shares.size() < members;
        while (shares.size() < members) {
            shares.add(backups.shareFile(key, threshold, List.of(), shares.size()));
        }
        files.put(place, shares);
        return true;
    }

    private List<OldFile> oldFiles(Path place, SoftsignFormat format) {
        return survivors.stream()
                .flatMap(survivor -> oldFile(survivor.home().resolve(place), format).stream())
                .toList();
    }

    private Optional<OldFile> oldFile(Path file, SoftsignFormat format) {
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        try {
            OldFile found = SecretFile.ofThisProcess()
                    .readUnchecked(file, FileKind.CONSENSUS_KEY, content -> parse(content, format));
            read.add(found);
            return Optional.of(found);
        } catch (KeyFaultException e) {
            say.accept("warning: not copied: " + e.failure().detail());
            return Optional.empty();
        }
    }

    private static OldFile parse(byte[] content, SoftsignFormat format) throws FileFormatException {
        if (ShareFile.isShareFile(content)) {
            ShareFile share = ShareFile.parse(content);
            return new OldFile(
                    content.clone(),
                    Optional.of(share.publicKey()),
                    Optional.of(share),
                    share.salt().isPresent());
        }
        if (EncryptedKeyFile.isEncryptedKey(content)) {
            return new OldFile(content.clone(), EncryptedKeyFile.parse(content).publicKey(), Optional.empty(), true);
        }
        try (SecretSeed seed = SoftsignKey.parse(format, content)) {
            return new OldFile(content.clone(), Optional.of(seed.publicKey()), Optional.empty(), false);
        }
    }

    @Override
    public void close() {
        read.forEach(file -> Arrays.fill(file.content(), (byte) 0));
        files.values().forEach(copies -> copies.forEach(content -> Arrays.fill(content, (byte) 0)));
    }
}
