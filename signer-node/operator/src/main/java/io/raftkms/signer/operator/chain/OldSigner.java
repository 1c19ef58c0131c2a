package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The home of the signer from which {@code chain add --from} takes chains. Failures are {@code CommandException}s. */
interface OldSigner {
    /**
     * @param path the configuration file of tmkms, a single member or Horcrux, or its directory
     * @param threshold splits whole keys; null to keep them whole
     */
    static OldSigner at(Path path, Path currentDirectory, Integer threshold) {
        Path home = path.endsWith(HorcruxConfiguration.FILE) ? path.getParent() : path;
        if (!home.equals(path) || Files.exists(home.resolve(HorcruxConfiguration.FILE))) {
            return new HorcruxChains(home, threshold);
        }
        Path file = Stream.of("tmkms.toml", HomeLayout.CONFIGURATION)
                .map(path::resolve)
                .filter(Files::exists)
                .findFirst()
                .orElse(path);
        return new TmkmsChains(file, currentDirectory, threshold);
    }

    List<String> chainIds();

    /** False for a chain that is only left over in the configuration. */
    default boolean isUsed(String id) {
        return true;
    }

    /** Reads one of the {@link #chainIds}. Its failure concerns no other chain. */
    IncomingChain chain(String id);

    /** The TCP ports on which it dials the nodes of all chains that can be read. */
    default List<Integer> ports() {
        List<Integer> ports = new ArrayList<>();
        for (String id : chainIds()) {
            try {
                chain(id).tcpNodes().forEach(node -> ports.add(node.port()));
            } catch (CommandException _) {
                // The chain is refused with this cause if it is to be added.
            }
        }
        return ports;
    }

    /** What the takeover needs to know about this signer. */
    default ChainOrigin origin(String id) {
        return new ChainOrigin(null, chain(id).nodes(), false);
    }

    /** Every place that may show how far the key has signed. A copy is outdated, but still a lower bound. */
    default List<Path> statePlaces(String id) {
        return chain(id).stateFiles();
    }

    /**
     * Finds a key of a home that was copied from another host, or out of a container. A state file that is found in this way
     * is only a lower bound.
     *
     * @return the configured path if it is readable; else its longest ending that exists in the home, if there is any
     */
    static Optional<Path> findKey(Path configured, Path home) {
        int names = configured.getNameCount();
        return Stream.concat(
                        Stream.of(configured),
                        IntStream.range(0, names).mapToObj(first -> home.resolve(configured.subpath(first, names))))
                .filter(Files::isReadable)
                .findFirst();
    }

    /** Tells the operator if the key comes from a different place than the configuration says. */
    static Optional<String> movedNote(Path configured, Path found) {
        return configured.equals(found)
                ? Optional.empty()
                : Optional.of(configured + " is not readable here, so " + found + " is used instead.");
    }
}
