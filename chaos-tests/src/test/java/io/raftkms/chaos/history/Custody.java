package io.raftkms.chaos.history;

/** Who signs for a validator, as far as its operator knows. */
enum Custody {
    /** Another signer signs, and the cluster does not have the chain. */
    OUTSIDE,
    /** Another signer signs, and the cluster has the chain and a key for it. */
    PREPARED,
    /** The cluster signs. */
    INSIDE,
    /** The cluster would sign, but the operator has paused the key. */
    PAUSED;

    boolean isInCluster() {
        return this == INSIDE || this == PAUSED;
    }
}
