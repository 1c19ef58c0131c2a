package io.raftkms.signer.signing.threshold;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.util.List;
import java.util.Map;

/** The keys of this member's configuration, which a reload changes. */
public interface OwnKeys {
    Map<KeyId, VerifiedKey> byId();

    boolean allowsRawBytes(String chainId);

    /** One for each threshold key. */
    default List<ShareKeyFile> shareFiles() {
        return byId().values().stream()
                .flatMap(key -> key.share().stream())
                .distinct()
                .toList();
    }
}
