package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.network.Network;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The conditions that {@link LeaderSigning} and {@link Guesses} share, and that depend on facts outside the ledger. One
 * object for each run of a member. Thread-safe.
 */
public final class SigningConditions {
    private final ChainOptions options;
    private final VotingPower votingPower;
    private final SignedHeightsRecord signedHeights;
    private final RequestEvidence evidence;
    private final Set<KeyId> allowedToGuess = ConcurrentHashMap.newKeySet();

    public SigningConditions(
            ChainOptions options,
            VotingPower votingPower,
            SignedHeightsRecord signedHeights,
            RequestEvidence evidence) {
        this.options = options;
        this.votingPower = votingPower;
        this.signedHeights = signedHeights;
        this.evidence = evidence;
    }

    /**
     * Returns whether a vote may be guessed now. No round can complete without a validator that has a third of the
     * voting power, so the chain would halt if that validator's leader failed while a wrong guess was open. A positive
     * result is remembered for {@link #mayHaveGuessed}.
     */
    boolean mayGuess(KeyId key) {
        boolean allowed = options.guessesVotes(key.chainId()) && votingPower.allowsGuesses(key.chainId());
        if (allowed) {
            allowedToGuess.add(key);
        }
        return allowed;
    }

    /** False only if this run has made no guess for the key, since every guess needs {@link #mayGuess} first. */
    boolean mayHaveGuessed(KeyId key) {
        return allowedToGuess.contains(key);
    }

    /** Whether the data directory may be an older copy. Then its files prove nothing about what the key has signed. */
    boolean isOutdated(KeyId key) {
        return signedHeights.isAheadOfLedger(key);
    }

    Network network(String chainId) {
        return options.network(chainId);
    }

    boolean countsAsEvidence(KeyState state, Reservation request) {
        return evidence.counts(state, request);
    }
}
