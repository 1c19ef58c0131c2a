package io.raftkms.signer.daemon.member;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Problem;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.report.StoredKeyFacts;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.ThresholdKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The {@link KeyInventory} of a running member, compared with its chains. The shares of keys without a chain are open, so
 * that they are refreshed and repaired like all others; they sign nothing. Whole keys without a chain stay closed.
 * Immutable.
 *
 * @param named addresses of the keys that the chains name, also for a pending rotation
 * @param unusedShares by public key, the open shares that belong to no chain
 * @param warnings one problem for each file that a restart could not open, and for each unused form
 */
record OpenInventory(
        LoadedChains chains,
        KeyInventory inventory,
        Set<String> named,
        Map<ByteString, VerifiedKey> unusedShares,
        List<UnusedForm> unusedForms,
        List<StoredKeyFacts> facts,
        List<Problem> warnings) {

    /**
     * Reads from the disk.
     *
     * @param open share files that are open already. Two objects for one file would not see each other's changes
     */
    static OpenInventory read(LoadedChains chains, List<ShareKeyFile> open, SecretFile secrets, KeyStores stores) {
        Set<String> inDevices = new TreeSet<>();
        chains.file().ring().keys().stream()
                .filter(key -> key.share().isEmpty() && !key.traits().equals(KeyTraits.IN_MEMORY))
                .forEach(key -> inDevices.add(address(key.publicKey())));
        KeyInventory inventory =
                KeyInventory.read(chains.file().configuration(), secrets).heldElsewhere(inDevices);

        Set<String> named = new HashSet<>();
        chains.byId().keySet().forEach(key -> named.add(address(key.publicKey())));
        Stream.concat(chains.definedKeys().values().stream(), chains.nextKeys().values().stream())
                .forEach(key -> named.add(address(key.id().publicKey())));

        List<Problem> warnings = new ArrayList<>();
        inventory.unlisted().map(OpenInventory::problem).ifPresent(warnings::add);
        for (StoredKey file : inventory.files()) {
            if (!isWatched(file, chains)) {
                KeyInventory.trouble(file).map(OpenInventory::problem).ifPresent(warnings::add);
            }
        }

        Map<ByteString, VerifiedKey> unusedShares = new LinkedHashMap<>();
        Map<String, StoredKeyFacts> facts = new TreeMap<>();
        for (StoredKey file : inventory.keys()) {
            String address = file.address().orElseThrow();
            boolean used = named.contains(address);
            if (!used
                    && file.isShare()
                    && file.fault().isEmpty()
                    && !chains.file().configuration().isKeyless()) {
                try {
                    ShareKeyFile share = openShare(file, chains, open, stores);
                    unusedShares.put(
                            share.publicKey().bytes(), new VerifiedKey(new ThresholdKey(share), share.publicKey()));
                } catch (KeyFaultException e) {
                    warnings.add(problem(e.failure()));
                }
            }
            String form = file.isShare() ? StoredKeyFacts.SHARE : StoredKeyFacts.WHOLE;
            facts.put(address, new StoredKeyFacts(address, file.hasSecret() ? form : StoredKeyFacts.NOTHING, used));
        }
        List<UnusedForm> unusedForms = UnusedForm.in(chains, inventory);
        for (UnusedForm form : unusedForms) {
            warnings.add(form.warning());
            if (form.isShare()) {
                facts.put(form.address(), new StoredKeyFacts(form.address(), StoredKeyFacts.WHOLE, true));
            }
        }
        // A file that OpenSSL has encrypted shows its key only when it is open.
        chains.file().ring().keys().stream()
                .map(key -> address(key.publicKey()))
                .forEach(address -> facts.putIfAbsent(
                        address, new StoredKeyFacts(address, StoredKeyFacts.WHOLE, named.contains(address))));
        inventory
                .deleted()
                .forEach(address -> facts.put(
                        address, new StoredKeyFacts(address, StoredKeyFacts.DELETED, named.contains(address))));
        inDevices.forEach(address ->
                facts.put(address, new StoredKeyFacts(address, StoredKeyFacts.DEVICE, named.contains(address))));
        return new OpenInventory(
                chains, inventory, named, unusedShares, unusedForms, List.copyOf(facts.values()), warnings);
    }

    /** The threshold keys report the share files that chains use, and write them back. */
    private static boolean isWatched(StoredKey file, LoadedChains chains) {
        return chains.byId().values().stream()
                .flatMap(key -> key.share().stream())
                .anyMatch(share ->
                        share.path().equals(file.path()) && !share.shares().isEmpty());
    }

    private static ShareKeyFile openShare(
            StoredKey file, LoadedChains chains, List<ShareKeyFile> open, KeyStores stores) throws KeyFaultException {
        // A chain that is added later takes the object of the provider.
        Stream<ShareKeyFile> ofProviders = chains.file().ring().keys().stream().flatMap(key -> key.share().stream());
        Optional<ShareKeyFile> known = Stream.concat(ofProviders, open.stream())
                .filter(share -> share.path().equals(file.path()) && share.isOnDisk())
                .findFirst();
        return known.isPresent() ? known.get() : stores.read((ThresholdSettings) file.settings());
    }

    private static Problem problem(Failure failure) {
        return failure.code().seen("a stored key will not open after a restart: " + failure.detail(), failure.advice());
    }

    private static String address(ConsensusPublicKey key) {
        return ConsensusAddress.of(key).hex();
    }

    /** One file for each key that no chain names. */
    List<StoredKey> unused() {
        return inventory.keys().stream()
                .filter(file -> !named.contains(file.address().orElseThrow()))
                .toList();
    }

    /** One for each threshold key. */
    List<ShareKeyFile> shareFiles() {
        return Stream.concat(chains.byId().values().stream(), unusedShares.values().stream())
                .flatMap(key -> key.share().stream())
                .distinct()
                .toList();
    }
}
