package io.raftkms.protocol.network;

import java.util.List;

/**
 * Holds the list for {@link Network#all}. Declaring the list in the interface would cause a class initialization cycle
 * between the interface and its implementations.
 */
final class KnownNetworks {
    static final List<Network> ALL = List.of(
            new CometBft(), new Celestia(), new Berachain(), new Polygon(), new Greenfield(), new GnoLand(), new Sei());

    private KnownNetworks() {}
}
