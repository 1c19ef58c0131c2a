package io.raftkms.signer.signing.leader;

import io.raftkms.protocol.network.Network;

/** What this member's configuration allows on a chain. A reload can change each answer. Both must return at once. */
public interface ChainOptions {
    /** The chain's setting {@code network}; {@link Network#stock} if it has none, or if the chain is unknown. */
    Network network(String chainId);

    /** Whether {@code guess_votes} is on. */
    boolean guessesVotes(String chainId);
}
