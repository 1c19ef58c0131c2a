package io.raftkms.signer.signing.link;

import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.secretconnection.IdentityKey;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The settings from one {@code [[validator]]} table.
 *
 * @param name name of the validator node in logs; its address, unless the operator chose a name
 * @param maxHeight highest height that is signed over this link, if limited ({@code max_height}, as in tmkms)
 * @param identity this member's identity key for Secret Connection or Noise; needed for TCP only
 * @param network how the node's requests are read and answered
 */
public record LinkSettings(
        String name,
        ValidatorAddress address,
        String chainId,
        OptionalLong maxHeight,
        Optional<IdentityKey> identity,
        LinkMode mode,
        Network network) {
    public LinkSettings {
        if (address instanceof ValidatorAddress.Tcp && identity.isEmpty()) {
            throw new IllegalArgumentException("a tcp link needs an identity key: " + address);
        }
    }

    public LinkId id() {
        return new LinkId(chainId, name);
    }

    /**
     * The name of a link in logs and metrics.
     *
     * @param chainId the chain of the link
     * @param validator the validator node's name or address; for a relayed request, {@code relay:NAME}
     * @param relay the origin of a relayed request
     */
    public record LinkId(String chainId, String validator, Optional<RelayCopy> relay) {
        public LinkId(String chainId, String validator) {
            this(chainId, validator, Optional.empty());
        }

        /** Returns whether a request is for a chain other than this link's chain. */
        public boolean isForAnotherChain(PrivvalRequest request) {
            return request instanceof PrivvalRequest.OfChain named
                    && !named.chainId().equals(chainId);
        }

        @Override
        public String toString() {
            return chainId + "@" + validator;
        }
    }

    /**
     * One of the processes that use the certificate of a relay.
     *
     * @param address the IP address from which it calls
     * @param instance its host name and HTTP port, as reported by the relay; empty if not reported
     * @param node the address of the validator node that asked, as reported by the relay
     */
    public record RelayCopy(String address, String instance, String node) {}
}
