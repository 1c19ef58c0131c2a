package io.raftkms.signer.service.api;

import java.util.List;

/** What the operator has confirmed: which member gets which keys. */
public record KeyPushRequest(List<Delivery> deliveries) {
    /**
     * @param member its id
     * @param fingerprint the only certificate to which the keys may be sent
     * @param gifts keys and shares that the command has read
     * @param defined addresses of keys of defined chains: the asked member sends its own whole key, or an empty share file. Never its share
     */
    public record Delivery(String member, String fingerprint, List<KeyGift> gifts, List<String> defined) {
        public Delivery {
            gifts = gifts == null ? List.of() : List.copyOf(gifts);
            defined = defined == null ? List.of() : List.copyOf(defined);
        }
    }

    public KeyPushRequest {
        deliveries = deliveries == null ? List.of() : List.copyOf(deliveries);
    }
}
