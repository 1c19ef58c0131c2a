package io.raftkms.consensus.message;

/** The first word of {@code status}, {@code top} and the web UI, from best to worst. The names are in JSON: never change them. */
public enum Verdict {
    /** Every chain that should sign does, and nothing needs attention. */
    OK,
    /** Something needs attention, but stake is not being lost. */
    DEGRADED,
    /** Stake is being lost, or soon will be. */
    DOWN
}
