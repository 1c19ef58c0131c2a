package io.raftkms.consensus.message;

/** The first word of {@code status}, {@code top} and the web UI, from best to worst. The names are in JSON: never change them. */
public enum Verdict {
    /** Every chain that should sign does, and nothing needs attention. */
    OK,
    /** Something needs attention, but no chain has stopped unless an operator stopped it. */
    DEGRADED,
    /** The cluster has no leader, or at least one chain should sign and does not, as in an unfinished recovery. */
    DOWN
}
