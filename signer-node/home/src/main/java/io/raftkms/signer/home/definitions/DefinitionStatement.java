package io.raftkms.signer.home.definitions;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RelayDefinition;

/**
 * What a member signs: the definition of either a chain or a relay. A field that this program does not know makes the
 * statement unreadable, since ignoring a setting could be unsafe.
 *
 * @param number higher than that of every earlier definition of the same name; signing a definition again keeps it
 * @param basedOn the number of the definition that its author has changed; 0 if the author had none
 * @param member id of the member that signs
 * @param madeAt ISO 8601, by that member's clock
 */
public record DefinitionStatement(
        String format,
        String clusterId,
        long number,
        long basedOn,
        String member,
        String madeAt,
        ChainDefinition chain,
        RelayDefinition relay) {
    public static final String FORMAT = "raftkms definition 1";

    /** What is defined; exactly one of the two is not null. */
    public record Content(ChainDefinition chain, RelayDefinition relay) {}

    public DefinitionStatement {
        if (!FORMAT.equals(format)
                || clusterId == null
                || member == null
                || madeAt == null
                || basedOn < 0
                || number <= basedOn
                || (chain == null) == (relay == null)) {
            throw new IllegalArgumentException("it is not a definition in the format \"" + FORMAT + "\"");
        }
    }

    public static String nameOfChain(String id) {
        return "chain." + id;
    }

    public static String nameOfRelay(String name) {
        return "relay." + name;
    }

    /** Whether this is the same definition, apart from who has signed it and when. */
    boolean isSameAs(DefinitionStatement other) {
        return number == other.number && content().equals(other.content());
    }

    public Content content() {
        return new Content(chain, relay);
    }

    /** The name under which the ledger keeps it. */
    public String name() {
        return chain != null ? nameOfChain(chain.id()) : nameOfRelay(relay.name());
    }
}
