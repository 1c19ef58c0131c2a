package io.raftkms.signer.service.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.KeyGift;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/** Reads this member's whole keys for one push: the pushed ones, and the key files of its configuration. Never a share. */
final class OwnSecrets implements AutoCloseable {
    private final PushedKeys store;
    private final KeyStores files;
    private final Iterator<SoftsignSettings> unread;
    private final Map<ConsensusPublicKey, SecretSeed> read = new HashMap<>();
    private String unreadable = "";

    OwnSecrets(PushedKeys store, Configuration configuration, KeyStores files) {
        this.store = store;
        this.files = files;
        this.unread = configuration.keyFiles().iterator();
    }

    /** A new copy of the chain's whole key; for a threshold key, an empty share file. */
    KeyGift giftFor(ChainDefinition chain) throws KeyFaultException {
        ConsensusPublicKey key = chain.key().publicKey();
        if (chain.threshold() != null) {
            return KeyGift.emptyShare(key, chain.threshold());
        }
        if (!read.containsKey(key) && Files.exists(store.keyFile(key))) {
            read.put(key, store.readKey(key));
        }
        // The configuration does not say which key a file has.
        while (!read.containsKey(key) && unread.hasNext()) {
            try {
                SecretSeed seed = files.read(unread.next());
                if (read.putIfAbsent(seed.publicKey(), seed) != null) {
                    seed.destroy();
                }
            } catch (KeyFaultException e) {
                unreadable = "; " + e.getMessage();
            }
        }
        if (!read.containsKey(key)) {
            throw new KeyFaultException(
                    MessageCode.KEY_MISSING, "the key is not in any of this member's files" + unreadable);
        }
        return KeyGift.whole(read.get(key));
    }

    @Override
    public void close() {
        read.values().forEach(SecretSeed::destroy);
    }
}
