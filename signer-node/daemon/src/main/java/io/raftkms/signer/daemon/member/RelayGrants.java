package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.signing.link.RelayRights;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The chains for which a relay may ask.
 *
 * <pre>
 * certificate     its key is admitted under its name    chains
 * any, revoked    -                                     none
 * self-signed     no                                    none
 * self-signed     yes                                   the defined chains that name it
 * from the CA     no                                    those in the certificate
 * from the CA     yes                                   both
 * </pre>
 *
 * <p>The name in a certificate from the CA is not enough for a defined chain. The CA may have issued that name to several
 * hosts with different chains, and old certificates stay valid after a renewal. Each of them would gain the chain.
 */
final class RelayGrants implements RelayRights {
    private final Function<String, Optional<String>> revoked;
    private final AcceptedDefinitions definitions;

    /** @param revoked why the relay of a name may not ask for anything; empty if it may */
    RelayGrants(Function<String, Optional<String>> revoked, AcceptedDefinitions definitions) {
        this.revoked = revoked;
        this.definitions = definitions;
    }

    boolean isAdmitted(RelayIdentity relay) {
        return definitions
                .relay(relay.name())
                .filter(admitted ->
                        !admitted.removed() && admitted.fingerprint().equals(relay.fingerprint()))
                .isPresent();
    }

    /** Whether no relay of this name was ever admitted or revoked. */
    boolean isNew(RelayIdentity relay) {
        return definitions.relay(relay.name()).isEmpty()
                && revoked.apply(relay.name()).isEmpty();
    }

    @Override
    public Optional<String> whyBarred(RelayIdentity relay) {
        return revoked.apply(relay.name())
                .or(() -> relay.selfSigned() && !isAdmitted(relay)
                        ? Optional.of("this key of relay " + relay.name() + " is not admitted")
                        : Optional.empty());
    }

    @Override
    public boolean mayAsk(RelayIdentity relay, String chainId) {
        return relay.chains().contains(chainId)
                || (isAdmitted(relay)
                        && definitions
                                .chain(chainId)
                                .filter(chain -> !chain.removed() && names(chain, relay))
                                .isPresent());
    }

    /** All chains for which the relay may ask. */
    List<String> chains(RelayIdentity relay) {
        return Stream.concat(
                        relay.chains().stream(), definitions(relay).stream().map(ChainDefinition::id))
                .distinct()
                .filter(chain -> mayAsk(relay, chain))
                .toList();
    }

    /** The definitions that the relay has to follow, also removed ones. */
    List<ChainDefinition> definitions(RelayIdentity relay) {
        boolean admitted = isAdmitted(relay);
        return definitions.chains().values().stream()
                .filter(chain -> !definitions.hasYielded(chain))
                .filter(chain -> relay.chains().contains(chain.id()) || (admitted && names(chain, relay)))
                .toList();
    }

    /** The chains that name the relay, but for which it may not ask because its key is not admitted. */
    List<String> withheld(RelayIdentity relay) {
        return definitions.chains().values().stream()
                .filter(chain -> !chain.removed() && names(chain, relay) && !mayAsk(relay, chain.id()))
                .map(ChainDefinition::id)
                .toList();
    }

    private static boolean names(ChainDefinition chain, RelayIdentity relay) {
        return chain.relays().stream().anyMatch(node -> node.relay().equals(relay.name()));
    }
}
