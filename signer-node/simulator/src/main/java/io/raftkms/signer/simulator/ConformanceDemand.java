package io.raftkms.signer.simulator;

/** Which signers must pass a check of the conformance list. */
public enum ConformanceDemand {
    /**
     * Every signer. Without it, a validator loses votes in ordinary operation, halts, or signs something for which it
     * can be slashed.
     */
    EVERY_SIGNER("every signer"),
    /** Only raftkms, which promises more. Other signers differ, for good reasons. */
    RAFTKMS("raftkms");

    private final String text;

    ConformanceDemand(String text) {
        this.text = text;
    }

    /** As {@code every signer}. */
    @Override
    public String toString() {
        return text;
    }
}
