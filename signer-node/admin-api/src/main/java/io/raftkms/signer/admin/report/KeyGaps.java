package io.raftkms.signer.admin.report;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The warnings about keys that make a restart unsafe, as values for scripts. The JSON form is stable: fields may be added,
 * but never changed or removed. The shipped scripts have no JSON parser, so no other field of the status may have one of
 * these names.
 *
 * @param cannotSign the members that answer, but lack a working key or a fitting share for some chain
 * @param mistypedChain the members that have a key under a chain id that seems to be mistyped
 * @param tooFewShares whether some threshold key has too few fitting shares to sign
 */
@NullMarked
public record KeyGaps(List<String> cannotSign, List<String> mistypedChain, boolean tooFewShares) {}
