package io.raftkms.consensus.message;

/** The first word of {@code status}, {@code top} and the web UI, from best to worst. The names are in JSON: never change them. */
public enum Verdict {
    /** Every chain that should sign does, and nothing needs attention. */
    OK,
    /** Something needs attention, but no vote is lost unless an operator has stopped its chain. */
    DEGRADED,
    /** The cluster has no leader, or votes of a chain are lost or may be, as in an unfinished recovery. */
    DOWN
}
