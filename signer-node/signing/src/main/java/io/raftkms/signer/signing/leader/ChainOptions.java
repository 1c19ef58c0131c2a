package io.raftkms.signer.signing.leader;

import io.raftkms.protocol.network.Network;

/**
 * The options that this member's configuration sets for a chain. A reload can change them. Both methods must return
 * immediately.
 */
public interface ChainOptions {
    /** The chain's setting {@code network}; {@link Network#stock} if it has none, or if the chain is unknown. */
    Network network(String chainId);

    /** Whether {@code guess_votes} is on. */
    boolean guessesVotes(String chainId);
}
