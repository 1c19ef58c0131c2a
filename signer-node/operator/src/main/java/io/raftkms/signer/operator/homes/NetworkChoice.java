package io.raftkms.signer.operator.homes;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.NetworkSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The network of a new chain: the one that the operator names, or else the one that its key or its id shows.
 *
 * @param network empty if the chain gets no setting
 * @param notes what the operator should know, one sentence each
 */
public record NetworkChoice(Optional<Network> network, List<String> notes) {
    public static final NetworkChoice NONE = new NetworkChoice(Optional.empty(), List.of());

    /** The description of {@code --network}. */
    public static final String HELP = "Specify which CometBFT fork the chain uses; see docs/reference/networks.md."
            + " If you omit this option for a new chain, raftkms tries to detect the fork from the key or the chain"
            + " id.";

    /**
     * @param name the value of {@code --network}; null if the option is left out
     * @throws IllegalArgumentException with a sentence for operators
     */
    public static Optional<Network> option(String name) {
        try {
            return Optional.ofNullable(name).map(NetworkSetting::named);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--network " + e.getMessage(), e);
        }
    }

    /** @throws IllegalArgumentException with a sentence for operators, if the key is that of another network */
    public static NetworkChoice of(Optional<Network> named, String chainId, Optional<ConsensusPublicKey> key) {
        Optional<Network> shown = Network.missing(named, chainId, key);
        List<String> notes = new ArrayList<>();
        if (shown.isPresent()) {
            String title = shown.get().title();
            if (named.isPresent()) {
                throw new IllegalArgumentException(
                        "the key is for " + title + ", and does not work with " + NetworkSetting.line(named.get()));
            }
            String sign = key.flatMap(Network::ofKey).isPresent() ? "The key is for " : chainId + " is a chain id of ";
            notes.add(sign + title + ", so the chain is configured with " + NetworkSetting.line(shown.get()) + ".");
        }
        named.filter(Network::needsSetting)
                .ifPresent(one -> notes.add("The chain is configured with " + NetworkSetting.line(one) + "."));
        Optional<Network> network = named.or(() -> shown);
        Network.ofNode(network, chainId)
                .keyFileUse(chainId)
                .ifPresent(use -> notes.add(use + " Keep that file and the state file there."));
        return new NetworkChoice(network, List.copyOf(notes));
    }

    /** A warning if the key or a known chain id speaks against the network that the operator has named. */
    public static Optional<String> doubt(Network named, String chainId, ConsensusPublicKey key) {
        if (!named.admits(key)) {
            return Optional.of("The key is not for " + named.title() + ", so its votes are refused with "
                    + NetworkSetting.line(named) + ".");
        }
        return Network.ofChainId(chainId)
                .filter(known -> !known.equals(named))
                .map(known -> chainId + " is a chain id of " + known.title() + ", which needs "
                        + NetworkSetting.line(known) + ", not " + NetworkSetting.line(named) + ".");
    }
}
