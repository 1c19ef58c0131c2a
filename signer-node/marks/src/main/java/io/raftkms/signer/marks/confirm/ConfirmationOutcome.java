package io.raftkms.signer.marks.confirm;

import org.jspecify.annotations.NullMarked;

/** What the leader does next, as {@link ConfirmationRule} has decided. */
@NullMarked
public sealed interface ConfirmationOutcome
        permits ConfirmationRule.Alarm, ConfirmationRule.Raise, ConfirmationRule.Confirm, ConfirmationRule.Wait {}
