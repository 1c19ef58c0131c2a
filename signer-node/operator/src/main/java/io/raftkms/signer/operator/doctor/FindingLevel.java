package io.raftkms.signer.operator.doctor;


/** How much a finding matters. */
public enum FindingLevel {
    /** As it should be. */
    PASS,
    /** The member works, but worse, or something could not be determined. */
    WARN,
    /** The member does not start, does not sign, or could lose what it must keep. */
    FAIL
}
