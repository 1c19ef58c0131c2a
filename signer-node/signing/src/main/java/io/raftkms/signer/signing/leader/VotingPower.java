package io.raftkms.signer.signing.leader;

/** What is known of the validator's part of a chain's voting power. */
@FunctionalInterface
public interface VotingPower {
    /**
     * False if the validator has a third or more, and while the chain's {@code rpc} has not told yet. Must return at once.
     */
    boolean allowsGuesses(String chainId);
}
