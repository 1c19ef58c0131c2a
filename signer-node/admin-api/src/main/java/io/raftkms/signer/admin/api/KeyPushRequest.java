package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * What the operator has confirmed: which member gets which keys.
 *
 * @param confirmations the receivers that become known before the first delivery
 */
public record KeyPushRequest(List<Delivery> deliveries, List<Confirmation> confirmations) {
    /**
     * @param member its id
     * @param hostFingerprint the only host to which the secrets of an invited member may go; null for other members
     */
    public record Confirmation(String member, String hostFingerprint) {}

    /**
     * @param member its id
     * @param fingerprint the only certificate to which the keys may be sent
     * @param gifts keys and shares that the command has read
     * @param defined addresses of keys of defined chains: the asked member sends its own whole key, or an empty share file. Never its share
     */
    public record Delivery(String member, String fingerprint, List<KeyPayload> gifts, List<String> defined) {
        public Delivery {
            gifts = gifts == null ? List.of() : List.copyOf(gifts);
            defined = defined == null ? List.of() : List.copyOf(defined);
        }
    }

    public KeyPushRequest(List<Delivery> deliveries) {
        this(deliveries, List.of());
    }

    public KeyPushRequest {
        confirmations = confirmations == null ? List.of() : List.copyOf(confirmations);
        deliveries = deliveries == null ? List.of() : List.copyOf(deliveries);
    }
}
