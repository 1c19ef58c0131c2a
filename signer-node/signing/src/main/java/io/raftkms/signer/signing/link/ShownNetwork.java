package io.raftkms.signer.signing.link;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import java.util.Optional;

/**
 * Tracks the network detected from a node's requests, if it differs from the configured network. Signed votes do not
 * clear the mismatch, because on some networks it affects only proposals. The mismatch is cleared by a request that no
 * node of the detected network would send, or when the link is removed.
 */
final class ShownNetwork {
    private ShownNetwork() {}

    /** @param key the key that the node has received or is about to receive, if the request needed it */
    static Optional<Network> after(
            Optional<Network> before, LinkSettings link, PrivvalRequest message, Optional<ConsensusPublicKey> key) {
        if (message instanceof PrivvalRequest.Sign sign) {
            if (key.isEmpty()) {
                return before;
            }
            return link.network().fits(sign, key.get())
                    ? before.filter(shown -> shown.fits(sign, key.get()))
                    : Optional.of(Network.of(sign, key.get()));
        }
        Optional<Network> shown = Network.ofMessage(message)
                .filter(network -> !link.id().isForAnotherChain(network.read(message, link.chainId())));
        return shown.isPresent()
                ? shown.filter(network -> !network.equals(link.network()))
                : before.filter(network -> !network.isRuledOutBy(message));
    }
}
