package io.raftkms.signer.member.signing;

import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.signer.common.config.ClusterSettings.LinkMode;
import io.raftkms.signer.common.config.ValidatorSettings;
import io.raftkms.signer.common.config.ValidatorSettings.ValidatorAddress;
import io.raftkms.signer.common.key.IdentityKeyFile;
import io.raftkms.signer.common.key.KeyFaultException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The settings from one {@code [[validator]]} table.
 *
 * @param name name of the validator node in logs; its address, unless the operator chose a name
 * @param maxHeight highest height that is signed over this link, if limited ({@code max_height}, as in tmkms)
 * @param identity this member's identity key for Secret Connection or Noise; needed for TCP only
 * @param rawBytes whether the node may ask for signatures over Celestia's raw bytes
 */
public record LinkSettings(
        String name,
        ValidatorAddress address,
        String chainId,
        OptionalLong maxHeight,
        Optional<IdentityKey> identity,
        LinkMode mode,
        boolean rawBytes) {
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
     * @param validator the validator node's name or address; on a member that a relay asks, {@code relay:NAME}
     * @param relay on a member that a relay asks, where the request came from
     */
    public record LinkId(String chainId, String validator, Optional<RelayCopy> relay) {
        public LinkId(String chainId, String validator) {
            this(chainId, validator, Optional.empty());
        }

        /** Whether a request names another chain than that of this link. */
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
     * @param instance its host name and HTTP port, as it states them; empty if it does not
     * @param node the address of the validator node that asked, as the relay states it
     */
    public record RelayCopy(String address, String instance, String node) {}

    /**
     * Time limits and pauses of a link.
     *
     * @param redialMin shortest pause before a redial
     * @param redialMax longest pause before a redial. The pause is drawn evenly between the two and never grows, since a
     *     starting node gives its signer only 3 s
     * @param behindLeader if the node refused a connection, pause before the redial of a member that does not lead. So the
     *     leader connects first, and its answers take no detour over another member
     * @param aside pause before the redial of a link whose node asked for a chain of other members. Until then they are
     *     connected, and the node turns to them
     * @param connect time limit for one TCP connect; the connection is in the node's queue only after it succeeded
     * @param read longest time for which a node may be silent after its first request on a connection
     * @param leaderless how long an admitted, idle link stays connected without a leader
     * @param drain on shutdown, how long an outstanding request may still take
     * @param linger on shutdown, time for the last answer to reach the node before the reset
     */
    public record LinkTimings(
            Duration redialMin,
            Duration redialMax,
            Duration behindLeader,
            Duration aside,
            Duration connect,
            Duration read,
            Duration leaderless,
            Duration drain,
            Duration linger) {
        public LinkTimings {
            if (redialMin.isNegative() || redialMin.compareTo(redialMax) > 0) {
                throw new IllegalArgumentException("redial pause from " + redialMin + " to " + redialMax);
            }
        }

        /**
         * The times that fit unmodified validator nodes.
         *
         * @param leaderless 1.5 s, or three times the largest election timeout if that is longer
         */
        public static LinkTimings standard(Duration leaderless) {
            return new LinkTimings(
                    Duration.ofMillis(100),
                    Duration.ofMillis(500),
                    Duration.ofMillis(1_000),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(10),
                    leaderless,
                    Duration.ofMillis(4_500),
                    Duration.ofMillis(100));
        }
    }
}
