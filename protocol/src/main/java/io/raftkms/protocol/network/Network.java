package io.raftkms.protocol.network;

import io.raftkms.protocol.ConsensusPublicKey;
import java.util.List;
import java.util.Optional;

/**
 * How the nodes of a network talk to a signer. The defaults describe upstream CometBFT, and each fork overrides what
 * differs. To add a fork, write its file and add it to {@link #all}.
 */
public interface Network {
    /** Upstream CometBFT first. */
    static List<Network> all() {
        return List.of(
                stock(), new Celestia(), new Berachain(), new Polygon(), new Greenfield(), new GnoLand(), new Sei());
    }

    /** Upstream CometBFT, which a chain without a setting is taken for. */
    static Network stock() {
        return new CometBft();
    }

    /** The network that {@code raw_bytes = true} stands for. */
    static Network ofRawBytes() {
        return new Celestia();
    }

    static Optional<Network> named(String name) {
        return all().stream().filter(network -> network.name().equals(name)).findFirst();
    }

    /** The network that needs a setting and is known to use this chain id. */
    static Optional<Network> ofChainId(String chainId) {
        return all().stream().filter(network -> network.hasChainId(chainId)).findFirst();
    }

    /** The network that needs a setting and is the only one with keys of this type. */
    static Optional<Network> ofKey(ConsensusPublicKey key) {
        return all().stream().filter(network -> network.isShownBy(key)).findFirst();
    }

    /**
     * The network that key or chain id show, if the chain is not configured for it. A chain id is only a hint, which
     * any explicit setting overrules.
     */
    static Optional<Network> missing(Optional<Network> setting, String chainId, Optional<ConsensusPublicKey> key) {
        return key.flatMap(Network::ofKey)
                .or(() -> setting.isPresent() ? Optional.empty() : ofChainId(chainId))
                .filter(shown -> !setting.equals(Optional.of(shown)));
    }

    /** The value of the setting {@code network}, such as {@code berachain}. */
    String name();

    /** The name in a sentence, such as {@code Berachain}. */
    String title();

    /** False if the network is served correctly as {@link #stock}. */
    default boolean needsSetting() {
        return false;
    }

    /** Whether a public chain of this network has this id. Only a network that needs a setting lists its ids. */
    default boolean hasChainId(String chainId) {
        return false;
    }

    /** Whether only this network has such keys. */
    default boolean isShownBy(ConsensusPublicKey key) {
        return false;
    }
}
