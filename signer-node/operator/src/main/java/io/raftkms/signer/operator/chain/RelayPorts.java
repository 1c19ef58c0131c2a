package io.raftkms.signer.operator.chain;

import java.util.Optional;

/** Chooses the signer port of a chain's node, for a relay that the operator named without a port. */
@FunctionalInterface
public interface RelayPorts {
    /** @param inherited the port of the chain's node behind another relay; empty if there is none */
    int choose(String relay, Optional<Integer> inherited);
}
