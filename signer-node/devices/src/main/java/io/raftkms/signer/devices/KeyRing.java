package io.raftkms.signer.devices;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ThresholdKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The consensus keys of this member, by chain. A key may sign on several chains, and a chain may have several keys; in
 * that case a validator node's {@code key = "NAME"} selects one. Every key from this ring verifies its own signatures.
 */
public final class KeyRing implements AutoCloseable {
    /** How long a start waits for all devices together while other keys could sign. */
    static final Duration GRACE = Duration.ofMillis(500);

    private record Place(String name, VerifiedKey key) {}

    private final Map<ConsensusPublicKey, VerifiedKey> keys = new LinkedHashMap<>();
    private final Map<String, List<Place>> places = new HashMap<>();
    private final List<KeyFaultException> unopened = new ArrayList<>();

    private KeyRing() {}

    /**
     * Opens every key.
     *
     * @throws KeyFaultException for the first key that cannot be used, and if a chain has the same key twice; the keys
     *     that were opened before are closed
     */
    public static KeyRing load(List<KeySettings> all, KeyStores store) throws KeyFaultException {
        return load(all, store, _ -> false, WaitingForDevices.NOBODY);
    }

    /**
     * Opens all devices at the same time.
     *
     * @param dispensable the keys whose faults are only listed in {@link #unopened}
     */
    public static KeyRing load(
            List<KeySettings> all, KeyStores store, Predicate<KeySettings> dispensable, WaitingForDevices waiting)
            throws KeyFaultException {
        KeyRing ring = new KeyRing();
        Map<Integer, DeviceConsensusKey.Opening> devices = new HashMap<>();
        Map<Integer, KeyFaultException> unusable = new HashMap<>();
        try {
            for (int i = 0; i < all.size(); i++) {
                if (all.get(i) instanceof DeviceSettings device) {
                    try {
                        devices.put(i, store.begin(device));
                    } catch (KeyFaultException e) {
                        unusable.put(i, e);
                    }
                }
            }
            boolean hasFiles = devices.size() + unusable.size() < all.size();
            CompletableFuture<Void> impatient = impatience(waiting, hasFiles, devices.values());
            for (int i = 0; i < all.size(); i++) {
                KeySettings settings = all.get(i);
                ConsensusKey opened;
                try {
                    if (unusable.containsKey(i)) {
                        throw unusable.get(i);
                    }
                    opened = devices.containsKey(i) ? devices.remove(i).finish(impatient) : store.open(settings);
                } catch (KeyFaultException e) {
                    if (!dispensable.test(settings)) {
                        throw e;
                    }
                    ring.unopened.add(e);
                    continue;
                }
                ring.add(settings, opened);
            }
            return ring;
        } catch (KeyFaultException | RuntimeException e) {
            devices.values().forEach(DeviceConsensusKey.Opening::abandon);
            ring.close();
            throw e;
        }
    }

    /** Completes when the devices have kept other keys waiting for long enough. */
    private static CompletableFuture<Void> impatience(
            WaitingForDevices waiting, boolean hasFiles, Collection<DeviceConsensusKey.Opening> devices) {
        CompletableFuture<Void> impatient = new CompletableFuture<>();
        Runnable hurry = () -> {
            CompletableFuture<Void> unused = impatient.completeOnTimeout(null, GRACE.toNanos(), TimeUnit.NANOSECONDS);
        };
        if (devices.isEmpty()) {
            return impatient;
        }
        switch (waiting) {
            case NOBODY -> {}
            case OTHER_CHAINS -> hurry.run();
            case OTHER_KEYS -> {
                if (hasFiles) {
                    hurry.run();
                } else {
                    devices.forEach(device -> device.whenOpen(hurry));
                }
            }
        }
        return impatient;
    }

    private void add(KeySettings settings, ConsensusKey opened) throws KeyFaultException {
        ConsensusPublicKey publicKey = opened.publicKey();
        VerifiedKey key = keys.get(publicKey);
        if (key != null && key.share().isPresent() != (opened instanceof ThresholdKey)) {
            opened.close();
            throw new KeyFaultException(
                    MessageCode.CONFIGURATION_CONFLICT,
                    "this member has both the whole key " + ConsensusAddress.of(publicKey) + " and a share of it");
        }
        if (key == null) {
            key = new VerifiedKey(opened, publicKey);
            keys.put(publicKey, key);
        } else {
            opened.close();
        }
        for (String chainId : settings.chainIds()) {
            requireNew(chainId, settings.name(), publicKey);
            places.computeIfAbsent(chainId, _ -> new ArrayList<>()).add(new Place(settings.name(), key));
        }
    }

    /** Compares addresses: the compressed and the uncompressed form of one key are the same validator. */
    private void requireNew(String chainId, String name, ConsensusPublicKey publicKey) throws KeyFaultException {
        for (Place place : placesOf(chainId)) {
            if (ConsensusAddress.of(place.key.publicKey()).equals(ConsensusAddress.of(publicKey))) {
                throw new KeyFaultException(
                        MessageCode.CONFIGURATION_CONFLICT,
                        "chain " + chainId + " has the key with address " + ConsensusAddress.of(publicKey)
                                + " twice: in " + place.name + " and " + name);
            }
        }
    }

    public Collection<VerifiedKey> keys() {
        return List.copyOf(keys.values());
    }

    /** Why dispensable keys are missing. */
    public List<KeyFaultException> unopened() {
        return List.copyOf(unopened);
    }

    /** The key with this public key, whichever chains its provider names. */
    public Optional<VerifiedKey> withPublicKey(ConsensusPublicKey publicKey) {
        return Optional.ofNullable(keys.get(publicKey));
    }

    /** The keys of a chain, in the order of the configuration; empty if the chain has none. */
    public List<VerifiedKey> keysOf(String chainId) {
        return placesOf(chainId).stream().map(Place::key).toList();
    }

    /**
     * Returns the only key of a chain.
     *
     * @throws KeyFaultException if there is none, or several
     */
    public VerifiedKey only(String chainId) throws KeyFaultException {
        List<Place> found = placesOf(chainId);
        if (found.size() > 1) {
            throw new KeyFaultException(
                    MessageCode.CONFIGURATION_AMBIGUOUS_KEY,
                    "chain " + chainId + " has " + found.size() + " keys (" + names(found)
                            + "): select one with key = \"NAME\"");
        }
        if (found.isEmpty()) {
            throw new KeyFaultException(MessageCode.CONFIGURATION_NO_KEY, "chain " + chainId + " has no key");
        }
        return found.getFirst().key;
    }

    /**
     * Returns the key that a validator node has selected for a chain.
     *
     * @throws KeyFaultException if the chain has no key of that name
     */
    public VerifiedKey named(String chainId, String name) throws KeyFaultException {
        List<Place> found = placesOf(chainId);
        for (Place place : found) {
            if (place.name.equals(name)) {
                return place.key;
            }
        }
        String others = found.isEmpty() ? "the chain has no keys at all" : "the chain has only " + names(found);
        throw new KeyFaultException(
                MessageCode.CONFIGURATION_NO_KEY, "chain " + chainId + " has no key " + name + "; " + others);
    }

    @Override
    public void close() {
        keys.values().forEach(VerifiedKey::close);
    }

    private List<Place> placesOf(String chainId) {
        return places.getOrDefault(chainId, List.of());
    }

    private static String names(List<Place> found) {
        return found.stream().map(place -> place.name).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return "KeyRing" + keys.values();
    }
}
