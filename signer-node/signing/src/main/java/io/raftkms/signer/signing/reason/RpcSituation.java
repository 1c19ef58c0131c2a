package io.raftkms.signer.signing.reason;

/** Whether the chain's RPC can confirm a mark. */
public enum RpcSituation {
    /** The chain has no {@code rpc}, or it does not answer. */
    NONE,
    /** Likewise, and the log is of a version before 4: neither a command nor the node confirms a jump. */
    NONE_AND_OLD_LOG,
    /** It could, but the log is of a version before 4. */
    NEEDS_UPGRADE,
    CONFIRMS
}
