package io.raftkms.signer.admin.api;

/** Something that only an operator can know or accept. It comes from an option, or from the answer to a question. */
public enum Statement {
    /** The previous signer of the key is permanently stopped. */
    OLD_SIGNER_STOPPED,
    /**
     * The previous signer was stopped before the command began. The reply {@link #STOPPED} counts as {@link
     * #OLD_SIGNER_STOPPED}, and any other reply as if nothing had been asked.
     */
    ALREADY_STOPPED,
    /**
     * The old signer's state file is not available, although RPC cannot confirm a mark now. The key is then enrolled at the
     * operator's height, and signs nothing yet. The reply {@link #LOST} makes this statement, and any other reply declines it.
     */
    NO_STATE_FILE,
    /** New blocks must be watched first. The reply says that the watch has found no signature of the key. */
    WATCH_BLOCKS,
    /** The chain is at the height that RPC shows. */
    CHAIN_HEIGHT,
    /** The chain is halted and waits for this validator, and the key has not signed there above the mark. */
    CHAIN_WAITS,
    /**
     * {@link #CHAIN_WAITS} is only the command's suspicion. The operator has given no such option, and so has stated nothing
     * about the key's signatures yet.
     */
    SUSPECTED_HALT,
    /**
     * The override for a halted height that nothing can be checked for: the key has never signed there or above. The reply
     * {@link #NEVER} makes this statement, and any other reply declines it. As an option, this is {@link #IGNORE_RPC}.
     */
    NEVER_SIGNED,
    /** The chain is halted at the height that was found. */
    HALTED_HEIGHT,
    /** A node is stuck or lost, so RPC cannot tell whether the chain waits, or that the key has no vote there, or where the chain is. */
    IGNORE_RPC,
    /** The override for a {@link ShownPosition}: its file is of another key or chain. */
    IGNORE_HIGHER_STATE,
    /** The mark may be set even if it keeps the chain halted. */
    ACCEPT_HALT,
    /** No other signer has used the key since it was sealed. */
    NEVER_USED_ELSEWHERE,
    /** The key may be sealed, which ends its signing in this cluster. */
    SEAL;

    /** What an operator types to confirm that the previous signer is stopped. */
    public static final String STOPPED = "stopped";

    /** What an operator types to go on without the old signer's state file. */
    public static final String LOST = "lost";

    /** What an operator types to state {@link #NEVER_SIGNED}. */
    public static final String NEVER = "never";
}
