package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;

/**
 * The ledger's answer to an applied {@link Command}. It depends only on state and command, so it is the same on every
 * member.
 */
public sealed interface Answer {
    /** Answers {@link Command.Noop} and {@link Command.Distrust}. */
    record Done() implements Answer {}

    /** Answers {@link Command.Reserve}. */
    record Decided(Decision decision) implements Answer {}

    /**
     * Answers {@link Command.Guess}.
     *
     * @param taken whether the guess is open now
     */
    record Guessed(boolean taken) implements Answer {}

    /**
     * Answers {@link Command.Return}.
     *
     * @param ended whether that exact guess was open before the command
     */
    record Returned(boolean ended) implements Answer {}

    /**
     * Answers {@link Command.Enrol}.
     *
     * @param already true if the key was already enrolled with equal values, so nothing changed
     */
    record Enrolled(HeightRoundStep mark, boolean already) implements Answer {}

    /**
     * Answers {@link Command.Enrol} for a key that is already enrolled with different values.
     *
     * @param mark the key's mark, unchanged
     */
    record EnrolmentRefused(String reason, HeightRoundStep mark) implements Answer {}

    /**
     * Answers {@link Command.Raise}.
     *
     * @param already true if the mark was already at the requested position, so nothing changed
     */
    record Raised(HeightRoundStep mark, boolean already) implements Answer {}

    /**
     * Answers {@link Command.Lower}.
     *
     * @param binding how many reservations above the new mark are still binding
     * @param already true if an earlier command already lowered the mark to this position, so nothing changed
     */
    record Lowered(HeightRoundStep from, HeightRoundStep mark, int binding, boolean already) implements Answer {}

    /**
     * Answers {@link Command.Seal}.
     *
     * @param at the position to export: another signer may continue above it
     * @param already true if the key was already sealed, so nothing changed
     */
    record Sealed(HeightRoundStep at, boolean already) implements Answer {}

    /**
     * Answers {@link Command.Define}.
     *
     * @param taken whether the ledger now holds these bytes; false if the definition that the command expected to
     *     replace is not the current definition
     */
    record Defined(boolean taken) implements Answer {}

    /**
     * Answers {@link Command.Rotate}.
     *
     * @param mark the new key's mark
     * @param already true if the keys had already been rotated, so nothing changed
     */
    record Rotated(HeightRoundStep mark, boolean already) implements Answer {}

    /** Answers {@link Command.Confirm}. */
    record Confirmed(HeightRoundStep mark) implements Answer {}

    /** Answers {@link Command.Unseal}. */
    record Unsealed(HeightRoundStep mark) implements Answer {}

    /**
     * Answers {@link Command.Pause} and {@link Command.Resume}.
     *
     * @param keys the new states of the keys that the command selected, in ascending order
     */
    record Pauses(List<KeyState> keys) implements Answer {
        public Pauses {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Answers {@link Command.FinalizeUpgrade}.
     *
     * @param already true if new entries already had this version
     */
    record Upgraded(int version, boolean already) implements Answer {}

    /**
     * Answers a command that the current state does not allow. The state is unchanged.
     *
     * @param reason why the command was refused, and which command can fix the problem
     * @param mark the key's mark; {@link HeightRoundStep#ZERO} if it has none
     */
    record Refused(String reason, HeightRoundStep mark) implements Answer {}
}
