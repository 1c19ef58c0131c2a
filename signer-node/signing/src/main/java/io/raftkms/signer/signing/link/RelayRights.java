package io.raftkms.signer.signing.link;

import io.raftkms.consensus.tls.RelayIdentity;
import java.util.Optional;

/** What a relay may ask of this member. Asked for every request, from any thread; never blocks. */
public interface RelayRights {
    /** Why the relay may not ask for anything; empty if it may. */
    Optional<String> whyBarred(RelayIdentity relay);

    /** Whether a relay that is not barred may ask for signatures on a chain. */
    boolean mayAsk(RelayIdentity relay, String chainId);
}
