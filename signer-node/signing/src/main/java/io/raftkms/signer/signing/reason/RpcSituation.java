package io.raftkms.signer.signing.reason;

/** Whether the chain's RPC can confirm a mark. */
public enum RpcSituation {
    /** The chain has no {@code rpc}, or it does not answer. */
    NONE,
    /** No RPC is available, and the log version is below 4, so neither a command nor the node can confirm a jump. */
    NONE_AND_OLD_LOG,
    /** The RPC is available, but cannot confirm a mark because the log version is below 4. */
    NEEDS_UPGRADE,
    CONFIRMS
}
