package io.raftkms.signer.simulator;

/** The result of a check. */
public enum ConformanceVerdict {
    PASSED,
    /** The signer did not do what every signer must do, or did not come back. */
    FAILED,
    /** The signer only lacks something that raftkms promises beyond that. */
    DIFFERS,
    /** The check needs more nodes, nodes with vote extensions, or a key that signs longer messages. */
    SKIPPED
}
