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
     * @param ended whether exactly that guess was open until now
     */
    record Returned(boolean ended) implements Answer {}

    /**
     * Answers {@link Command.Enrol}.
     *
     * @param already true if the key was already enrolled with equal values, so nothing changed
     */
    record Enrolled(HeightRoundStep mark, boolean already) implements Answer {}

    /**
     * Answers {@link Command.Enrol} for a key that is already enrolled with other values.
     *
     * @param mark the key's mark, unchanged
     */
    record EnrolmentRefused(String reason, HeightRoundStep mark) implements Answer {}

    /**
     * Answers {@link Command.Raise}.
     *
     * @param already true if the mark was already there, so nothing changed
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
     * @param taken whether the ledger has these bytes now; false if the command replaces another definition than the
     *     present one
     */
    record Defined(boolean taken) implements Answer {}

    /**
     * Answers {@link Command.Rotate}.
     *
     * @param mark the new key's mark
     * @param already true if the keys were rotated before, so nothing changed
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
     * @param reason what prevents the command, and which other command helps
     * @param mark the key's mark; {@link HeightRoundStep#ZERO} if it has none
     */
    record Refused(String reason, HeightRoundStep mark) implements Answer {}
}
