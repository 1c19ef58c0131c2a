package io.raftkms.signer.config;

import io.raftkms.protocol.network.Network;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The setting {@code network} of a chain, and its older form {@code raw_bytes}, in files, options and definitions. A chain
 * without the setting differs from one that names upstream CometBFT: only the second overrules what its chain id suggests.
 */
public final class NetworkSetting {
    private NetworkSetting() {}

    /** The values of the setting. */
    public static List<String> names() {
        return Network.all().stream().map(Network::name).toList();
    }

    /**
     * @param name in any letter case
     * @throws IllegalArgumentException with a sentence for operators, if no network has the name
     */
    public static Network named(String name) {
        return Network.named(name.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new IllegalArgumentException(ValueTypes.quoted(name) + " is not one of the networks "
                        + String.join(", ", names()) + Suggestion.sentence(name, names())));
    }

    /**
     * What both forms say together; empty if neither names a network.
     *
     * @throws IllegalArgumentException with a sentence for operators, if they contradict each other
     */
    public static Optional<Network> of(Optional<Network> network, Optional<Boolean> rawBytes) {
        Network implied = Network.ofRawBytes();
        if (network.isPresent() && rawBytes.isPresent() && network.get().equals(implied) != rawBytes.get()) {
            throw new IllegalArgumentException("raw_bytes = " + rawBytes.get() + " contradicts "
                    + line(network.get()) + ", because raw_bytes = true means " + line(implied)
                    + "; remove raw_bytes");
        }
        return network.or(() -> rawBytes.filter(on -> on).map(_ -> implied));
    }

    /** The line in a {@code [[chain]]} table. */
    public static String line(Network network) {
        return "network = \"" + network.name() + "\"";
    }
}
