package io.raftkms.signer.signing.link;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import java.util.Optional;

/**
 * Follows which network the node of a link shows, if that is not the configured one. Signed votes do not end this, because on
 * some networks only proposals are lost. It ends with a request that a node of that network does not send, and with the link.
 */
final class ShownNetwork {
    private ShownNetwork() {}

    /** @param key the key that the node has or gets, if the request needed it */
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
