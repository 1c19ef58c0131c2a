package io.raftkms.signer.marks.confirm;

/** What a vote on the chain proves, as {@link SecondSignerRule} decides. */
public enum VoteFinding {
    /** Nothing. That is no proof that there is no other signer. */
    NOTHING,
    /** The RPC node claims one of the findings below, but cannot prove it. */
    UNPROVEN,
    /** The mark is too low. The signer of the vote may have been stopped since. */
    ABOVE_MARK,
    /** Another signer was running when only this cluster should have had the key. */
    SECOND_SIGNER
}
