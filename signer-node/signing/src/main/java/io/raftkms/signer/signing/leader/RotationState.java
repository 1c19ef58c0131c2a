package io.raftkms.signer.signing.leader;

/** The state of the rotation to a new key. */
public enum RotationState {
    /** The chain still has the old key, as far as is known. */
    NOT_DUE,
    /** The chain has changed keys, but no leader has committed the rotation yet. The node should ask again. */
    DUE,
    /** The cluster signs with the new key. */
    DONE
}
