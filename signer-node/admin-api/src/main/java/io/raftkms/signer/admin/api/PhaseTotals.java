package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The total duration of each phase of signatures since the start of a member, in the order of the phases.
 *
 * @param phases the phases that have occurred
 */
@NullMarked
public record PhaseTotals(List<Total> phases) {
    /**
     * @param phase the name of the phase
     * @param count how often it occurred
     * @param seconds total duration
     */
    public record Total(String phase, long count, double seconds) {}
}
