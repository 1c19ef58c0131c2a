package io.raftkms.signer.operator.doctor;

import org.jspecify.annotations.NullMarked;

/** How much a finding matters. */
@NullMarked
public enum FindingLevel {
    /** As it should be. */
    PASS,
    /** The member works, but worse, or something could not be determined. */
    WARN,
    /** The member does not start, does not sign, or could lose what it must keep. */
    FAIL
}
