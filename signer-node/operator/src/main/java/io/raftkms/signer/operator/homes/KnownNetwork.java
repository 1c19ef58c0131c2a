package io.raftkms.signer.operator.homes;

import io.raftkms.signer.config.KeyFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The networks that {@code init -n} knows, under the names that tmkms uses. The prefixes come from each chain's
 * registry entry.
 */
public enum KnownNetwork {
    COSMOSHUB("cosmoshub-4", "cosmospub", "cosmosvalconspub"),
    IRISHUB("irishub-1", "iap", "icp"),
    SENTINELHUB("sentinelhub-2", "sentpub", "sentvalconspub"),
    OSMOSIS("osmosis-1", "osmopub", "osmovalconspub"),
    CORE("core-1", "persistencepub", "persistencevalconspub");

    private final String chainId;
    private final String accountKeyPrefix;
    private final String consensusKeyPrefix;

    KnownNetwork(String chainId, String accountKeyPrefix, String consensusKeyPrefix) {
        this.chainId = chainId;
        this.accountKeyPrefix = accountKeyPrefix;
        this.consensusKeyPrefix = consensusKeyPrefix;
    }

    public NewChain chain() {
        return new NewChain(chainId, new KeyFormat.Bech32(accountKeyPrefix, consensusKeyPrefix), NetworkChoice.NONE);
    }

    /** The network with this name on the command line. */
    public static Optional<KnownNetwork> named(String name) {
        return Arrays.stream(values())
                .filter(network -> network.toString().equals(name))
                .findFirst();
    }

    public static List<String> names() {
        return Arrays.stream(values()).map(KnownNetwork::toString).toList();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
