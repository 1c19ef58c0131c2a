package io.raftkms.signer.daemon.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads whole keys from this member's inventory for one push. Never a share. */
public final class OwnSecrets implements AutoCloseable {
    private final KeyStores stores;
    private final List<StoredKey> unread;
    private final Map<ConsensusPublicKey, SecretSeed> read = new HashMap<>();
    private String unreadable = "";

    public OwnSecrets(KeyInventory inventory, KeyStores stores) {
        this.stores = stores;
        this.unread = new ArrayList<>(inventory.files());
        unread.removeIf(StoredKey::isShare);
    }

    /**
     * A new copy of a whole key; for a threshold key, an empty share file.
     *
     * @param threshold null for a whole key
     */
    public KeyPayload payloadFor(ConsensusPublicKey key, Integer threshold) throws KeyFaultException {
        if (threshold != null) {
            return KeyPayload.emptyShare(key, threshold);
        }
        String address = ConsensusAddress.of(key).hex();
        for (StoredKey file : List.copyOf(unread)) {
            // A file that OpenSSL has encrypted does not show its key.
            if (!read.containsKey(key)
                    && (file.isOf(address) || file.publicKey().isEmpty())) {
                unread.remove(file);
                open(file);
            }
        }
        if (!read.containsKey(key)) {
            throw new KeyFaultException(
                    MessageCode.KEY_MISSING, "the key is not in any of this member's files" + unreadable);
        }
        return KeyPayload.whole(read.get(key));
    }

    private void open(StoredKey file) {
        try {
            SecretSeed seed = stores.read((SoftsignSettings) file.settings());
            if (read.putIfAbsent(seed.publicKey(), seed) != null) {
                seed.destroy();
            }
        } catch (KeyFaultException e) {
            unreadable = "; " + e.getMessage();
        }
    }

    @Override
    public void close() {
        read.values().forEach(SecretSeed::destroy);
    }
}
