package io.raftkms.signer.signing.leader;

/** Reports the validator's fraction of a chain's voting power, as far as it is known. */
@FunctionalInterface
public interface VotingPower {
    /**
     * Returns false if the validator has a third or more of the voting power, or if the chain's {@code rpc} has not
     * reported it yet. Must return immediately.
     */
    boolean allowsGuesses(String chainId);
}
