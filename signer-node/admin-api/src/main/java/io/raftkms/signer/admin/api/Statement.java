package io.raftkms.signer.admin.api;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Something that only an operator can know or accept. It comes from an option, or from the answer to a question. */
@NullMarked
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
    /** New blocks must be watched before the mark is set. This waives nothing. */
    WATCH_FIRST,

    /** That watch has found no signature of the key. */
    WATCH_BLOCKS,

    /** The chain is at the height that RPC shows. */
    CHAIN_HEIGHT,
    /** The chain is halted and waits for this validator, and the key has not signed there above the mark. */
    CHAIN_WAITS,
    /** The key has never signed under this chain id. The claim of a new chain makes this statement. */
    NEW_CHAIN,

    /** The override for missing votes: the key has never signed above the chain's height. The reply is {@link #NEVER}. */
    NOT_ROLLED_BACK,

    /** The override for cosigners that cannot be checked: Horcrux can never sign with the key again. */
    IGNORE_HORCRUX,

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
    /** The mark may be set although it stops the validator or the chain. The reply is {@link #CONTINUE}. */
    ACCEPT_HALT,
    /** No other signer has used the key since it was sealed. */
    NEVER_USED_ELSEWHERE,
    /** Nobody can be asked, so advice must answer each question by an option. This waives nothing. */
    NO_TERMINAL;

    /** What an operator types to confirm that the previous signer is stopped. */
    public static final String STOPPED = "stopped";

    /** What an operator types to go on without the old signer's state file. */
    public static final String LOST = "lost";

    /** What an operator types to state {@link #NEVER_SIGNED}. */
    public static final String NEVER = "never";

    /** What an operator types to state {@link #ACCEPT_HALT}. */
    public static final String CONTINUE = "continue";

    /** Whether a script declines the question for this statement, so that the gate's refusal says what to do. */
    public boolean isDeclinedByScripts() {
        return Set.of(ALREADY_STOPPED, NO_STATE_FILE, ACCEPT_HALT, NOT_ROLLED_BACK)
                .contains(this);
    }

    /** Whether this reply to its question makes the statement. The gate itself compares a typed height. */
    public boolean isMadeBy(String reply) {
        return switch (this) {
            case OLD_SIGNER_STOPPED -> reply.equals(STOPPED);
            case NO_STATE_FILE -> reply.equals(LOST);
            case NEVER_SIGNED, NOT_ROLLED_BACK -> reply.equals(NEVER);
            case ACCEPT_HALT -> reply.equals(CONTINUE);
            case ALREADY_STOPPED, WATCH_BLOCKS, CHAIN_HEIGHT, HALTED_HEIGHT -> true;
            case WATCH_FIRST,
                    CHAIN_WAITS,
                    NEW_CHAIN,
                    IGNORE_HORCRUX,
                    IGNORE_RPC,
                    IGNORE_HIGHER_STATE,
                    NEVER_USED_ELSEWHERE,
                    NO_TERMINAL -> false;
        };
    }

    /** The options that make those of these statements that are overrides. A new chain has options of its own. */
    public static List<String> overrideOptions(Set<Statement> stated) {
        return Stream.of(IGNORE_RPC, IGNORE_HIGHER_STATE, NOT_ROLLED_BACK, IGNORE_HORCRUX)
                .filter(stated::contains)
                .map(override -> "--" + override.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
    }
}
