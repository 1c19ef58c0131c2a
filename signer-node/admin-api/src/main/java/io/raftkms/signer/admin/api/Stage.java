package io.raftkms.signer.admin.api;

/** The point of a command at which a plan is made. */
public enum Stage {
    /** Nothing was submitted yet. */
    PREPARATION,
    /** The same, but the operator is asked nothing, and nothing will be submitted. */
    DRY_RUN,
    /** A submission has an unknown outcome, or only its first part was carried out. */
    REPETITION
}
