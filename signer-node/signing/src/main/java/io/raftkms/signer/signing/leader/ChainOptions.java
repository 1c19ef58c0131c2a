package io.raftkms.signer.signing.leader;

/** What this member's configuration allows on a chain. A reload can change each answer. Both must return at once. */
public interface ChainOptions {
    /** Whether Celestia's raw bytes may be signed. */
    boolean allowsRawBytes(String chainId);

    /** Whether {@code guess_votes} is on, and no key of the chain is a threshold key. */
    boolean guessesVotes(String chainId);
}
