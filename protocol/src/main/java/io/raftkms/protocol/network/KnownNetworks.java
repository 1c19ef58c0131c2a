package io.raftkms.protocol.network;

import java.util.List;

/** Holds {@link Network#all}. In the interface itself, the list would make it and the networks initialize each other. */
final class KnownNetworks {
    static final List<Network> ALL = List.of(
            new CometBft(), new Celestia(), new Berachain(), new Polygon(), new Greenfield(), new GnoLand(), new Sei());

    private KnownNetworks() {}
}
