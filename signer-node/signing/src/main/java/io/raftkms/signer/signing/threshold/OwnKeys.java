package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keys in this member's configuration. A reload can change them. */
public interface OwnKeys {
    Map<KeyId, VerifiedKey> byId();

    /** Finds the key with these public key bytes on any chain. Called for every signature share request. */
    default Optional<VerifiedKey> withPublicKey(ByteString publicKey) {
        return byId().values().stream()
                .filter(one -> one.publicKey().bytes().equals(publicKey))
                .findFirst();
    }

    Network network(String chainId);

    /** Returns one share file for each threshold key. */
    default List<ShareKeyFile> shareFiles() {
        return byId().values().stream()
                .flatMap(key -> key.share().stream())
                .distinct()
                .toList();
    }
}
