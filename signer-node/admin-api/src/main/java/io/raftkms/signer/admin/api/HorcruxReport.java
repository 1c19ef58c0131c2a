package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a majority knows after a {@link HorcruxRequest}.
 *
 * @param member the member that was asked
 * @param cosigners null unless Horcrux is the key's current old signer
 */
@NullMarked
public record HorcruxReport(
        String member, HorcruxHistory history, @Nullable HorcruxCosigners cosigners) {}
