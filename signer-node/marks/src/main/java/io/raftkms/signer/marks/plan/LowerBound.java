package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a mark from starting below a {@link ShownPosition}. After a rollback, only a state file knows how far the key has
 * signed. A mark from a height is lifted to the position. A lower state file is refused, and so is a halted height below it.
 */
@NullMarked
record LowerBound(Intent intent, Facts facts) {
    private static final String OVERRIDE =
            " If that file is of another key or chain, repeat the command with the override"
                    + " --ignore-higher-state. If it is not, the override lets the key sign those heights twice. "
                    + SigningTwice.SLASHING;

    /** The position, if it is above this mark, and the operator has neither overridden it nor lowered the mark past it. */
    Optional<ShownPosition> above(HeightRoundStep mark) {
        return higherThan(mark).filter(shown -> !intent.has(Statement.IGNORE_HIGHER_STATE));
    }

    /** The warning for a mark that an override leaves below the position. */
    Optional<String> overridden(HeightRoundStep mark) {
        return higherThan(mark)
                .map(shown -> "warning: " + says(shown) + ", but an override lets the key sign below that. "
                        + SigningTwice.between(mark.nextHeight(), shown.at().height()));
    }

    private Optional<ShownPosition> higherThan(HeightRoundStep mark) {
        // The ledger judges the command's own files. It can take an unused export as the lower seal.
        HeightRoundStep given =
                intent.claim() instanceof Claim.FromFiles files ? ChosenFile.highest(files.files()) : mark;
        HeightRoundStep lowered = facts.ledger()
                .key(intent.key())
                // Another signer may have signed the file since then.
                .filter(key -> !key.sealed() && !awaitsLift(key))
                .flatMap(LowerBound::loweredFrom)
                .orElse(mark);
        return facts.shown()
                .filter(shown -> shown.at().compareTo(mark) > 0)
                .filter(shown -> shown.at().compareTo(given) > 0 && shown.at().compareTo(lowered) > 0);
    }

    /** A takeover unseals the key just below the position's height, and can be interrupted before it raises the mark. */
    private boolean awaitsLift(KeyState key) {
        return key.seal().isPresent()
                && key.lacksStateFile()
                && facts.shown()
                        .filter(shown -> shown.at().height() == key.mark().nextHeight())
                        .isPresent();
    }

    /** The ledger keeps only the last lowering, but an earlier one may have passed the height of the first mark. */
    private static Optional<HeightRoundStep> loweredFrom(KeyState key) {
        HeightRoundStep first = HeightRoundStep.endOf(key.enrolment().mark().nextHeight());
        return key.lowering().map(last -> Collections.max(List.of(last.from(), first)));
    }

    /** @throws CommandException {@code MARK_BELOW_SIGNATURE} */
    void requireNotAbove(HeightRoundStep mark) {
        above(mark).ifPresent(shown -> {
            throw new CommandException(
                    MessageCode.MARK_BELOW_SIGNATURE,
                    says(shown) + ", but the key would sign above " + mark.asMark() + "; nothing was changed",
                    Advice.of("Give the state file that the old signer wrote last, or no file. If the chain was rolled"
                            + " back, omit --chain-waits: the key can sign again when the chain has passed that"
                            + " position." + OVERRIDE));
        });
    }

    /** A script cannot consent to a great lift, and only a terminal could lower the mark again. */
    static CommandException refusedLift(ShownPosition shown, long height) {
        return new CommandException(
                MessageCode.MARK_BELOW_SIGNATURE,
                says(shown) + ", far above height " + height + "; nothing was changed",
                Advice.of("If the chain was rolled back, repeat the command on a terminal, or give that file with"
                        + " --state. The validator then misses every block up to that position." + OVERRIDE));
    }

    /** The warning for a mark that is lifted far above the operator's height. */
    static String farAbove(ShownPosition shown, long height) {
        return "warning: " + says(shown) + ", far above height " + height + ", as after a rollback. The key will sign"
                + " only above that position, and the validator misses every block until then." + OVERRIDE;
    }

    private static String says(ShownPosition shown) {
        return "the old signer's state file " + shown.path() + " said " + shown.at();
    }
}
