package io.raftkms.signer.signing.link;

import io.raftkms.consensus.tls.RelayIdentity;
import java.util.Optional;

/** Determines what a relay may request from this member. Called for every request, from any thread. Never blocks. */
public interface RelayRights {
    /** Returns the reason why all requests from the relay are refused, or empty if the relay is accepted. */
    Optional<String> whyBarred(RelayIdentity relay);

    /** Whether a relay that is not barred may ask for signatures on a chain. */
    boolean mayAsk(RelayIdentity relay, String chainId);
}
